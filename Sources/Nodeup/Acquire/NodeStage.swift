// SPDX-License-Identifier: Apache-2.0
import NodeOS
import SystemPackage

/// How far a machine has come as a node, which decides what may change on it.
enum NodeStage: Sendable {
    /// No run has converged yet, so there is nothing to disrupt.
    case new
    /// It was a node before this boot, and its pods have not started yet.
    case booted
    /// The same after an ordered reboot, which must not get ahead of a rolling update.
    case rebooted
    /// Its pods are running.
    case serving

    /// Holds the boot ID of the last run that converged.
    private static let path: FilePath = "/var/lib/kopslite/converged"

    init(on node: any NodeReader) async throws {
        guard let boot = try await node.readIfPresent(Self.path) else {
            self = .new
            return
        }
        self = try await boot == [UInt8](node.bootID().utf8) ? .serving : .booted
        if self == .booted, try await node.status(of: PendingReboot.ordered) != nil { self = .rebooted }
    }

    /// Whether the machine has been a node, and a run has begun since it booted.
    ///
    /// A sandboxed service has to ask this way, since in a container it sees the boot ID of the host.
    static func hasStarted(on node: any NodeReader) async throws -> Bool {
        guard try await node.status(of: path) != nil else { return false }
        return try await node.status(of: RunLock.path(below: "/")) != nil
    }

    /// Records that a run has converged; writes only once per boot.
    static func noteConverged(on node: any NodeWriter) async throws {
        let stage = try await NodeStage(on: node)
        guard stage != .serving else { return }
        if stage == .rebooted { try await PendingReboot.noteConverged(on: node) }
        try await node.write(
            [UInt8](node.bootID().utf8),
            to: path,
            attributes: FileAttributes(mode: 0o600, uid: 0, gid: 0)
        )
    }
}
