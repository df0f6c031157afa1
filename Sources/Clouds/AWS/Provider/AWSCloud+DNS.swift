// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Clouds
package import ClusterAPI
import Core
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

extension AWSCloud: ZoneFinding {
    package var offersZones: Bool { true }

    package func zone(containing clusterName: String, isPrivate: Bool) async throws -> String? {
        let client = try await client(clusterName)
        let labels = clusterName.split(separator: ".")
        for name in labels.indices.dropLast().map({ labels[$0...].joined(separator: ".") }) {
            let zones: AWSAnswer
            do {
                zones = try await client.route53("ListHostedZonesByName", "hostedzonesbyname", query: ["dnsname": name])
            } catch let failure as Failure where failure.code == "aws-denied" {
                // A cluster works without a name, so an operator who may not list zones gets none.
                return nil
            }
            let own = zones.list("HostedZones").filter {
                $0["Name"] == "\(name)." && ($0["Config", "PrivateZone"] == "true") == isPrivate
            }
            if !own.isEmpty { return name }
        }
        return nil
    }
}
