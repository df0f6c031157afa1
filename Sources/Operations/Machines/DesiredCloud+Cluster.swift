// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import StateStore

extension DesiredCloud {
    /// A cluster's network and volumes, with the given machines.
    init(
        _ cluster: ResolvedCluster,
        machines: [DesiredMachine],
        in repository: ClusterRepository,
        _ world: any World
    ) throws {
        self.init(
            clusterName: cluster.name,
            networkCIDR: cluster.networkCIDR.description,
            store: repository.store.url,
            fileRepository: AssetInventory(cluster: cluster, world: world).repository().base,
            machines: machines,
            volumes: DesiredVolumes(cluster: cluster).all
        )
        groups = Set(cluster.groups.map(\.metadata.name))
    }

    /// Adds nodeup if it is in the store, which the user-data of local machines cannot read.
    func withNodeup(of lock: AssetLock, in store: any StateStore) async throws -> Self {
        let asset = lock.assets.first { $0.name == AssetInventory.agent }?.asset
        guard let asset, asset.isInStore, !machines.isEmpty, tickets == nil else { return self }
        var cloud = self
        cloud.nodeup = try await StoredAgents(store: store, layout: ClusterLayout(clusterName: clusterName)).read(asset)
        return cloud
    }
}
