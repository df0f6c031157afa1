// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI
package import Core
import GCEMachine

/// What add-ons have to know of GCE.
extension GCEProvider {
    package func addonParameters(of cluster: Cluster, account: String) -> [String: JSONValue] {
        let names = GCENames(cluster.metadata.name)
        let (existing, subnet) = (cluster.spec.networkID.flatMap(ExistingNetwork.parts), cluster.spec.subnets.first)
        var parameters: [String: JSONValue] = [
            "cluster": .string(names.plain), "network": .string(existing?.name ?? names.plain),
            "networkProject": existing?.project.map(JSONValue.string) ?? .null,
            "subnetwork": .string(subnet?.id ?? names.suffixed(subnet?.name ?? "")),
            "nodeTag": .string(names.tag(InstanceRole.node.rawValue)),
        ]
        let tag = JSONValue.string(names.tag(InstanceRole.controlPlane.rawValue))
        parameters["controlPlaneTag"] = cluster.spec.schedulesOnControlPlanes ? tag : JSONValue.null
        if let zone = cluster.spec.dnsZone { parameters[zone.contains(".") ? "zoneName" : "zoneID"] = .string(zone) }
        return parameters
    }

    /// The workers that cannot attach the disks of the default StorageClass.
    func claimWarnings(in check: ClusterCheck) -> [SpecProblem] {
        let config = check.full.cloudSettings.part("cloudConfig")
        let driver = config?.part("gcpPDCSIDriver")
        guard driver?.flag("enabled") != false, config?.flag("manageStorageClasses") != false else { return [] }
        let name = driver?.text("defaultStorageClassName") ?? "balanced-csi"
        let type = name == "balanced-storage" ? "hyperdisk-balanced" : "pd-\(name.prefix { $0 != "-" })"
        return check.groups.compactMap { group in
            let spec = group.completed(in: check.cluster, by: self).spec
            let possible = MachineSeries(of: spec.machineType).diskTypes
            guard spec.role.role == .node, !possible.contains(type) else { return nil }
            return SpecProblem(
                SpecPath("spec", "cloudConfig", "gcpPDCSIDriver", "defaultStorageClassName"),
                "\(name) makes disks of \(type), which the \(spec.machineType ?? "") machines of \(group.metadata.name) cannot attach",
                remedy:
                    "set it to \(possible.contains("pd-balanced") ? "balanced-csi" : "balanced-storage"), or name that class in their claims"
            )
        }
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
