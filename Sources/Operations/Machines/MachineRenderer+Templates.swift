// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore

extension MachineRenderer {
    /// The fields of a group that running machines follow, that concern only the group, or that the cloud resolves.
    ///
    /// Any other field needs new machines, so that none is overlooked.
    private static let harmless: Set<String> = [
        "containerd", "fileAssets", "kubelet", "nodeLabels", "packages", "sysctlParameters", "taints",
        "capacityRebalance", "cloudLabels", "compressUserData", "externalLoadBalancers",
        "instanceProtection", "manager", "maxInstanceLifetime", "maxSize", "minSize", "role", "rollingUpdate",
        "suspendProcesses", "warmPool",
        "image", "subnets", "zones",
    ]

    /// Digests of what autoscaled machines cannot change once they are launched, by group and by a name for people.
    func templates() throws -> [String: [String: String]] {
        try cluster.groups.reduce(into: [:]) { $0[$1.metadata.name] = try template(of: $1) }
    }

    func template(of group: InstanceGroup) throws -> [String: String] {
        let spec = cluster.cluster.spec
        var parts: [String: [String: JSONValue]] = [
            "additionalUserData": [:], "disk": [:], "machine type": [:],
            "setting": ["isPrivate": .bool(spec.subnets(of: group).contains { $0.type == .private })],
            "SSH key": ["key": .string(spec.cloudSettings.text("sshKeyName") ?? cluster.sshCredential?.line ?? "")],
            "nodeup": ["sha256": .string(nodeup?.sha256 ?? "")],
            "reader key": ["id": .string(try keyring?.key(of: SecretReader(group.spec.role.role)).id ?? "")],
        ]
        for (field, value) in cluster.rules.launchSettings(of: spec) { parts["setting"]?[field] = value }
        if spec.hasIPv6(group) { parts["setting"]?["hasIPv6"] = .bool(true) }
        for (field, value) in group.document["spec"]?.object ?? [:] where !Self.harmless.contains(field) {
            parts[Self.part(with: field)]?[field] = value
        }
        return try parts.mapValues { String(try JSONValue.object($0).encoded(pretty: false).sha256.prefix(8)) }
    }

    private static func part(with field: String) -> String {
        switch field {
        case "additionalUserData": field
        case "machineType", "mixedInstancesPolicy": "machine type"
        default: field.lowercased().contains("volume") ? "disk" : "setting"
        }
    }
}
