// SPDX-License-Identifier: Apache-2.0
import Core
import Eviction
import FoundationEssentials
import KubeAPI
import NodeAPI

/// Takes one machine after the other through a drain and a reboot.
///
/// Its functions return what an operator should know, and throw if they cannot see or change the cluster.
struct Reboots {
    /// How long a drain may take, and how long a machine may stay away before that is reported, in seconds.
    static let patience: TimeInterval = 900
    /// How long a machine whose drain has failed is left alone.
    static let pause: TimeInterval = 3600

    var pass: MaintenancePass
    /// `nil` if the spec no longer has one.
    let window: RebootWindow?

    private var site: any MaintenanceSite { pass.site }
    private var command: String { "kopslite rolling-update cluster \(site.clusterName) --reboot --yes" }

    /// Gives the turn to the next machine, control planes first.
    mutating func begin() async throws -> Failure? {
        if window != nil, let machine = pass.state.lost {
            return Failure(
                .permanent,
                code: "reboot-stuck",
                "\(machine) has vanished during its reboot, so no other machine is rebooted",
                hint: "once you trust the update, run kubectl delete lease kopslite-maintenance --namespace kube-system"
            )
        }
        let now = site.now
        let pending = pass.nodes.filter {
            $0.needsReboot && !$0.isCordoned && $0.trueCondition(NodeConditionType.nodeupFailed) == nil
        }
        guard let window, !pending.isEmpty, try await isOpen() else { return nil }
        // The node is released one pass later.
        let registration = TimeInterval((pass.state.registrationTime ?? BalancerWaits.standard.registration) + 5)
        if let time = pass.state.returnedToBalancers, abs(now.timeIntervalSince(time)) < registration { return nil }
        let failed = pass.state.failedDrains.filter { pass.node($0.key)?.needsReboot == true }
        var due = pending.filter { now.timeIntervalSince(failed[$0.objectName]?.time ?? .distantPast) >= Self.pause }
        var notice = failed.min { $0.key < $1.key }.map { machine, drain in
            Failure(
                .waiting,
                code: "reboot-not-drained",
                "\(machine) was not rebooted: \(drain.reason)",
                hint: "it is tried again after an hour; if a PodDisruptionBudget holds it up, relax that"
            )
        }
        if due.contains(where: \.isControlPlane), pass.rules.contains(.quorum) {
            let count = try await site.controlPlanes().count
            if count == 2 || count == 1 && !window.includesOnlyControlPlane {
                due.removeAll(where: \.isControlPlane)
                let hint =
                    count == 1
                    ? "set spec.reboots.onlyControlPlane to true, or run \(command)" : "add a third control plane"
                notice =
                    notice
                    ?? Failure(
                        .waiting,
                        code: "reboot-needs-operator",
                        "the API would be down while a control plane reboots",
                        hint: hint
                    )
            }
        }
        // Those whose drains have failed come last, or a few of them would take all the time.
        func rank(_ node: JSONValue) -> (Date, Int) {
            (failed[node.objectName]?.time ?? .distantPast, node.isControlPlane ? 0 : 1)
        }
        guard let next = due.min(by: { rank($0) < rank($1) }), let boot = next.bootID else { return notice }
        if let reason = try await objection() { return held(because: reason) }
        try await pass.change { state in
            state.failedDrains = failed
            state.give(to: next.objectName, for: .draining(boot: boot), at: now)
        }
        try await site.record(NodeEvent(on: next.objectName, "RebootDraining", "the node is drained for a reboot"))
        return nil
    }

