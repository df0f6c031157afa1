// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
package import StateStore

/// The groups that had control planes in earlier generations, whose objects stay in the store with all their files.
package struct FormerControlPlanes {
    private let cluster: ResolvedCluster
    private let store: any StateStore

    package init(of cluster: ResolvedCluster, in store: any StateStore) {
        self.cluster = cluster
        self.store = store
    }

    /// Their names, sorted; none unless a policy decides what workers read.
    ///
    /// - Throws: ``CommandFailure`` if a group of workers is to get such a name, and with it those objects; `StoreError`.
    package func groups(over inForce: CurrentConfiguration?) async throws -> [String] {
        guard !cluster.launching.sharesThisHost, let inForce else { return [] }
        let published = PublishedNodeConfigs(store: store, layout: ClusterLayout(clusterName: cluster.name))
        let earlier = try await published.newest(besides: Set(inForce.nodes.keys))
        let all = inForce.nodes.merging(earlier) { current, _ in current }.filter { $0.value.role == .controlPlane }
        let declared = cluster.groups.filter { all[$0.metadata.name] != nil }
        if let reused = declared.first(where: { $0.spec.role.role == .node })?.metadata.name {
            throw CommandFailure(
                "instance group \(reused) has had control planes, whose files its workers could read in earlier generations",
                remedy: "give the workers' group another name"
            )
        }
        return Set(all.keys).subtracting(declared.map(\.metadata.name)).sorted()
    }
}
