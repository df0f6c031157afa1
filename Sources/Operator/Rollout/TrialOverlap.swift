// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterState
import Machines
import NodeAPI

/// Lets a worker's trial go on beside the next drain in its lane, which unlike a deletion can be taken back.
final class TrialOverlap {
    /// What is left of a turn whose machine has passed its probes once.
    private struct Trial {
        let machine: String
        let rest: RolloutStep
        var reason = "it has yet to stay up"
    }

    private let watch: RolloutWatch
    private let observer: any RolloutObserver
    /// By lane.
    private var trials: [Int: Trial] = [:]
    /// The groups of which a machine has passed its whole trial in this run.
    private var proven: Set<String> = []

    init(_ watch: RolloutWatch, observer: any RolloutObserver) {
        self.watch = watch
        self.observer = observer
    }

    /// Advances the trials and the turns, until both are done.
    func beside(_ turns: RolloutStep) -> RolloutStep {
        RolloutStep { [self] in
            for (lane, trial) in trials.sorted(by: { $0.key < $1.key }) {
                guard let reason = try await trial.rest.advance() else {
                    trials[lane] = nil
                    continue
                }
                trials[lane]?.reason = reason
                try await watch.refuseUnready(trial.machine)
            }
            if let reason = try await turns.advance() { return reason }
            return trials.min { $0.key < $1.key }?.value.reason
        }
    }

    /// Advances a step that ends with a machine's trial, and lets the lane go on before that if it is safe.
    ///
    /// - Parameters:
    ///   - trial: The step.
    ///   - machine: The machine whose turn it is.
    ///   - lane: The lane of that turn.
    ///   - serving: The machine that is on trial; `nil` while its name is not known.
    ///   - admit: Makes it take pods, so that no more machines are out of service than the group allows.
    /// - Returns: A step that is done when the next drain may begin.
    func untilNextDrain(
        after trial: RolloutStep,
        of machine: RolloutPlan.Machine,
        in lane: Int,
        serving: @escaping () -> String?,
        admit: @escaping () async throws -> Void
    ) -> RolloutStep {
        let options = watch.update.options
        let hasInterval = (options.intervals[.node] ?? .zero) > .zero
        guard options.overlapsTrials, !options.isCloudOnly, !hasInterval, machine.role == .node, machine.cost >= .drain
        else { return trial }
        return RolloutStep { [self] in
            guard let reason = try await trial.advance() else {
                if serving() != nil { proven.insert(machine.group) }
                return nil
            }
            guard proven.contains(machine.group), let name = serving(), try await watch.hasPassedOnce(name) else {
                return reason
            }
            try await admit()
            // From now on it has to be ready for a drain to begin, and its fault stops the update at once.
            watch.busy.remove(name)
            watch.updated.insert(name)
            trials[lane] = Trial(machine: name, rest: trial)
            observer.progress("\(name) has passed its probes once; the next machine may be drained during its trial")
            return nil
        }
    }

    /// Waits until the lane has no machine on trial.
    func untilTrialIsOver(in lane: Int) -> RolloutStep {
        RolloutStep { [self] in trials[lane].map { "\($0.machine) is still on trial: \($0.reason)" } }
    }

    /// Takes the steps of a drain, and then waits until the machine may be deleted or restarted.
    func guarding(_ drain: [RolloutStep], of machine: String, in lane: Int) -> RolloutStep {
        let before = RolloutStep.action { [self] in
            guard trials[lane] != nil else { return }
            try await watch.lease.change { $0.turns[machine]?.isDrainedEarly = true }
        }
        let after = RolloutStep.action { [self] in
            guard watch.lease.record.turns[machine]?.isDrainedEarly == true else { return }
            try await watch.lease.change { $0.turns[machine]?.isDrainedEarly = nil }
        }
        return .sequence([before] + drain + [untilTrialIsOver(in: lane), after])
    }

    /// Puts the machines back into service whose drains have begun during a trial, also in an earlier run.
    func takeBackDrains() async {
        let machines = watch.lease.record.turns.filter { $0.value.isDrainedEarly == true }.keys.sorted()
        guard !machines.isEmpty else { return }
        do {
            try await watch.lease.change { _ in }
        } catch {
            // Whoever has taken over relies on the drains. A store that is down is no reason to keep them.
            if error is CommandFailure { return }
        }
        for machine in machines {
            do {
                try await watch.drain().takeBack(machine)
                observer.progress("the drain of \(machine) is taken back")
            } catch {
                observer.progress(NodeDrain.stillCordoned(machine, after: error))
            }
        }
    }
}
