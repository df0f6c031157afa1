// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Clouds
package import ClusterAPI
package import Platform

extension AWSCloud: DNSHosting {
    package func dnsZone(of cluster: Cluster) async throws -> any DNSZone {
        let (spec, client) = (cluster.spec, try await client(cluster.metadata.name))
        let (id, name) = try await SharedResources.zone(
            spec.dnsZone ?? "",
            isPrivate: spec.topology?.dns?.type == .private,
            client
        )
        return Route53Zone(id: id, name: name, client: client)
    }

    package func dnsZone(id: String, name: String, of clusterName: String) async throws -> any DNSZone {
        Route53Zone(id: id, name: name, client: try await client(clusterName))
    }
}
