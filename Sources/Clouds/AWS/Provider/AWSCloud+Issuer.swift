// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI

extension AWSCloud: TokenKeyPublishing {
    package func publishedKeys(of cluster: Cluster) async throws -> (place: String, ids: Set<String>)? {
        guard let location = cluster.discoveryLocation else { return nil }
        let account = AWSAccount(client: try await client(cluster.metadata.name), cluster: cluster.metadata.name)
        return (location.url, try await DiscoveryStore.at(location, in: account).keyIDs)
    }
}
