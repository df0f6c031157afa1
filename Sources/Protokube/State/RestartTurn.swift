// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// Restarts a part of the control plane on one machine after another, each once the previous one is ready again.
///
/// A machine keeps the turn until it gives it back, however long that takes: a change that breaks one machine must not
/// reach the others. The Lease's note names the change, which thus stays blocked when that machine is deleted.
struct RestartTurn: Sendable {
    /// What is restarted.
    enum Subject: String, CaseIterable, Sendable {
        case apiServer = "api-server"
        case controllers

        var leaseName: String { "kopslite-\(rawValue)-restart" }
    }

    var subject = Subject.apiServer
    let leases: any MachineLeases
    let identity: String
    let api: any ControlPlaneAPI
    /// The number of declared control-plane machines.
    let machines: @Sendable () async throws -> Int

    /// Whether this machine has the turn.
    func isTaken() async throws -> Bool { try await held() != nil }

    /// Takes the turn, unless another machine has it or no other API server could serve in the meantime.
    ///
    /// - Parameters:
    ///   - change: The digest of what is to be tried.
    ///   - isPatient: Whether to wait for another API server to appear, as when a cluster grows.
    /// - Throws: ``Failure`` `api-server-turn` or `controllers-turn` (waiting), which names the machine that has the
    ///   turn, or `api-server-alone` (waiting), or `control-plane-change-blocked` (permanent).
    func take(for change: String, isPatient: Bool = false) async throws {
        guard try await machines() > 1 else { return }
        if isPatient, try await api.servers() < 2 {
            throw Failure(
                .waiting,
                code: "api-server-alone",
                "the API server of \(identity) restarts once another one serves, or in five minutes",
                hint: "see what delays the others: journalctl -u protokube on the other control-plane machines"
            )
        }
        let lease = try await leases.read()
        let holder = lease?.holder ?? ""
        let note = lease?.note == Self.passed(change) ? Self.passed(change) : Self.trying(change)
        guard holder != identity || lease?.note != note else { return }
        let isAnothers = !holder.isEmpty && holder != identity
        if isAnothers, try await hasNode(holder) {
            throw Failure(
                .waiting,
                code: "\(subject.rawValue)-turn",
                subject == .apiServer
                    ? "the API server of \(identity) restarts once that of \(holder) is ready again"
                    : "the controller manager and the scheduler of \(identity) restart once those of \(holder) are ready",
                hint: "see what delays \(holder): journalctl -u kubelet on that machine"
            )
        }
        if isAnothers, lease?.note == Self.trying(change) {
            throw Failure(
                .permanent,
                code: AgentFailure.blockedChangeCode,
                "\(identity) keeps its settings, because \(holder) was deleted before the new ones had worked on it",
                hint: "correct or revert the change; to try it on another machine: kubectl -n kube-system delete lease"
                    + " \(subject.leaseName)"
            )
        }
        let transitions = (lease?.transitions ?? -1) + 1
        _ = try await leases.write(
            MachineLease(holder: identity, transitions: transitions, version: lease?.version, note: note)
        )
    }

    /// Holds up the other machines after a change has failed here, unless another one has the turn.
    func block(_ change: String) async throws {
        guard try await machines() > 1 else { return }
        var lease = try await leases.read() ?? MachineLease(holder: "")
        guard lease.holder.isEmpty || lease.holder == identity && lease.note != Self.trying(change) else { return }
        lease.holder = identity
        lease.note = Self.trying(change)
        _ = try await leases.write(lease)
    }

    /// Whether the machine that was trying a change has been deleted.
    func isOrphaned(_ change: String) async throws -> Bool {
        guard try await machines() > 1, let lease = try await leases.read(), lease.note == Self.trying(change),
            !["", identity].contains(lease.holder)
        else { return false }
        return try await !hasNode(lease.holder)
    }

    /// Whether a change has worked on some machine.
    func hasPassed(_ change: String) async throws -> Bool {
        try await machines() > 1 ? try await leases.read()?.note == Self.passed(change) : false
    }

    /// Ends this machine's turn, or that of a deleted one which had tried the change that works here.
    func giveBack(passing change: String) async throws {
        guard try await machines() > 1, var lease = try await leases.read(), !lease.holder.isEmpty else { return }
        if lease.holder != identity {
            guard lease.note == Self.trying(change), try await !hasNode(lease.holder) else { return }
            lease.note = nil
        } else {
            lease.note = Self.passed(change)
        }
        lease.holder = ""
        _ = try await leases.write(lease)
    }

    private static func trying(_ change: String) -> String { "trying \(change)" }
    private static func passed(_ change: String) -> String { "passed \(change)" }

    private func hasNode(_ machine: String) async throws -> Bool {
        try await api.nodes().contains { $0["metadata"]?["name"]?.string == machine }
    }

    private func held() async throws -> MachineLease? {
        guard try await machines() > 1, let lease = try await leases.read(), lease.holder == identity else {
            return nil
        }
        return lease
    }
}
