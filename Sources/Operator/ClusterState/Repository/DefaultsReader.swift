// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import StateStore

/// Finds what a cluster has where its spec is silent.
package struct DefaultsReader {
    private let cluster: ResolvedCluster
    private let inForce: CurrentConfiguration?

    package init(of cluster: ResolvedCluster, over inForce: CurrentConfiguration?) {
        self.cluster = cluster
        self.inForce = inForce
    }

    /// Those of the current generation, or else of what the store has left of earlier ones.
    ///
    /// - Throws: `StoreError`, so that a generation that cannot be read is not taken for a new cluster's.
    package func defaults(in current: Generation?) async throws -> PublishedDefaults {
        let published = try await current?.controlPlane() ?? inForce?.nodes.values.compactMap(\.controlPlane).first
        if let published { return PublishedDefaults(in: published) }
        let isAdopted = cluster.takeover != nil || cluster.heritage != nil
        return isAdopted ? PublishedDefaults() : .ofNewCluster(in: cluster.facts)
    }
}
