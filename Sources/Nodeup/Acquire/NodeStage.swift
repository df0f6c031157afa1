// SPDX-License-Identifier: Apache-2.0
import NodeBuilders
import NodeOS
import SystemPackage

/// How far a machine has come as a node, which decides what may change on it.
enum NodeStage: Sendable {
    /// No run has converged and its kubelet has not registered, so there is nothing to disrupt.
    case new
    /// It was a node before this boot, and its pods have not started yet.
    case booted
    /// The same after an ordered reboot, which must not get ahead of a rolling update.
    case rebooted
    /// Its pods are running.
    case serving

    /// Holds the boot ID of the last run that has left it a node.
    private static let path: FilePath = "/var/lib/kopslite/converged"
    private static let pods: FilePath = "/var/lib/kubelet/pods"
    private static let servingCertificate = NodePaths.kubeletCertificates.appending("kubelet-server-current.pem")

    init(on node: any NodeReader) async throws {
        guard let boot = try await node.readIfPresent(Self.path) else {
            self = .new
            guard try await Self.hasRegistered(on: node) else { return }
            self = try await node.unit(named: NodeRequirements.kubelet).active == "inactive" ? .booted : .serving
            return
        }
        self = try await boot == [UInt8](node.bootID().utf8) ? .serving : .booted
        if self == .booted, try await node.status(of: PendingReboot.ordered) != nil { self = .rebooted }
    }

    /// Whether kubelet has got a pod or its serving certificate from the API.
    ///
    /// Both outlast a reboot and need no API to be seen. A Node of this name could also be that of a former machine.
    private static func hasRegistered(on node: any NodeReader) async throws -> Bool {
        guard try await node.status(of: NodeInputs.path) != nil else { return false }
        if try await node.status(of: servingCertificate) != nil { return true }
        // The UID of a static pod is a digest, without hyphens.
        return try await node.list(pods).contains { $0.text?.contains("-") == true }
    }

    /// Whether the machine has been a node, and a run has begun since it booted.
    ///
    /// A sandboxed service has to ask this way, since in a container it sees the boot ID of the host.
    static func hasStarted(on node: any NodeReader) async throws -> Bool {
        guard try await node.status(of: path) != nil else { return false }
        return try await node.status(of: RunLock.path(below: "/")) != nil
    }

    /// Records that a run has left the machine a node; writes only once per boot.
    static func noteConverged(on node: any NodeWriter) async throws {
        guard try await node.readIfPresent(path) != [UInt8](node.bootID().utf8) else { return }
        if try await NodeStage(on: node) == .rebooted { try await PendingReboot.noteConverged(on: node) }
        try await node.write(
            [UInt8](node.bootID().utf8),
            to: path,
            attributes: FileAttributes(mode: 0o600, uid: 0, gid: 0)
        )
    }
}
