// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// One run of a rolling update.
///
/// Each step is recorded before it is taken and can be repeated, so a run may end anywhere.
final class Rollout {
    let update: RollingUpdate
    let lease: RolloutLease
    let observer: any RolloutObserver
    let watch: RolloutWatch
    /// Whether a machine of the current group has shown that the generation works; until then only one gets it.
    var isProven = false
    /// Whether a machine has been disturbed in this run.
    private var hasBegun = false

    var launcher: MachineLauncher { update.launcher }

    init(_ update: RollingUpdate, lease: RolloutLease, observer: any RolloutObserver) {
        (self.update, self.lease, self.observer) = (update, lease, observer)
        watch = RolloutWatch(update, lease: lease, observer: observer)
    }

    func run(_ shown: RolloutPlan) async throws -> RollingUpdate.Outcome {
        var plan = shown
        if lease.isResumed || shown.unfinished != nil {
            doom(shown)
            try await recover()
            plan = try await update.plan()
        }
        doom(plan)
        try await lease.change { record in
            record.isForced = record.isForced || update.options.isForced
            record.forced = Set(record.forced + plan.groups.flatMap(\.machines).filter(\.isForced).map(\.name)).sorted()
        }
        for group in plan.groups where lease.record.request == nil { try await roll(group) }
        return lease.record.request == .pause ? .paused : try await finish()
    }

    func abort() async throws -> RollingUpdate.Outcome {
        try await lease.change { $0.request = .abort }
        try await recover()
        return try await finish()
    }

    private func doom(_ plan: RolloutPlan) {
        let replaced = plan.groups.flatMap(\.machines).filter { $0.cost == .replace }.map(\.name)
        watch.doomed = Set(replaced + plan.groups.flatMap { $0.surplus + $0.spares } + lease.record.leaving)
    }

    /// Completes the deletions and launches that an earlier run has begun.
    private func recover() async throws {
        // A machine that was about to be deleted may have gone back into service since, so it starts over.
        let running = try await launcher.machines().filter { $0.state == "running" }.map(\.name)
        try await lease.change { record in
            for machine in record.machines(at: .deleting) where running.contains(machine) {
                record.forced = Set(record.forced + [machine]).sorted()
                record.turns[machine]?.step = .started
                record.turns[machine]?.formerBoot = nil
            }
        }
        try await finishReplacing()
        try await retire(lease.record.leaving)
    }

    /// Puts the machines whose turn will not be completed back into service.
    private func finish() async throws -> RollingUpdate.Outcome {
        let isAborted = lease.record.request == .abort
        for machine in lease.record.turns.keys.sorted() { try await uncordon(machine) }
        try await retire(lease.record.turns.values.compactMap(\.successor))
        return isAborted ? .aborted : .completed
    }

    private func roll(_ group: RolloutPlan.Group) async throws {
        isProven = group.machines.contains {
            $0.isHealthy && ($0.generation == watch.generation && $0.isForced || $0.cost == .nothing)
        }
        for machine in group.machines where machine.twin.map(group.spares.contains) == true {
            try await uncordon(machine.name)
        }
        try await retire(group.spares)
        var missing = group.missing[...]
        while !missing.isEmpty {
            let batch = Array(missing.prefix(isProven ? missing.count : 1))
            try await watch.complete(launch(batch))
            missing.removeFirst(batch.count)
        }
        try await reload(group.outdated.filter { $0.cost < .restart })
        var waiting = group.outdated.filter { $0.cost >= .restart }[...]
        let turns = RolloutStep.lanes(group.width) { [self] lane, hasCompany in
            guard !waiting.isEmpty, isProven || !hasCompany, try await mayContinue() else { return nil }
            return turn(of: waiting.removeFirst(), maySurge: lane < group.surge)
        }
        try await watch.complete(turns)
        if lease.record.request == nil { try await retire(group.surplus) }
    }

    private func mayContinue() async throws -> Bool {
        guard lease.record.request == nil else { return false }
        let isDeclined = if hasBegun { try await !observer.shouldContinue() } else { false }
        try await lease.change { if isDeclined { $0.request = $0.request ?? .pause } }
        hasBegun = true
        return lease.record.request == nil
    }

    /// Launches machines that do not exist yet, and waits until they serve.
    func launch(_ machines: [String], prompting: Bool = false) -> RolloutStep {
        .sequence([
            .action { [self] in
                try await watch.refuseFailures()
                observer.progress("launching \(machines.joined(separator: ", "))")
                try await launcher.launch(machines)
            },
            watch.untilReady(machines, prompting: prompting), .action { [self] in isProven = true },
        ])
    }

    /// Drains and deletes machines for good, unless one has since become the only machine in a declared place.
    func retire(_ machines: [String], isDrained: Bool = false) async throws {
        guard !machines.isEmpty else { return }
        let staying = Set(try await launcher.machines().map(\.name)).subtracting(machines)
        let needed = update.cluster.machines.map(\.names).filter(staying.isDisjoint).flatMap(\.self)
        let leaving = machines.filter { !needed.contains($0) }.sorted()
        for machine in machines where needed.contains(machine) { try await uncordon(machine) }
        try await lease.change { $0.begin(retiring: leaving) }
        guard !leaving.isEmpty else { return }
        if !isDrained { try await watch.complete(drain(leaving)) }
        observer.progress("deleting \(leaving.joined(separator: ", "))")
        try await lease.change { _ in }
        try await launcher.delete(leaving)
        try await launcher.release(leaving)
        for machine in leaving {
            try await watch.kubernetes("deleting node \(machine)") { try await $0.delete(machine) }
        }
        try await lease.change { $0.leaving = [] }
        watch.doomed.subtract(leaving)
    }
}
