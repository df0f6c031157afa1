// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
package import ClusterState
import Core
import StateStore

extension DesiredCloud {
    /// A cluster's network and volumes, with the given machines.
    package init(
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
        secondStores = Set(cluster.secondStores(beside: repository.store.url).values).sorted()
        clusterRanges = [cluster.network.podCIDR, cluster.network.serviceCIDR]
        groups = Set(cluster.groups.map(\.metadata.name))
    }
}
