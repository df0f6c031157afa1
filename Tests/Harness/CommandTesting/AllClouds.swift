// SPDX-License-Identifier: Apache-2.0
import AWSProvider
import Clouds
import ClusterAPI
import ClusterState
import DigitalOceanProvider
import GCEProvider
import LocalProvider
import MetalProvider
import OpenStackProvider
import StateStore
import VSphereProvider

/// The clouds of the CLI, for tests that run no command.
private let allClouds = ProviderList(
    embedded: LocalProvider(),
    others: [
        MetalProvider(), AWSProvider(), GCEProvider(), OpenStackProvider(), DigitalOceanProvider(), VSphereProvider(),
    ]
)

extension LiveWorld {
    /// Creates the world of this process.
    init() { self.init(providers: allClouds) }
}

extension ClusterRepository {
    /// Opens the clusters in a store; their keyrings are in the file, else in the directory; with neither, in the store.
    ///
    /// The ``store`` of another repository keeps its keyrings.
    init(store: any StateStore, keyringFile: String? = nil, keyringDirectory: String? = nil) {
        self.init(store: store, providers: allClouds, keyringFile: keyringFile, keyringDirectory: keyringDirectory)
    }
}

extension Cluster {
    /// The cluster with all defaults filled in; declared values are kept.
    func completed(with groups: [InstanceGroup]) -> Self { completed(with: groups, by: allClouds.of(self)) }
}

extension InstanceGroup {
    /// The group with all defaults filled in; declared values are kept.
    func completed(in cluster: Cluster) -> Self { completed(in: cluster, by: allClouds.of(cluster)) }
}

extension ClusterCheck {
    /// Checks a cluster with the instance groups known so far; `store` is the state store's URL, or `nil`.
    init(cluster: Cluster, groups: [InstanceGroup], store: String?) {
        self.init(cluster: cluster, groups: groups, store: store, clouds: allClouds.rules)
    }
}

extension ResolvedCluster {
    /// Completes and checks a cluster with all its instance groups; `store` is the state store's URL, or `nil`.
    ///
    /// - Throws: `InvalidCluster` with every problem.
    init(_ cluster: Cluster, groups: [InstanceGroup], store: String?) throws(InvalidCluster) {
        try self.init(cluster, groups: groups, store: store, clouds: allClouds.rules)
    }
}
