// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Core
import Machines
import NodeBuilders
import Turns

/// One run of a rolling update.
///
/// Each step is recorded before it is taken and can be repeated, so a run may end anywhere.
package final class Rollout {
    let update: RollingUpdate
    let lease: RolloutLease
    let observer: any RolloutObserver
    let watch: RolloutWatch
    let overlap: TrialOverlap
    /// Whether a machine of the current group has shown that the generation works; until then only one gets it.
    var isProven = false
    var successors = SuccessorTracker()
    /// Whether a machine has been disturbed in this run.
    private var hasBegun = false

    var published: PublishedMachines { update.published }

    init(_ update: RollingUpdate, lease: RolloutLease, observer: any RolloutObserver) {
        (self.update, self.lease, self.observer) = (update, lease, observer)
        watch = RolloutWatch(update, lease: lease, observer: observer)
        overlap = TrialOverlap(watch, observer: observer)
    }

    func run(_ shown: RolloutPlan) async throws -> RollingUpdate.Outcome {
        var plan = shown
        // An unattended reboot may have saved this one the trouble.
        let mayBeOutdated = update.cluster.maintenance?.reboots != nil
        if mayBeOutdated { try await watch.complete(watch.untilNoUnattendedReboot()) }
        if mayBeOutdated && update.options.reboots || lease.isResumed || shown.unfinished != nil
            || shown.unseenNodes != nil
        {
            try await recover()
            plan = try await update.plan()
            try await update.requireSuccessors(in: plan)
        }
        try await prepare(plan)
        do {
            for group in plan.groups where lease.record.request == nil { try await roll(group) }
        } catch {
            await overlap.takeBackDrains()
            throw error
        }
        switch lease.record.request {
        case .pause: return .paused
        case .abort: return try await abandon()
        case nil: return try await complete(plan)
        }
    }

    func abort() async throws -> RollingUpdate.Outcome {
        try await lease.change { $0.request = .abort }
        try await recover()
        return try await abandon()
    }

    private func prepare(_ plan: RolloutPlan) async throws {
        let machines = plan.groups.flatMap(\.machines)
        watch.doomed = Set(plan.doomed)
        watch.undrained = Set(machines.filter { $0.cost < .drain }.map(\.name))
        try await lease.change { record in
            record.isForced = record.isForced || update.options.isForced
            record.forced = Set(record.forced + machines.filter(\.isForced).map(\.name)).sorted()
        }
        // A machine that will be drained need not restart anything before that.
        try await hold(machines) {
            $0.updateCost == .restart || $0.updateCost > .restart && $0.generation != watch.generation
        }
        guard !update.options.isCloudOnly, machines.contains(where: { $0.generation != watch.generation }) else {
            return
        }
        let doorbell = DoorbellRing {
            [world = update.world, cluster = update.cluster, repository = update.repository] in
            try await world.kubeAPI(of: cluster, in: repository)
        }
        await doorbell.ring(Doorbell(generation: watch.generation, machines: machines.count))
    }

    /// Leaves in the record only what concerns groups outside of the plan.
    private func complete(_ plan: RolloutPlan) async throws -> RollingUpdate.Outcome {
        let covered = plan.groups.map(\.name)
        let others = update.cluster.machines.filter { !covered.contains($0.group) }.flatMap(\.names)
        // Any other turn is that of a machine which was deleted meanwhile.
        for machine in lease.record.turns.keys.sorted() where !others.contains(machine) { try await uncordon(machine) }
        try await lease.change { $0.forget { !others.contains($0) } }
        return .completed
    }

    /// Keeps some of the machines from restarting kubelet by themselves, and lets the others go.
    ///
    /// A cluster whose API is down can still be repaired; its machines then only wait for their waves.
    private func hold(_ machines: [RolloutPlan.Machine], where isHeld: (RolloutPlan.Machine) -> Bool) async throws {
        _ = try await watch.asking { drain in
            let nodes = try await drain.nodes()
            for machine in machines {
                let architecture = nodes[machine.name]?.member(at: "status.nodeInfo.architecture")?.string ?? ""
                var config = published.target.configs[machine.group]?.narrowed(to: Architecture(named: architecture))
                // It only obeys the digest that it computes itself, and knows nothing of these members.
                if machine.hasEarlierNodeup {
                    config?.enforcesPolicies = nil
                    config?.trustBundle = nil
                }
                let settings = isHeld(machine) ? try config.map { try TrialSettings($0).digest } : nil
                try await drain.hold(machine.name, node: nodes[machine.name], settings: settings, of: watch.generation)
            }
            return nil
        }
    }

    /// Puts machines back into service, and removes their successors.
    private func abandon() async throws -> RollingUpdate.Outcome {
        for machine in lease.record.turns.keys.sorted() { try await uncordon(machine) }
        let groups = try await update.plan().groups
        try await hold(groups.flatMap(\.machines)) { _ in false }
        try await retire(groups.flatMap { $0.spares + $0.machines.compactMap(\.successor) })
        // A group that has its maximum cannot take a machine back.
        for machine in groups.flatMap(\.machines) where machine.isDetached {
            observer.progress("\(machine.name) keeps running outside of its group; the next rolling update deletes it")
        }
        return .aborted
    }

    /// Completes the deletions and launches that an earlier run has begun.
    ///
    /// No machine is deleted because of the record alone: it may be an old copy, or the machine may be back in service.
    private func recover() async throws {
        let existing = Set(try await published.machines().map(\.name))
        let superseded = update.cluster.absentTwins(beside: existing)
        let leaving = lease.record.leaving
        for machine in leaving where existing.contains(machine) && lease.record.turns[machine] == nil {
            try await uncordon(machine)
        }
        try await remove(leaving.filter { !existing.contains($0) })
        try await lease.change { record in
            record.leaving = []
            record.forget(superseded.contains)
            for machine in record.machines(at: .deleting) where existing.contains(machine) {
                record.forced = Set(record.forced + [machine]).sorted()
                record.turns[machine]?.step = .started
                record.turns[machine]?.formerBoot = nil
            }
        }
        try await finishReplacing()
    }

    private func roll(_ group: RolloutPlan.Group) async throws {
        isProven = group.machines.contains {
            $0.isProven && ($0.generation == watch.generation && $0.isForced || $0.cost == .nothing)
        }
        for machine in group.machines where machine.twin.map(group.spares.contains) == true {
            try await uncordon(machine.name)
        }
        try await discardWarmed(of: group)
        try await retire(group.spares)
        try await settle(group)
        for batch in batches(of: group.missing) { try await watch.complete(launch(batch)) }
        for batch in batches(of: group.outdated.filter { $0.cost < .restart }) { try await reload(batch) }
        var waiting = group.outdated.filter { $0.cost >= .restart }[...]
        // A successor that does not work has its own turn first.
        if waiting.allSatisfy(\.isHealthy) { try await endDepartedTurns(of: group) }
        let turns = RolloutStep.lanes(group.width) { [self] lane, hasCompany in
            guard !waiting.isEmpty, isProven || !hasCompany, try await mayContinue() else { return nil }
            return turn(of: waiting.removeFirst(), in: lane, maySurge: lane < group.surge)
        }
        try await watch.complete(overlap.beside(turns))
        guard lease.record.request == nil else { return }
        try await endDepartedTurns(of: group)
        try await retire(group.surplus)
    }

    /// All machines at once, but after the first unless the generation is known to work.
    private func batches<Machine>(of machines: [Machine]) -> [[Machine]] {
        let first = isProven ? 0 : 1
        return [Array(machines.prefix(first)), Array(machines.dropFirst(first))].filter { !$0.isEmpty }
    }

    private func mayContinue() async throws -> Bool {
        guard lease.record.request == nil else { return false }
        let isDeclined = if hasBegun { try await !observer.shouldContinue() } else { false }
        try await lease.change { if isDeclined { $0.request = $0.request ?? .pause } }
        hasBegun = true
        return lease.record.request == nil
    }

    /// Makes a change of the cloud under the cluster's lease, unless another job has published meanwhile.
    func changingCloud(_ change: () async throws -> Void) async throws {
        try await ClusterLease(of: update.cluster.name, in: update.repository, update.world, note: observer.progress)
            .hold {
                // The wait may have outlasted the lease of the rolling update.
                try await lease.change { _ in }
                try await watch.refuseOtherGeneration()
                try await change()
            }
    }

    /// Launches machines that do not exist yet, and waits until they serve.
    func launch(_ machines: [String], prompting: Bool = false) -> RolloutStep {
        .sequence([
            .action { [self] in
                try await watch.refuseFailures()
                observer.progress("launching \(machines.joined(separator: ", "))")
                try await changingCloud { try await published.launch(machines) }
            },
            watch.untilReady(machines, prompting: prompting), .action { [self] in isProven = true },
        ])
    }

    /// Drains and deletes machines for good.
    private func retire(_ machines: [String]) async throws {
        guard !machines.isEmpty else { return }
        try await lease.change { $0.leaving = machines }
        // An abort deletes successors that no plan has doomed.
        watch.doomed.formUnion(machines)
        _ = try await watch.machines()
        try await watch.complete(drain(machines))
        try await remove(machines)
    }

    /// Deletes drained machines, with their Nodes.
    func remove(_ machines: [String]) async throws {
        guard !machines.isEmpty else { return }
        try await lease.change { $0.leaving = machines }
        observer.progress("deleting \(machines.joined(separator: ", "))")
        try await changingCloud { try await published.delete(machines, progress: observer.progress) }
        successors.left.formUnion(machines)
        try await dismiss(machines)
    }

    /// Removes what is left of deleted machines whose names will not come back.
    func dismiss(_ machines: [String]) async throws {
        try await published.release(machines)
        for machine in machines {
            try await watch.kubernetes("deleting node \(machine)") { try await $0.delete(machine) }
        }
        try await lease.change { $0.forget(machines.contains) }
        watch.doomed.subtract(machines)
    }
}
