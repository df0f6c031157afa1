// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import HTTP

/// The fields of a group and its cluster that a cloud's machine cannot change once it is launched.
struct LaunchSettings {
    /// The fields of a group whose change needs no new machines; any other does, so that none is overlooked.
    private static let changedInPlace: Set<String> = [
        // Running machines follow these.
        "containerd", "fileAssets", "hooks", "kubelet", "nodeLabels", "packages", "sysctlParameters", "taints", "tasks",
        "updatePolicy", "volumeMounts",
        // These concern only the group.
        "autoscale", "autoscalePriority", "capacityRebalance", "cloudLabels", "compressUserData",
        "externalLoadBalancers", "instanceProtection", "manager", "maxInstanceLifetime", "maxSize", "minSize", "repair",
        "role", "rollingUpdate", "suspendProcesses", "warmPool",
        // The cloud resolves these.
        "image", "subnets", "zones",
    ]

    var parts: [LaunchDigest.Part: [String: JSONValue]]

    init(of group: InstanceGroup, in cluster: ResolvedCluster) {
        let spec = cluster.cluster.spec
        parts = [
            .additionalUserData: [:], .disk: [:], .machineType: [:],
            .setting: ["isPrivate": .bool(spec.subnets(of: group).contains { $0.type == .private })],
        ]
        for (field, value) in cluster.rules.launchSettings(of: spec) { parts[.setting]?[field] = value }
        if spec.hasIPv6(group) { parts[.setting]?["hasIPv6"] = .bool(true) }
        for (field, value) in group.document["spec"]?.object ?? [:] {
            if let part = Self.part(ofGroupField: field) { parts[part]?[field] = value }
        }
    }

    /// The part that a field of an instance group belongs to; `nil` if a change of the field needs no new machines.
    static func part(ofGroupField field: String) -> LaunchDigest.Part? {
        switch field {
        case _ where changedInPlace.contains(field): nil
        case "additionalUserData": .additionalUserData
        case "machineType", "mixedInstancesPolicy": .machineType
        case _ where field.hasPrefix("rootVolume") || field == "volumes": .disk
        default: .setting
        }
    }
}

extension LaunchDigest {
    init(hashing parts: [Part: [String: JSONValue]]) throws {
        self.init()
        for (part, fields) in parts {
            self[part] = String(try JSONValue.object(fields).encoded(pretty: false).sha256.prefix(8))
        }
    }
}
