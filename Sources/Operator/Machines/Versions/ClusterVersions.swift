// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
package import Core

/// Everything that an upgrade changes.
package struct ClusterVersions: Sendable, Equatable {
    /// The release of the API server, the controller manager and the scheduler.
    package var kubernetes: KubernetesVersion
    /// The release that they emulate; `nil` unless an upgrade is unfinished.
    package var emulated: KubernetesVersion?
    package var etcd: String
    package var runtime: ContainerRuntime

    /// The release whose API is served and whose formats are stored, and that of kubelet and kube-proxy.
    package var served: KubernetesVersion { emulated ?? kubernetes }
    package var policy: VersionPolicy { .of(minor: kubernetes.minor) }
}

extension ClusterVersions {
    /// The declared versions.
    package init(_ cluster: ResolvedCluster) {
        self.init(
            kubernetes: cluster.kubernetesVersion,
            emulated: cluster.cluster.emulatedVersion,
            etcd: cluster.etcd.version ?? Cluster.standardEtcdVersion,
            runtime: cluster.containerRuntime
        )
    }

    /// The published versions; `nil` if no configuration of the control plane is left.
    package init?(_ published: CurrentConfiguration) {
        let configs = published.nodes.sorted { $0.key < $1.key }.map(\.value)
        guard let config = configs.first(where: { $0.role == .controlPlane })?.ofNewMachines,
            let served = KubernetesVersion(config.kubernetesVersion),
            let etcd = config.controlPlane?.etcdClusters.first
        else { return nil }
        let image = config.images?[Component.apiServer.rawValue] ?? config.assets[Component.apiServer.rawValue]?.image
        let kubernetes = image.flatMap { KubernetesVersion(image: $0) } ?? served
        self.init(
            kubernetes: kubernetes,
            emulated: kubernetes == served ? nil : served,
            etcd: etcd.version,
            runtime: config.containerRuntime
        )
    }
}

extension KubernetesVersion {
    /// Such as `1.20`.
    package var minorText: String { "\(major).\(minor)" }

    /// Parses the tag of an image, such as `k8s.gcr.io/kube-proxy:v1.20.2`.
    package init?(image: String) {
        self.init(reported: String(image.prefix { $0 != "@" }.split(separator: ":").last ?? ""))
    }

    package init?(ofKubelet node: JSONValue) {
        self.init(reported: node["status"]?["nodeInfo"]?["kubeletVersion"]?.string ?? "")
    }
}
