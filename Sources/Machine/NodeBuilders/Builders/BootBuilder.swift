// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeTasks
import SystemPackage

/// What a boot removes before the runtime and kubelet start.
///
/// A unit of our own could not tell a boot from its first start on a machine whose pods run.
///
/// - Source: tmpfiles.d(5); only `systemd-tmpfiles --boot` obeys `r!`, and it runs before `sysinit.target`.
struct BootBuilder: NodeBuilder {
    static let path: FilePath = "/etc/tmpfiles.d/kopslite.conf"

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let text = (context.isControlPlane ? Self.staticPods : "") + Self.leases
        return [Declare.directory(Self.path.removingLastComponent(), mode: 0o755), Declare.file(Self.path, text: text)]
    }

    private static let staticPods =
        "# Removed at boot; protokube hands them back to kubelet once their dependencies serve.\n"
        + ["kube-apiserver", "kube-controller-manager", "kube-scheduler"].map {
            "r! \(NodePaths.manifests)/\($0).json\n"
        }.joined()

    /// The pattern spares `last_reserved_ip.0`, so that new pods do not get the addresses that others still remember.
    private static let leases =
        "# No pod outlives a boot, and a lease whose sandbox the runtime has forgotten is never released.\n"
        + "r! \(CNIConfiguration.leases)/[0-9]*\n"
}
