// SPDX-License-Identifier: Apache-2.0
import NodeProtocols
import SystemPackage

/// The programs that read a node's files, and whether they notice changes.
///
/// A program that reads a file only once, when it starts, has to be restarted when the file changes; builders take the
/// restarts from this table (``StartupFiles``). A test fails for any file that is missing here.
///
/// - Source: Kubernetes 1.20 to 1.36, which all behave the same. Files read by `dynamiccertificates` and
///   `cert_rotation.go` are reread. `--root-ca-file`, `--etcd-cafile`, service account keys and the authorities of a
///   kubeconfig are not; client-go rereads the latter from 1.36 on, after five minutes. kubelet reads its certificate,
///   configuration and kubeconfigs when it starts.
struct FileReaders: Sendable, Equatable {
    enum Program: Sendable, Equatable, CaseIterable {
        case kubelet
        case runtime
        case protokube
        /// Started by protokube, which also restarts the members one by one when their trusted authorities change.
        case etcd
        case apiServer
        case controllerManager
        case scheduler
        case gossip
        case clock
        /// Programs that start for each use, such as kubectl, or read the file at each use, such as a resolver.
        case onDemand
    }

    /// The programs that read the file only when they start.
    var once: [Program] = []
    /// The programs that reread the file when it changes.
    var again: [Program] = []

    private static let table: [FilePath: FileReaders] = {
        let (server, manager, scheduler) = (NodePaths.apiServer, NodePaths.controllerManager, NodePaths.scheduler)
        var table: [FilePath: FileReaders] = [
            "/etc/containerd/config.toml": FileReaders(once: [.runtime]),
            "/etc/docker/daemon.json": FileReaders(once: [.runtime]),
            RuntimeBuilder.limits(of: "containerd.service"): FileReaders(once: [.runtime]),
            RuntimeBuilder.limits(of: "docker.service"): FileReaders(once: [.runtime]),
            TrustBuilder.path: FileReaders(again: [.onDemand]),
            "/etc/hosts": FileReaders(again: [.onDemand]),
            NetworkdBuilder.path: FileReaders(again: [.onDemand]),
            RuntimeRelease.dropIn: FileReaders(once: [.runtime]),
            RuntimeRelease.unit: FileReaders(once: [.runtime]),
            NodePaths.binaries.appending("ctr"): FileReaders(again: [.onDemand]),
            NodePaths.binaries.appending("runc"): FileReaders(again: [.runtime]),
            TokenWebhookBuilder.configuration: FileReaders(once: [.apiServer]),
            NodePaths.gossipConfiguration: FileReaders(once: [.gossip]),
            NodePaths.rootLogin: FileReaders(again: [.onDemand]),
            "/root/.kube/config": FileReaders(again: [.onDemand]),
            NodePaths.adminKubeconfig: FileReaders(again: [.onDemand]),
            NodePaths.authority: FileReaders(once: [.kubelet], again: [.protokube, .onDemand]),
            Kubeadm.program: FileReaders(again: [.onDemand]),
            NodePaths.binaries.appending("kubectl"): FileReaders(again: [.onDemand]),
            NodePaths.binaries.appending("kubelet"): FileReaders(once: [.kubelet]),
            NodePaths.binaries.appending("protokube"): FileReaders(once: [.protokube]),
            NodePaths.kubeadmKubeletConfiguration: FileReaders(once: [.kubelet]),
            NodePaths.kubeadmKubeletFlags: FileReaders(once: [.kubelet]),
            NodePaths.kubeletConfiguration: FileReaders(once: [.kubelet]),
            NodePaths.kubeletConfigurationBesideLogin: FileReaders(once: [.kubelet]),
            NodePaths.kubeletUnit: FileReaders(once: [.kubelet]),
            NodePaths.kubeletKubeconfig: FileReaders(once: [.kubelet]),
            NodePaths.kubeletBootstrapKubeconfig: FileReaders(once: [.kubelet]),
            server.appending("client-ca.crt"): FileReaders(again: [.apiServer]),
            server.appending("front-proxy-ca.crt"): FileReaders(again: [.apiServer]),
            server.appending("etcd-ca.crt"): FileReaders(once: [.apiServer]),
            server.appending("service-account.key"): FileReaders(once: [.apiServer]),
            server.appending("service-account.pub"): FileReaders(once: [.apiServer]),
            manager.appending("front-proxy-ca.crt"): FileReaders(again: [.controllerManager]),
            manager.appending("kubeconfig"): FileReaders(once: [.controllerManager]),
            manager.appending("root-ca.crt"): FileReaders(once: [.controllerManager]),
            manager.appending("service-account.key"): FileReaders(once: [.controllerManager]),
            manager.appending("signing-ca.crt"): FileReaders(again: [.controllerManager]),
            manager.appending("signing-ca.key"): FileReaders(again: [.controllerManager]),
            scheduler.appending("ca.crt"): FileReaders(once: [.scheduler]),
            scheduler.appending("kubeconfig"): FileReaders(once: [.scheduler]),
        ]
        for name in ["admission.json", "audit-policy.json", "authentication.json", "encryption.yaml", "kubelet-ca.crt"]
        {
            table[server.appending(name)] = FileReaders(once: [.apiServer])
        }
        let certificates: [(FilePath, [String], FileReaders)] = [
            (
                server, ["server", "kubelet-client", "etcd-client", "front-proxy-client"],
                FileReaders(again: [.apiServer])
            ),
            (manager, ["client"], FileReaders(again: [.controllerManager])),
            (scheduler, ["client"], FileReaders(again: [.scheduler])),
            (NodePaths.adminPKI, ["admin", "root"], FileReaders(again: [.protokube, .onDemand])),
            // kubelet renews this certificate by itself, so a new one from nodeup only matters when kubelet restarts.
            (NodePaths.kubeletPKI, ["client"], FileReaders(once: [.kubelet])),
        ]
        for (directory, names, readers) in certificates {
            for pair in names.map({ CertificatePaths(in: directory, $0) }) {
                table[pair.certificate] = readers
                table[pair.key] = readers
            }
        }
        return table
    }()

