// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// What happens to machines when it is their turn.
extension Rollout {
    /// Updates machines together, and returns once all of them are ready and in service.
    func turn(_ batch: [RolloutPlan.Machine]) async throws {
        guard !batch.isEmpty else { return }
        let elapsed = update.world.stopwatch()
        try await watch.untilSafe(toUpdate: batch)
        try await lease.change { record in
            for machine in batch {
                let turn = record.turns[machine.name] ?? .init()
                record.turns[machine.name] = turn
                record.turns[machine.name]?.isAnnounced = turn.isAnnounced || machine.cost >= .restart
            }
        }
        for machine in batch where machine.cost >= .restart { try await observer.willUpdate(machine) }
        // A hook may have outlasted the lease.
        try await lease.change { _ in }
        try await drain(batch.filter { $0.cost >= .drain }.map(\.name))
        try await replace(batch.filter { $0.cost == .replace }.map(\.name))
        let kept = batch.filter { $0.cost < .replace }
        for machine in kept where machine.cost >= .drain || update.options.isCloudOnly { await apply(on: machine) }
        try await watch.untilReady(batch.map(\.name), prompting: kept.filter { $0.cost < .drain }.map(\.name))
        for machine in batch {
            try await uncordon(machine.name)
            if lease.record.turns[machine.name]?.isAnnounced == true { try await observer.didUpdate(machine) }
            try await lease.change { $0.turns[machine.name] = nil }
        }
        let names = batch.map(\.name).joined(separator: ", ")
        observer.progress("\(names): up to date after \(elapsed().components.seconds) s")
    }

    /// Empties nodes; if their pods cannot leave in time, the nodes are put back into service.
    func drain(_ machines: [String]) async throws {
        guard !machines.isEmpty, !update.options.isCloudOnly else { return }
        let names = machines.joined(separator: ", ")
        observer.progress("draining \(names)")
        do {
            try await watch.until("\(names) could not be drained", within: update.options.drainTimeout) { drain in
                // All of them first, so that no pod moves from one to another.
                for machine in machines { try await drain.cordon(machine) }
                var reasons: [String?] = []
                for machine in machines { reasons.append(try await drain.evict(from: machine)) }
                return reasons.compactMap(\.self).first
            }
        } catch let timeout as RolloutWatch.Timeout where !timeout.isUnanswered {
            for machine in machines { try? await watch.drain().uncordon(machine) }
            throw CommandFailure(
                "\(timeout)",
                remedy: "no machine was deleted; let the pod leave, for example by relaxing its PodDisruptionBudget"
            )
        }
    }

    func uncordon(_ machine: String) async throws {
        let isReplaced = lease.record.turns[machine]?.formerBoot != nil
        try await watch.kubernetes("uncordoning \(machine)") { try await $0.uncordon(machine, isReplaced: isReplaced) }
    }

    /// Deletes and launches the machines that are recorded as drained for that.
    func finishReplacing() async throws {
        let old = lease.record.machines(at: .deleting)
        if !old.isEmpty {
            observer.progress("deleting \(old.joined(separator: ", "))")
            try await launcher.delete(old)
            try await lease.change { for machine in old { $0.turns[machine]?.step = .launching } }
        }
        let new = lease.record.machines(at: .launching)
        guard !new.isEmpty else { return }
        observer.progress("launching \(new.joined(separator: ", "))")
        try await launcher.launch(new, surge: lease.record.surge)
        try await lease.change { for machine in new { $0.turns[machine]?.step = .started } }
    }

    private func replace(_ machines: [String]) async throws {
        guard !machines.isEmpty else { return }
        var boots: [String: String] = [:]
        try await watch.kubernetes("reading \(machines.joined(separator: ", "))") { drain in
            for machine in machines {
                boots[machine] = try await drain.node(machine)?["status"]?["nodeInfo"]?["bootID"]?.string
            }
        }
        // A drain may have taken minutes.
        for machine in machines { try await watch.untilQuorum(without: machine) }
        try await lease.change { record in
            record.forced.removeAll(where: machines.contains)
            for machine in machines {
                record.turns[machine]?.step = .deleting
                record.turns[machine]?.formerBoot = boots[machine] ?? ""
            }
        }
        watch.doomed.subtract(machines)
        try await finishReplacing()
    }

    /// Runs nodeup as an operator would, in a unit of its own so that it outlives this process.
    private func apply(on machine: RolloutPlan.Machine) async {
        observer.progress("applying generation \(launcher.target.generation) on \(machine.name)")
        let command = ["systemd-run", "--no-block", "--collect", "--property=LimitCORE=0", "nodeup", "apply"]
        if await watch.execute(command, on: machine.name) { return }
        observer.progress("\(machine.name) cannot be reached; run nodeup apply on it")
    }
}
