// SPDX-License-Identifier: Apache-2.0
package import Core

/// The releases that a new cluster declares from some minor of Kubernetes on, as far as its file repository has them.
///
/// They are written into the spec instead of being defaults, so that no running cluster changes with the CLI.
package enum CurrentRelease: CaseIterable, Sendable {
    case containerd, runc, cniPlugins, etcd

    /// The minor of Kubernetes from which a new cluster declares all of them.
    package static let firstMinor = 36

    /// Whether a new cluster of that release declares it.
    package func isDeclared(for kubernetes: KubernetesVersion) -> Bool {
        kubernetes.minor >= (self == .etcd ? VersionPolicy.currentEtcd.since : Self.firstMinor)
    }

    /// The last patch release of each minor, beginning with the one for new clusters; `make check-pins` reads this table.
    ///
    /// etcd 3.4 is left out, since its official archives cannot restore a backup.
    private var releases: [String] {
        switch self {
        case .containerd: ["2.3.9", "2.4.4", "2.2.10", "2.1.9", "2.0.15", "1.7.36", "1.6.39"]
        case .runc: ["1.4.5", "1.6.1", "1.5.4", "1.3.7", "1.2.9", "1.1.15"]
        case .cniPlugins: ["1.9.1", "1.10.0", "1.8.0", "1.7.1", "1.6.2", "1.5.1", "1.4.1", "1.1.1"]
        case .etcd: ["3.6.18", "3.5.37", "3.7.5"]
        }
    }

    package var version: String { releases[0] }

    /// What a new cluster tries in turn, since a file repository may have been filled for an earlier release of kopslite.
    package var candidates: [String] {
        switch self {
        case .containerd: [version, "2.3.8", "2.3.7", "2.3.4"]
        case .etcd: [version, "3.5.37", "3.5.35", "3.5.34"]
        case .runc: [version, "1.4.4", "1.4.3"]
        case .cniPlugins: [version]
        }
    }

    /// The program's name in messages.
    package var title: String { self == .cniPlugins ? "CNI plugins" : "\(self)" }

    /// The last release of the same minor; `nil` unless it is later.
    package func patch(after release: String) -> String? {
        guard let old = KubernetesVersion(release) else { return nil }
        let known: [KubernetesVersion] = releases.compactMap { KubernetesVersion($0) }
        return known.first { $0.major == old.major && $0.minor == old.minor && $0 > old }?.description
    }

    /// Names the release in a cluster that leaves the choice open.
    package func declare(in cluster: inout Cluster, version chosen: String? = nil) {
        let version = chosen ?? self.version
        guard isDeclared(for: cluster.spec.kubernetesVersion) else { return }
        switch self {
        case .containerd, .runc:
            var runtime = cluster.spec.containerd ?? ContainerdSpec()
            guard runtime.skipInstall != true, runtime.configOverride == nil else { return }
            let field: WritableKeyPath<ContainerdSpec, ProgramRelease?> = self == .runc ? \.runc : \.release
            runtime[keyPath: field] = runtime[keyPath: field] ?? ProgramRelease(version: version)
            cluster.spec.containerd = runtime
        case .cniPlugins:
            cluster.metadata.annotations[Cluster.cniPluginsAnnotation] = cluster.cniPlugins ?? version
        case .etcd:
            guard cluster.spec.etcdClusters.allSatisfy({ $0.version == nil }) else { return }
            for index in cluster.spec.etcdClusters.indices { cluster.spec.etcdClusters[index].version = version }
        }
    }
}

extension Cluster {
    package static let cniPluginsAnnotation = "kopslite.io/cni-plugins"

    /// The release that the annotation names, without a `v`.
    package var cniPlugins: String? {
        metadata.annotations[Self.cniPluginsAnnotation].map { String($0.trimmingPrefix("v")) }
    }
}
