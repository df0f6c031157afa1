// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Core
import Eviction
import KubeAPI
import Machines

/// What happens to machines when it is their turn.
extension Rollout {
    /// Updates a machine, and ends once it or its successor is in service; the rest of its trial may follow.
    func turn(of machine: RolloutPlan.Machine, in lane: Int, maySurge: Bool) -> RolloutStep {
        let (elapsed, isLaunched) = (update.world.stopwatch(), machine.successor != nil)
        let isLeftToGroup = machine.cost == .replace && update.cluster.launching.launchesSuccessors
        var machine = machine
        if maySurge, machine.cost == .replace { machine.successor = machine.twin }
        if isLeftToGroup { machine.successor = "" }
        watch.busy.formUnion([machine.name, machine.successor].compactMap(\.self))
        let surges = isLeftToGroup ? maySurge || machine.isDetached : machine.successor != nil
        // Only a drain may begin during another machine's trial.
        var steps: [RolloutStep] = surges || machine.updateCost == .restart ? [overlap.untilTrialIsOver(in: lane)] : []
        steps.append(.action { [self] in try await check([machine]) })
        if machine.cost >= .drain { steps.append(watch.untilDispensable(machine)) }
        steps.append(.action { [self] in try await begin(machine) })
        // The steps that change the machine or launch its successor; the last one ends with the trial.
        var change: [RolloutStep]
        if isLeftToGroup {
            change = succession(of: machine, surging: surges) { machine.successor = $0 }
        } else if let successor = machine.successor {
            change = [launch([successor], prompting: isLaunched)]
        } else {
            change = tainting(machine) + (machine.reboots ? reboot(machine) : inPlace(machine))
        }
        let trial = change.removeLast()
        let draining: [RolloutStep] =
            machine.cost >= .drain ? [drain([machine.name]), watch.pause(update.options.postDrainDelay)] : []
        let emptied = overlap.guarding(draining, of: machine.name, in: lane)
        let serving = { [machine.successor ?? machine.name].filter { !$0.isEmpty } }
        var ending: [RolloutStep] = []
        if let interval = update.options.intervals[machine.role] {
            ending = [watch.pause(interval), .deferred { [self] in watch.untilReady(serving()) }]
        }
        let last = RolloutStep.action { [self] in
            try await end(machine, isDeleted: isLeftToGroup && !surges)
            watch.busy.subtract([machine.name, machine.successor].compactMap(\.self))
            isProven = true
            watch.updated.formUnion(serving())
            let result = machine.successor.map { $0.isEmpty ? "replaced" : "replaced by \($0)" } ?? "up to date"
            observer.progress("\(machine.name): \(result) after \(elapsed().components.seconds) s")
        }
        ending.append(last)
        let tried = overlap.untilNextDrain(
            after: surges ? trial : RolloutStep.sequence([trial] + ending),
            of: machine,
            in: lane,
            serving: { serving().first },
            admit: { [self] in try await admit(machine) }
        )
        if surges {
            steps += change + [tried, emptied]
            steps += ending
        } else {
            steps.append(emptied)
            steps += change + [tried]
        }
        return .sequence(steps)
    }

    /// Has machines apply a change that disturbs nothing, all at once.
    func reload(_ machines: [RolloutPlan.Machine]) async throws {
        let (elapsed, names) = (update.world.stopwatch(), machines.map(\.name))
        try await check(machines)
        if update.options.isCloudOnly { for machine in machines { await apply(on: machine) } }
        try await watch.complete(watch.untilReady(names, prompting: true))
        for machine in machines { try await end(machine) }
        observer.progress("\(names.joined(separator: ", ")): up to date after \(elapsed().components.seconds) s")
    }

