// SPDX-License-Identifier: Apache-2.0
import AWSProvider
import Clouds
public import ClusterAPI
public import ClusterState
import DigitalOceanProvider
import GCEProvider
import LocalProvider
import MetalProvider
import OpenStackProvider
public import StateStore
import VSphereProvider

/// The clouds that the library's users get.
let libraryClouds = ProviderList(
    embedded: LocalProvider(),
    others: [
        MetalProvider(), AWSProvider(), GCEProvider(), OpenStackProvider(), DigitalOceanProvider(), VSphereProvider(),
    ]
)

extension LiveWorld {
    /// Creates the world of this process.
    public init() { self.init(providers: libraryClouds) }
}

extension ClusterRepository {
    /// Opens the clusters in a store; their keyrings are in the file, else in the directory; with neither, in the store.
    ///
    /// The ``store`` of another repository keeps its keyrings.
    public init(store: any StateStore, keyringFile: String? = nil, keyringDirectory: String? = nil) {
        self.init(store: store, providers: libraryClouds, keyringFile: keyringFile, keyringDirectory: keyringDirectory)
    }
}

extension Cluster {
    /// The cluster with all defaults filled in; declared values are kept.
    public func completed(with groups: [InstanceGroup]) -> Self { completed(with: groups, by: libraryClouds.of(self)) }
}

extension InstanceGroup {
    /// The group with all defaults filled in; declared values are kept.
    public func completed(in cluster: Cluster) -> Self { completed(in: cluster, by: libraryClouds.of(cluster)) }
}

extension ClusterCheck {
    /// Checks a cluster with the instance groups known so far; `store` is the state store's URL, or `nil`.
    public init(cluster: Cluster, groups: [InstanceGroup], store: String?) {
        self.init(cluster: cluster, groups: groups, store: store, clouds: libraryClouds.rules)
    }
}

extension ResolvedCluster {
    /// Completes and checks a cluster with all its instance groups; `store` is the state store's URL, or `nil`.
    ///
    /// - Throws: `InvalidCluster` with every problem.
    public init(_ cluster: Cluster, groups: [InstanceGroup], store: String?) throws(InvalidCluster) {
        try self.init(cluster, groups: groups, store: store, clouds: libraryClouds.rules)
    }
}
