// SPDX-License-Identifier: Apache-2.0
import EtcdManager

/// Hands the API servers' address to another machine before etcd stops, because this machine's API server needs its
/// member.
struct AddressReleasingEtcd: EtcdSupervisor {
    let etcd: any EtcdSupervisor
    let recess: AddressSuspension
    /// `nil` if there is no other control plane to wait for.
    let turn: MemberTurn?
    /// Whether the member serves; one that does not restarts without a turn.
    var serves: @Sendable () async throws -> Bool = { true }

    func process() async throws -> MemberObservation.Process { try await etcd.process() }
    func checkStart() async throws { try await etcd.checkStart() }
    func checkInstalled() async throws { try await etcd.checkInstalled() }

    func ensureRunning(_ start: EtcdStart) async throws {
        guard case .running(isCurrent: false) = try await etcd.process() else {
            return try await etcd.ensureRunning(start)
        }
        try await recess.during { try await etcd.ensureRunning(start) }
    }

    func admitRestart() async throws {
        if let turn, try await serves() { try await turn.takeForRestart() }
    }

    func stop() async throws {
        // Whatever keeps its state from being read must not keep it running.
        let isStopped: Bool
        do { isStopped = try await etcd.process() == .stopped } catch { isStopped = false }
        if isStopped { return try await etcd.stop() }
        try await recess.during { try await etcd.stop() }
    }
}