    private static let directories: [(FilePath, FileReaders)] = [
        (NodePaths.manifests, FileReaders(again: [.kubelet])),
        (NodePaths.deferredManifests, FileReaders(again: [.protokube])),
        (NodePaths.cniBinaries, FileReaders(again: [.kubelet, .runtime])),
        (NodePaths.registryHosts, FileReaders(again: [.runtime])),
        (NodePaths.etcd, FileReaders(again: [.protokube])),
        (NodePaths.kubeadm, FileReaders(again: [.onDemand])),
        (PodResolver.path, FileReaders(again: [.kubelet])),
        // Read at boot; nodeup applies their settings immediately.
        ("/etc/modules-load.d", FileReaders(again: [.onDemand])),
        ("/etc/sysctl.d", FileReaders(again: [.onDemand])),
        ("/etc/tmpfiles.d", FileReaders(again: [.onDemand])),
        (NodePaths.credentialProviders.appending("bin"), FileReaders(again: [.kubelet])),
        (NodePaths.credentialProviders, FileReaders(once: [.kubelet])),
        (NodePaths.containerdRelease, FileReaders(once: [.runtime])),
        (ShutdownBuilder.path, FileReaders(once: [.kubelet])),
        (UpdatesBuilder.apt, FileReaders(again: [.onDemand])),
        (UpdatesBuilder.needrestart, FileReaders(again: [.onDemand])),
        (TimeBuilder.chrony, FileReaders(once: [.clock])), (TimeBuilder.timesyncd, FileReaders(once: [.clock])),
        // The operators' own programs read these.
        (NodePaths.secrets, FileReaders()),
    ]

    /// The readers of a file; `nil` if the table lacks it.
    static func of(_ path: FilePath) -> FileReaders? {
        if let readers = table[path] { return readers }
        if let (_, readers) = directories.first(where: { path.isWithin($0.0) }) { return readers }
        let directory = path.removingLastComponent()
        guard directory.removingLastComponent() == NodePaths.pki,
            directory.lastComponent?.string.hasPrefix("etcd-") == true
        else { return nil }
        // protokube gives etcd copies of its certificates, which etcd rereads at each handshake.
        let isAuthority = path.lastComponent?.string.hasSuffix("ca.crt") == true
        return isAuthority ? FileReaders(once: [.etcd], again: [.protokube]) : FileReaders(again: [.etcd, .protokube])
    }
}
