// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Machines

/// What a run knows of groups that launch machines by themselves; the next run finds it out again.
struct SuccessorTracker {
    /// The machines that cannot be a successor any more.
    var known: Set<String> = []
    /// The machines that have left their groups, although a listing may still have them.
    var left: Set<String> = []
    /// How many turns wait for a successor to be launched.
    var open = 0
}

/// The replacement of machines whose groups launch the successors.
extension Rollout {
    /// The steps that take a machine out of its group, and then wait until its successor serves.
    ///
    /// `named` is told the successor's name; there is none if the group is complete without one.
    func succession(
        of machine: RolloutPlan.Machine,
        surging: Bool,
        named: @escaping (String) -> Void
    ) -> [RolloutStep] {
        let name = machine.name
        let leave = RolloutStep.action { [self] in
            // A machine that has come for another reason would be ready too early.
            if successors.open == 0 { successors.known.formUnion(try await watch.machines().map(\.name)) }
            try await changingCloud {
                observer.progress("\(surging ? "detaching" : "deleting") \(name)")
                if surging {
                    try await published.withdraw(.detach(name))
                } else {
                    try await published.delete([name], progress: observer.progress)
                }
            }
            successors.left.insert(name)
            successors.open += 1
        }
        let arrival = successor(of: machine, named: named)
        // A drain may have taken minutes.
        return surging ? [leave, arrival] : [watch.untilTurn(of: machine), leave, arrival]
    }

    /// Comes before any machine leaves the group, which would take its successor from the warm pool.
    func discardWarmed(of group: RolloutPlan.Group) async throws {
        guard !group.outdatedWarmed.isEmpty else { return }
        observer.progress("deleting \(group.outdatedWarmed.joined(separator: ", ")) from the warm pool")
        try await changingCloud { try await published.withdraw(.discard(group.outdatedWarmed)) }
    }

    /// Waits until a group has all its machines, and those that the plan has not seen, or has seen on trial, serve.
    func settle(_ group: RolloutPlan.Group) async throws {
        guard update.cluster.launching.launchesSuccessors else { return }
        guard group.cost == .replace || !group.spares.isEmpty || !departed(from: group).isEmpty else { return }
        let unproven = group.machines.filter { !$0.isProven && !$0.needsUpdate }
        // A cordoned machine waits for nobody's health, so it would be deleted beside a successor that has died.
        let hasEarlyDrain = group.machines.contains { lease.record.turns[$0.name]?.isDrainedEarly == true }
        if hasEarlyDrain, !unproven.allSatisfy(\.isHealthy) { await overlap.takeBackDrains() }
        let onTrial = unproven.filter { $0.isHealthy || hasEarlyDrain }.map(\.name)
        var new: [String] = []
        let complete = polling("instance group \(group.name) did not get its machines") { [self] in
            let (members, vacancy) = try await look(at: group.name)
            new = members.filter { member in !group.machines.contains { $0.name == member } }
            return vacancy
        }
        try await watch.complete(complete)
        try await watch.complete(watch.untilReady(new + onTrial))
    }

    /// Ends the turns of machines that an earlier run has deleted, now that their successors serve.
    func endDepartedTurns(of group: RolloutPlan.Group) async throws {
        for machine in departed(from: group) {
            try await observer.didUpdate(machine)
            try await dismiss([machine.name])
        }
    }

    private func departed(from group: RolloutPlan.Group) -> [RolloutPlan.Machine] {
        lease.record.turns.sorted { $0.key < $1.key }.compactMap { name, turn in
            guard turn.group == group.name, !group.machines.contains(where: { $0.name == name }) else { return nil }
            var machine = RolloutPlan.Machine(
                name: name,
                group: group.name,
                role: group.spec.spec.role.role,
                address: turn.address ?? "",
                state: "stopped",
                generation: nil
            )
            (machine.cost, machine.successor) = (.replace, "")
            return machine
        }
    }

    private func successor(
        of machine: RolloutPlan.Machine,
        named: @escaping (String) -> Void
    ) -> RolloutStep {
        var ready = RolloutStep.sequence([])
        let launch = polling("\(machine.name) did not get a successor") { [self] in
            let (members, vacancy) = try await look(at: machine.group)
            guard let new = members.first(where: { !successors.known.contains($0) }) else { return vacancy }
            observer.progress("\(machine.group) has launched \(new)")
            successors.known.insert(new)
            watch.busy.insert(new)
            named(new)
            ready = .sequence([watch.untilReady([new]), .action { [self] in isProven = true }])
            return nil
        }
        return .sequence([launch, .action { [self] in successors.open -= 1 }, .deferred { ready }])
    }

    /// A group's machines, and what it lacks; `nil` if it is complete.
    private func look(at group: String) async throws -> ([String], vacancy: String?) {
        let groups = try await published.groups()
        watch.notice(groups.machines)
        let members = groups.members(of: group).map(\.name).filter { !successors.left.contains($0) }
        let capacity = groups.capacities[group] ?? 0
        let reason = groups.launchFailures[group] ?? "its activity in the cloud says why"
        let vacancy = "\(group) has \(members.count) of \(capacity) machines; \(reason)"
        return (members, members.count < capacity ? vacancy : nil)
    }

    /// A wait that asks less often than others, since clouds limit the rate of calls.
    private func polling(_ failure: String, _ check: @escaping () async throws -> String?) -> RolloutStep {
        let elapsed = update.world.stopwatch()
        var (next, reason) = (Duration.zero, String?.none)
        return watch.wait(failure, within: update.options.validationTimeout) {
            guard elapsed() >= next else { return reason }
            reason = try await check()
            next = elapsed() + .seconds(2)
            return reason
        }
    }
}
