// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI

/// The locks of released agents on control planes, which know nothing of the ``ControlPlaneTurn``.
struct ReleasedTurns {
    /// The Leases, each with the seconds for which its holder counts; the live check covers one that stays down.
    private static let leases: KeyValuePairs<String, TimeInterval> = [
        "kopslite-api-server-restart": 600, "kopslite-controllers-restart": 600, "kopslite-etcd-restart": 60,
    ]
    /// The note of a Lease that is only taken for the turn.
    private static let note = "turn"

    let api: any TurnAPI
    let now: @Sendable () -> Date
    let rules: Set<TurnRule>

    func objection(to machine: String, among nodes: [TrialNode]) async throws -> Obstacle? {
        guard rules.contains(.seesReleasedAgents) else { return nil }
        let others = nodes.filter { $0.isControlPlane && $0.name != machine }
        if let other = others.first(where: \.awaitsReboot) { return .rebooting(other.name) }
        if let other = others.first(where: { $0.trial?.isReleased == true && $0.isOnTrial(at: now()) }) {
            return .releasedAgent(on: other.name)
        }
        for (name, timeout) in Self.leases {
            guard let holder = holder(of: try await api.object(at: LeasePath.of(name)), within: timeout) else {
                continue
            }
            if others.contains(where: { $0.name == holder }) { return .releasedAgent(on: holder) }
        }
        return nil
    }

    /// Takes their locks too and then looks again, so that of two at the same time at least one sees the other.
    func announce(_ turn: Turn) async throws -> Obstacle? {
        guard rules.contains(.warnsReleasedAgents) else { return nil }
        for (name, timeout) in Self.leases {
            let lease = try await api.object(at: LeasePath.of(name))
            guard holder(of: lease, within: timeout) == nil else { continue }
            let spec: JSONValue = [
                "holderIdentity": .string(turn.machine),
                "renewTime": .string(now().formatted(.iso8601).dropLast() + ".000000Z"),
            ]
            let version = lease?["metadata"]?["resourceVersion"]?.string
            guard try await api.writeLease(name, note: Self.note, spec: spec, ifAt: version) else { return .contended }
        }
        // Nobody might remove the mark of a CLI that is killed.
        let isOperators = turn.purpose == .rollingUpdate || turn.purpose == .deletion
        if !isOperators, let own = try await api.node(turn.machine), own.trial?.hasBegun != true,
            own.trial?.phase != .failed
        {
            try await api.annotate(turn.machine, with: [ReleasedMark.annotation: ReleasedMark.turn.encoded])
        }
        return try await objection(to: turn.machine, among: api.controlPlanes())
    }

    func withdraw(of machine: String) async throws {
        for (name, _) in Self.leases {
            guard let lease = try await api.object(at: LeasePath.of(name)),
                lease.annotation(LeasePath.note) == Self.note, lease["spec"]?["holderIdentity"]?.string == machine
            else { continue }
            let version = lease["metadata"]?["resourceVersion"]?.string
            _ = try await api.writeLease(name, note: nil, spec: ["holderIdentity": ""], ifAt: version)
        }
        if try await api.node(machine)?.mark == .turn {
            try await api.annotate(machine, with: [ReleasedMark.annotation: .null])
        }
    }

    /// The released agent's machine that has a Lease.
    private func holder(of lease: JSONValue?, within timeout: TimeInterval) -> String? {
        guard let holder = lease?["spec"]?["holderIdentity"]?.string, !holder.isEmpty,
            lease?.annotation(LeasePath.note) != Self.note, let time = lease?["spec"]?["renewTime"]?.string,
            let renewed = try? Date(time.prefix(19) + "Z", strategy: .iso8601)
        else { return nil }
        return now().timeIntervalSince(renewed) < timeout ? holder : nil
    }
}