    /// Empties nodes; if their pods cannot leave in time, the nodes are put back into service.
    func drain(_ machines: [String]) -> RolloutStep {
        guard !update.options.isCloudOnly else { return .sequence([]) }
        let names = machines.joined(separator: ", ")
        var state = Drain.State.done(warnings: [])
        var running = machines
        let evicting = { [self] () -> RolloutStep in
            watch.wait("\(names) could not be drained", within: update.options.drainTimeout) {
                [self] (drain: NodeDrain) in
                state = try await drain.empty(running, deleting: watch.doomed)
                guard case .blocked(let reason) = state else { return nil }
                return reason
            }
        }
        var eviction = evicting()
        let guarded = RolloutStep { [self] in
            do {
                if let reason = try await eviction.advance() { return reason }
            } catch let timeout as RolloutWatch.Timeout {
                await takeBackDrain(of: machines)
                if timeout.isUnanswered { throw timeout }
                throw CommandFailure("\(timeout)", remedy: NodeDrain.remedy)
            }
            // The timeout is for pods, and the drain's own waits do not count against it.
            eviction = evicting()
            if case .done(let warnings) = state {
                for warning in warnings { observer.progress("warning: \(warning)") }
            }
            return state.reason
        }
        let volumes = RolloutStep.action { [self] in
            do { try await requireDeletable(machines.filter(watch.doomed.contains), awaitingAPI: true) } catch {
                await takeBackDrain(of: machines)
                throw error
            }
        }
        let announcement = RolloutStep.action { [self] in
            let stopped = watch.launched.filter(\.isStopped).map(\.name)
            running.removeAll(where: stopped.contains)
            observer.progress("draining \(names)")
        }
        return .sequence([watch.untilBalancersHaveSettled(), announcement, guarded, volumes])
    }

    private func takeBackDrain(of machines: [String]) async {
        for machine in machines {
            do { try await watch.drain().uncordon(machine) } catch {
                observer.progress(NodeDrain.stillCordoned(machine, after: error))
            }
        }
    }

    func uncordon(_ machine: String) async throws {
        let isReplaced = lease.record.turns[machine]?.formerBoot != nil
        try await watch.kubernetes("uncordoning \(machine)") { [watch] in
            guard let seconds = try await $0.uncordon(machine, isReplaced: isReplaced) else { return }
            watch.noticeReturnToBalancers(taking: seconds)
        }
    }

    /// Deletes and launches the machines that are recorded as drained for that.
    func finishReplacing() async throws {
        let old = lease.record.machines(at: .deleting)
        let new = (old + lease.record.machines(at: .launching)).sorted()
        guard !new.isEmpty else { return }
        try await changingCloud {
            if !old.isEmpty {
                observer.progress("deleting \(old.joined(separator: ", "))")
                try await published.delete(old, progress: observer.progress)
                try await lease.change { for machine in old { $0.turns[machine]?.step = .launching } }
            }
            observer.progress("launching \(new.joined(separator: ", "))")
            try await published.launch(new)
        }
        try await lease.change { for machine in new { $0.turns[machine]?.step = .started } }
    }

    private func check(_ machines: [RolloutPlan.Machine]) async throws {
        if let stopped = machines.first(where: { $0.state != "running" && $0.cost < .replace }) {
            throw CommandFailure(
                "machine \(stopped.name) is \(stopped.state)",
                remedy: update.cluster.advice.starting(stopped.name)
            )
        }
        try await watch.refuseFailures()
        try await requireDeletable(machines.filter { $0.cost == .replace }.map(\.name), awaitingAPI: false)
    }

    /// Volumes may have been made since the plan.
    private func requireDeletable(_ machines: [String], awaitingAPI: Bool) async throws {
        try await update.deletionGuard(for: machines, among: watch.launched)
            .require(awaitingAPI: awaitingAPI, progress: observer.progress)
    }

    private func begin(_ machine: RolloutPlan.Machine) async throws {
        var turn = RolloutRecord.Turn()
        if update.cluster.launching.launchesSuccessors { (turn.group, turn.address) = (machine.group, machine.address) }
        try await lease.change { $0.turns[machine.name] = $0.turns[machine.name] ?? turn }
        try await observer.willUpdate(machine)
        // A hook may have outlasted the lease.
        try await lease.change { _ in }
        guard machine.updateCost == .restart else { return }
        try await watch.kubernetes("releasing \(machine.name)") { [generation = watch.generation] in
            try await $0.hold(machine.name, node: $0.node(machine.name), settings: nil, of: generation)
        }
    }

    /// Gives pods to a machine that is still on trial; a later run then only waits for its verdict.
    private func admit(_ machine: RolloutPlan.Machine) async throws {
        guard machine.successor == nil else { return }
        if machine.reboots { try await lease.change { $0.turns[machine.name]?.endedBoot = nil } }
        try await uncordon(machine.name)
    }

