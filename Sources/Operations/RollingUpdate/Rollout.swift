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
    /// Whether a machine has been disturbed in this run.
    private var hasBegun = false

    var launcher: MachineLauncher { update.launcher }

    init(_ update: RollingUpdate, lease: RolloutLease, observer: any RolloutObserver) {
        (self.update, self.lease, self.observer) = (update, lease, observer)
        watch = RolloutWatch(update, lease: lease, observer: observer)
    }

    func run() async throws -> RollingUpdate.Outcome {
        try await reconsiderDeletions()
        try await finishReplacing()
        if lease.record.request == nil {
            let plan = try await update.plan()
            let machines = plan.groups.flatMap(\.machines)
            watch.doomed = Set(machines.filter { $0.cost == .replace }.map(\.name))
                .union(plan.groups.flatMap { $0.surplus + $0.outdatedExtras })
            try await lease.change { record in
                record.isForced = record.isForced || update.options.isForced
                record.forced = Set(record.forced + machines.filter(\.isForced).map(\.name)).sorted()
            }
            for group in plan.groups where lease.record.request == nil { try await roll(group) }
        }
        if lease.record.request == .pause { return .paused }
        let isAborted = lease.record.request == .abort
        for machine in lease.record.turns.keys.sorted() { try await uncordon(machine) }
        for group in lease.record.surge.keys.sorted() { try await shrink(group) }
        try await retire([])
        return isAborted ? .aborted : .completed
    }

    /// A machine that an earlier run was about to delete may have gone back into service since, so it starts over.
    private func reconsiderDeletions() async throws {
        let running = try await launcher.machines().filter { $0.state == "running" }.map(\.name)
        let spared = lease.record.machines(at: .deleting).filter(running.contains)
        guard !spared.isEmpty else { return }
        try await lease.change { record in
            record.forced = Set(record.forced + spared).sorted()
            for machine in spared {
                record.turns[machine]?.step = .started
                record.turns[machine]?.formerBoot = nil
            }
        }
    }

    private func roll(_ group: RolloutPlan.Group) async throws {
        // Until one machine has shown that the generation works, only one at a time is exposed to it.
        var isProven = group.machines.contains {
            $0.isHealthy && ($0.generation == watch.generation && $0.isForced || $0.cost == .nothing)
        }
        try await retire(group.outdatedExtras)
        watch.doomed.subtract(group.outdatedExtras)
        let added = try await group.missing + grow(group)
        for batch in added.batches(of: added.count, startingWithOne: !isProven) {
            try await launch(batch)
            isProven = true
        }
        let quiet = group.outdated.filter { $0.cost < .restart }
        try await turn(quiet)
        let disturbed = group.outdated.filter { $0.cost >= .restart }
        for batch in disturbed.batches(of: group.width, startingWithOne: !isProven) {
            guard try await mayContinue() else { return }
            try await turn(batch)
        }
        try await shrink(group.name)
        try await retire(group.surplus)
    }

    private func mayContinue() async throws -> Bool {
        let isDeclined = if hasBegun { try await !observer.shouldContinue() } else { false }
        try await lease.change { if isDeclined { $0.request = $0.request ?? .pause } }
        hasBegun = true
        return lease.record.request == nil
    }

    /// Records a group's extra machines, and returns their names.
    private func grow(_ group: RolloutPlan.Group) async throws -> [String] {
        guard group.surge > 0 else { return [] }
        try await lease.change { $0.surge[group.name] = max(group.surge, $0.surge[group.name] ?? 0) }
        return extraMachines(of: group.name)
    }

    private func shrink(_ group: String) async throws {
        guard lease.record.surge[group] != nil else { return }
        try await retire(extraMachines(of: group)) { $0.surge[group] = nil }
    }

    private func extraMachines(of group: String) -> [String] {
        var grown = update.cluster
        grown.surge = lease.record.surge
        return grown.machines.filter { $0.group == group && !update.cluster.machines.contains($0) }.map(\.name)
    }

    private func launch(_ machines: [String]) async throws {
        try await watch.refuseFailures()
        observer.progress("launching \(machines.joined(separator: ", "))")
        try await launcher.launch(machines, surge: lease.record.surge)
        try await watch.untilReady(machines)
    }

    /// Drains and deletes machines for good, along with any that an earlier run has left.
    private func retire(_ machines: [String], _ edit: (inout RolloutRecord) -> Void = { _ in }) async throws {
        let declared = update.cluster.machines.map(\.name)
        let leaving = Set(lease.record.leaving + machines).sorted()
        try await lease.change { record in
            record.leaving = leaving
            edit(&record)
        }
        // The group may have grown since.
        for machine in leaving where declared.contains(machine) { try await uncordon(machine) }
        let surplus = leaving.filter { !declared.contains($0) }
        if !surplus.isEmpty {
            try await drain(surplus)
            observer.progress("deleting \(surplus.joined(separator: ", "))")
            try await lease.change { _ in }
            try await launcher.delete(surplus)
            try await launcher.release(surplus)
            for machine in surplus {
                try await watch.kubernetes("deleting node \(machine)") { try await $0.delete(machine) }
            }
        }
        if !leaving.isEmpty { try await lease.change { $0.leaving = [] } }
    }
}

extension Array {
    /// The elements in batches of a size; none for an empty array.
    fileprivate func batches(of size: Int, startingWithOne: Bool) -> [[Element]] {
        if startingWithOne, let first {
            return [[first]] + Array(dropFirst()).batches(of: size, startingWithOne: false)
        }
        return stride(from: 0, to: count, by: Swift.max(1, size)).map { Array(self[$0...].prefix(size)) }
    }
}
