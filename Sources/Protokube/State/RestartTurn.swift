// SPDX-License-Identifier: Apache-2.0
import Core

/// Restarts a part of the control plane on one machine after another, each once the previous one is ready again.
///
/// A machine keeps the turn until it gives it back, however long that takes: a change that breaks one machine must not
/// reach the others.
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
    /// - Parameter isPatient: Whether to wait for another API server to appear, as when a cluster grows.
    /// - Throws: ``Failure`` `api-server-turn` or `controllers-turn` (waiting), which names the machine that has the
    ///   turn, or `api-server-alone` (waiting).
    func take(isPatient: Bool = false) async throws {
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
        guard holder != identity else { return }
        if !holder.isEmpty, try await api.nodes().contains(where: { $0["metadata"]?["name"]?.string == holder }) {
            throw Failure(
                .waiting,
                code: "\(subject.rawValue)-turn",
                subject == .apiServer
                    ? "the API server of \(identity) restarts once that of \(holder) is ready again"
                    : "the controller manager and the scheduler of \(identity) restart once those of \(holder) are ready",
                hint: "see what delays \(holder): journalctl -u kubelet on that machine"
            )
        }
        _ = try await leases.write(
            MachineLease(holder: identity, transitions: (lease?.transitions ?? -1) + 1, version: lease?.version)
        )
    }

    func giveBack() async throws {
        guard var lease = try await held() else { return }
        lease.holder = ""
        _ = try await leases.write(lease)
    }

    private func held() async throws -> MachineLease? {
        guard try await machines() > 1, let lease = try await leases.read(), lease.holder == identity else {
            return nil
        }
        return lease
    }
}
