// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI
package import Core
import GCEMachine

/// What add-ons have to know of GCE.
extension GCEProvider {
    package func addonParameters(of cluster: Cluster, account: String) -> [String: JSONValue] {
        let names = GCENames(cluster.metadata.name)
        var parameters: [String: JSONValue] = [
            "network": .string(names.plain),
            "subnetwork": .string(names.suffixed(cluster.spec.subnets.first?.name ?? "")),
            "nodeTag": .string(names.tag(InstanceRole.node.rawValue)),
        ]
        if let zone = cluster.spec.dnsZone { parameters[zone.contains(".") ? "zoneName" : "zoneID"] = .string(zone) }
        return parameters
    }

    /// Each zone has a managed group, and an equal share of the limits.
    package func scalingGroups(of group: InstanceGroup, in cluster: Cluster) -> [ScalingGroup] {
        let zones = group.spec.zones
        let project = cluster.spec.cloudSettings.text("project") ?? ""
        return zones.enumerated().map { number, zone in
            func share(_ total: Int?) -> Int { ((total ?? 0) + zones.count - 1 - number) / zones.count }
            let name = GCENames(cluster.metadata.name).manager(of: group.metadata.name, in: zone)
            return ScalingGroup(
                name: "https://www.googleapis.com/compute/v1/projects/\(project)/zones/\(zone)/instanceGroups/\(name)",
                sizes: share(group.spec.minSize)...max(share(group.spec.minSize), share(group.spec.maxSize))
            )
        }
    }
}
