// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import Turns

/// The laws that bind the new agents, which are judged by what is true and not by what the agents have seen.
extension SimulatedWorld {
    /// Before a control plane begins a trial, or restarts its API server.
    func judgeDisturbance(of machine: SimulatedMachine, isUrgent: Bool) {
        guard machine.isControlPlane, takesWrites(machine), !machine.isOnTrial else { return }
        let others = controlPlanes.filter { $0 !== machine && !$0.isParked }
        guard isUrgent else {
            // One that takes no writes is restarted without its turn, which no server would write.
            return require(others.allSatisfy(isReady), "\(machine.name) goes out beside another control plane")
        }
        // The order is only for those that serve when the generation reaches them.
        guard machine.note.urgent?.served != false else { return }
        // One that cannot report is taken for silent.
        let busy = others.filter { other in
            other.isOn && !other.lacksStore && other.note.urgent?.generation == head.number
                && other.note.urgent?.served == true && reports[other.group]?.phase == .trying
                && reports[other.group].map { time(on: other).timeIntervalSince($0.heartbeat) < 300 } == true
        }
        require(busy.isEmpty, "\(machine.name) takes an urgent change together with another control plane")
    }

    /// At every moment.
    func judgeServer(of machine: SimulatedMachine) {
        require(
            machine.server.handed?.kind != .good || machine.server.runningKind == .good,
            "the API server of \(machine.name) runs with a bad file for which it has had no turn"
        )
    }

    /// Before a machine goes back for good, and advises a revert.
    func judgeAdvice(of machine: SimulatedMachine, toRevertTo number: Int) {
        require(
            published[number] == machine.wayBack?.settings,
            "\(machine.name) advises a revert to generation \(number), whose settings it does not go back to"
        )
    }

    /// Before a machine says that a generation has failed.
    func judgeBlame(by machine: SimulatedMachine, of generation: SimulatedGeneration) {
        require(
            generation.settings != machine.wayBack?.settings,
            "\(machine.name) condemns generation \(generation.number), which only has its former settings"
        )
    }

    /// Before a machine takes other settings without having been granted a turn or a place.
    func judgeJump(of machine: SimulatedMachine) {
        guard !machine.isOnTrial, head.urgency == nil,
            controlPlanes.count > 1 || !machine.isControlPlane
        else { return }
        let isDrain = head.settings.contains(.costsDrain) != machine.sealed.settings.contains(.costsDrain)
        let isNew = !machine.history.contains(head.settings)
        // One that is cut off has an outage of its own, which a later generation may mend.
        let isOwnMend = machine.isCutOff && head.created - operatorsClockError > machine.bootTime - machine.clockError
        let isMend = isOwnMend || head.mends?.isSuperset(of: head.settings.subtracting(machine.sealed.settings)) == true
        require(
            !isDrain && (!isNew || machine.isControlPlane && isMend),
            "\(machine.name) gets new settings outside its turn or wave"
        )
    }
}