    private func end(_ machine: RolloutPlan.Machine, isDeleted: Bool = false) async throws {
        try await watch.giveBackTurn(of: machine)
        if machine.successor == nil { try await uncordon(machine.name) }
        guard lease.record.turns[machine.name] != nil else { return }
        try await observer.didUpdate(machine)
        if isDeleted { return try await dismiss([machine.name]) }
        guard machine.successor == nil else { return try await remove([machine.name]) }
        try await lease.change { $0.turns[machine.name] = nil }
    }

    /// The steps that give a drained machine the taints that evict pods, which protokube leaves out.
    private func tainting(_ machine: RolloutPlan.Machine) -> [RolloutStep] {
        guard !machine.evictingTaints.isEmpty, let marks = published.target.enrolledMarks(of: machine.group) else {
            return []
        }
        let marking = NodeMarking(marks: marks, generation: watch.generation)
        let attempt = "tainting \(machine.name) with \(machine.evictingTaints.joined(separator: ", "))"
        return [
            .action { [self] in
                observer.progress(attempt)
                try await watch.kubernetes(attempt) { try await $0.mark(machine.name, by: marking) }
            }
        ]
    }

    /// The steps for a machine that keeps its name.
    private func inPlace(_ machine: RolloutPlan.Machine) -> [RolloutStep] {
        let ready = watch.untilReady([machine.name], prompting: machine.updateCost < .drain)
        if machine.cost == .replace {
            // A drain may have taken minutes.
            return [
                watch.untilTurn(of: machine), .action { [self] in try await replace(machine.name) }, ready,
            ]
        }
        guard machine.updateCost == .drain || update.options.isCloudOnly else { return [ready] }
        let turn = machine.updateCost == .drain && !update.options.isCloudOnly ? [watch.untilTurn(of: machine)] : []
        return turn + [.action { [self] in await apply(on: machine) }, ready]
    }

    /// The steps for a drained machine that needs a reboot, which comes after any other change.
    private func reboot(_ machine: RolloutPlan.Machine) -> [RolloutStep] {
        let name = machine.name
        var isOrdered = false
        let cycle = watch.wait("\(name) did not come back from its reboot", within: update.options.validationTimeout) {
            [self] drain in
            guard let node = try await drain.node(name), let boot = node.bootID else { return "\(name) has no Node" }
            if lease.record.turns[name]?.endedBoot == nil {
                guard node.needsReboot else { return nil }
                try await lease.change { $0.turns[name]?.endedBoot = boot }
            }
            guard boot == lease.record.turns[name]?.endedBoot else {
                return node.trueCondition(NodeConditionType.rebootRequired).map {
                    "\(name): \($0["message"]?.string ?? "it still asks for a reboot")"
                }
            }
            if !isOrdered {
                observer.progress("rebooting \(name)")
                try await drain.reboot(name, ending: boot)
                isOrdered = true
            }
            return "\(name) has not rebooted yet"
        }
        return (machine.updateCost == .nothing ? [] : inPlace(machine)) + [
            watch.untilTurn(of: machine), cycle, watch.untilReady([name]),
        ]
    }

    private func replace(_ machine: String) async throws {
        var boot: String?
        try await watch.kubernetes("reading \(machine)") {
            boot = try await $0.node(machine)?["status"]?["nodeInfo"]?["bootID"]?.string
        }
        try await lease.change { record in
            record.forced.removeAll { $0 == machine }
            record.turns[machine]?.step = .deleting
            record.turns[machine]?.formerBoot = boot ?? ""
        }
        watch.doomed.remove(machine)
        try await finishReplacing()
    }

    /// Runs nodeup as an operator would, in a unit of its own so that it outlives this process.
    private func apply(on machine: RolloutPlan.Machine) async {
        // Other machines find the generation by their timer.
        guard update.cluster.launching.entersMachines else { return }
        observer.progress("applying generation \(published.target.generation) on \(machine.name)")
        let command = ["systemd-run", "--no-block", "--collect", "--property=LimitCORE=0", "nodeup", "apply"]
        if await watch.execute(command, on: machine.name) { return }
        observer.progress("\(machine.name) cannot be reached; run nodeup apply on it")
    }
}