    /// Empties the node, and then decides on its reboot.
    mutating func drain(_ turn: MaintenanceState.Turn, _ cordon: RebootCordon) async throws {
        guard let node = pass.node(turn.machine), node.bootID == cordon.boot, node.needsReboot else {
            return try await postpone(turn, "it no longer needs one")
        }
        guard !node.isCordoned || RebootCordon(of: node) != nil else {
            return try await postpone(turn, "somebody else has cordoned it")
        }
        if let reason = try await objection() { return try await postpone(turn, reason) }
        let now = site.now
        // Waits for load balancers that are longer than the standard ones do not count.
        let waits = DrainRecord(of: node)?.waits ?? .standard
        let longer = waits == .standard ? 0 : waits.registration + max(waits.deregistration, waits.connections)
        let limit = Self.patience + TimeInterval(longer)
        if let obstacle = try await site.drain(turn.machine, cordon), pass.rules.contains(.drained) {
            guard now.timeIntervalSince(turn.since) >= limit else { return }
            return try await giveUp(turn, obstacle)
        }
        // A rolling update sets its marker and then looks for this cordon, so one of the two sees the other.
        guard RebootCordon(of: node) == cordon else { return }
        if node.isControlPlane, let obstacle = try await site.takeTurn(for: node) {
            if now.timeIntervalSince(turn.since) >= limit { try await giveUp(turn, obstacle) }
            return
        }
        try await pass.change {
            $0.turn = .init(machine: turn.machine, phase: .rebooting(boot: cordon.boot), since: now)
        }
        try await site.orderReboot(of: turn.machine, cordon)
        try await site.record(
            NodeEvent(on: turn.machine, "RebootOrdered", "the node is empty, and its machine is told to reboot")
        )
    }

    /// The turn never expires, or a bad kernel would reach every machine; it ends when its machine works or is gone.
    mutating func awaitReturn(_ turn: MaintenanceState.Turn, _ cordon: RebootCordon) async throws -> Failure? {
        guard let node = pass.node(turn.machine) else {
            // Elsewhere only an operator can have deleted it.
            if try await site.instances() != nil { try await pass.change { $0.lost = turn.machine } }
            try await postpone(turn, "its Node is gone")
            return nil
        }
        let isOverdue = site.now.timeIntervalSince(turn.since) >= Self.patience
        let hasRebooted = node.bootID != cordon.boot
        let works = node.isWorking && !node.needsReboot || !pass.rules.contains(.proven)
        if works, hasRebooted {
            let registration = DrainRecord(of: node)?.registrationTime
            let returned = registration.map { _ in site.now }
            try await pass.change { state in
                state.turn = nil
                state.returnedToBalancers = returned
                state.registrationTime = registration
            }
            try await site.record(NodeEvent(on: turn.machine, "RebootDone", "the machine has rebooted, and works"))
            return nil
        }
        if node.isWorking, !hasRebooted, isOverdue {
            try await giveUp(turn, "its machine has not got the order, or has not followed it")
            return nil
        }
        // Whoever has decided on it may have ended long ago.
        if !hasRebooted, node.annotation(NodeAnnotation.reboot) != cordon.boot, try await objection() == nil {
            let obstacle = node.isControlPlane ? try await site.takeTurn(for: node) : nil
            if obstacle == nil { try await site.orderReboot(of: turn.machine, cordon) }
        }
        guard isOverdue else { return nil }
        let state = node.isWorking ? "still asks for a reboot" : "has not come back"
        return Failure(
            .permanent,
            code: "reboot-stuck",
            "\(turn.machine) \(state), so no other machine is rebooted or repaired",
            hint: "mend and reboot it, or run kopslite delete instance \(turn.machine) --name \(site.clusterName)"
        )
    }

    private func isOpen() async throws -> Bool {
        guard let window else { return false }
        return try await site.isOpen(window) || !pass.rules.contains(.window)
    }

    /// Why no machine may go down now.
    private func objection() async throws -> String? {
        guard try await isOpen() else { return "the window has closed" }
        if pass.rules.contains(.allWorking), let node = pass.nodes.first(where: { !$0.isWorking }) {
            return "\(node.objectName) does not work"
        }
        if pass.rules.contains(.quorum), let shortfall = try await site.controlPlanes().shortfall { return shortfall }
        return try await pass.operatorsWork()
    }

    private func held(because reason: String) -> Failure {
        Failure(
            .waiting,
            code: "reboot-held",
            "no machine is rebooted, because \(reason)",
            hint: "reboots go on by themselves once that is over"
        )
    }

    /// Leaves the machine alone for a while.
    private mutating func giveUp(_ turn: MaintenanceState.Turn, _ reason: String) async throws {
        let now = site.now
        try await pass.change { $0.failedDrains[turn.machine] = .init(time: now, reason: reason) }
        try await postpone(turn, reason)
    }

    private mutating func postpone(_ turn: MaintenanceState.Turn, _ reason: String) async throws {
        try await pass.change { $0.turn = nil }
        try await site.record(
            NodeEvent(
                on: turn.machine,
                "RebootCancelled",
                "the reboot is called off, because \(reason)",
                isWarning: true
            )
        )
    }
}
