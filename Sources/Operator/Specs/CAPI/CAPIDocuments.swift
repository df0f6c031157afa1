// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
package import ClusterState
package import Core

/// The groups and machines of a cluster as objects of Cluster API.
package struct CAPIDocuments {
    private let cluster: Cluster

    private let cloud: (any CloudRules)?

    package init(of cluster: Cluster, among providers: ProviderList) {
        self.cluster = cluster
        cloud = providers.of(cluster)
    }

    /// A MachineDeployment or MachineSet, which ``CAPITranslation`` turns into the same group.
    ///
    /// Sizes are always stated, because Cluster API has other defaults.
    package func document(of group: InstanceGroup, as kind: CAPIKind) -> JSONValue {
        let sizes = group.completed(in: cluster, by: cloud).spec
        var spec = group.document["spec"] ?? [:]
        spec["minSize"] = sizes.minSize.map(JSONValue.int)
        spec["maxSize"] = sizes.maxSize == sizes.minSize ? .none : sizes.maxSize.map(JSONValue.int)
        var document = Self.document(kind.rawValue, metadata: group.document["metadata"] ?? [:])
        document[nested: ["metadata", "labels", ObjectMeta.clusterLabel]] = nil
        document[nested: ["metadata", "labels", CAPIKind.clusterLabel]] = .string(cluster.metadata.name)
        for field in kind.fields {
            guard let value = spec[nested: field.kops] else { continue }
            spec[nested: field.kops] = nil
            document[nested: field.capi] = field.form == .taints ? .array(group.spec.taints.map(Self.taint)) : value
        }
        document[nested: kind.providerSpec] = spec
        for (name, value) in identity(of: group.metadata.name) {
            document[nested: CAPIKind.selector + [name]] = value
            document[nested: CAPIKind.machineLabels + [name]] = value
        }
        guard !group.spec.role.isBastion else { return document }
        for (name, version) in cluster.capiVersions where name == "kubelet" || group.spec.role.role == .controlPlane {
            document[nested: CAPIKind.machine + ["versions", name]] = .string(version.description)
        }
        return document
    }

    /// A Machine, with the template of its group if that is still declared.
    package func document(of machine: CloudInventory.Machine, among groups: [InstanceGroup]) -> JSONValue {
        let set = groups.first { $0.metadata.name == machine.instanceGroup }.map {
            self.document(of: $0, as: .machineSet)
        }
        let labels = set?[nested: CAPIKind.machineLabels] ?? .object(identity(of: machine.instanceGroup))
        var document = Self.document("Machine", metadata: ["name": .string(machine.name), "labels": labels])
        document["spec"] = set?[nested: CAPIKind.machine] ?? [:]
        let addresses = [("InternalIP", machine.address), ("ExternalIP", machine.publicAddress ?? "")]
            .filter { !$1.isEmpty }.map { type, address -> JSONValue in
                ["type": .string(type), "address": .string(address)]
            }
        document["status"] = [
            "addresses": .array(addresses), "phase": .string(machine.state),
            "providerStatus": ["zone": .string(machine.zone)],
        ]
        return document
    }

    private func identity(of group: String) -> [String: JSONValue] {
        [CAPIKind.clusterLabel: .string(cluster.metadata.name), CAPIKind.groupLabel: .string(group)]
    }

    private static func document(_ kind: String, metadata: JSONValue) -> JSONValue {
        ["apiVersion": .string(CAPIKind.apiVersion), "kind": .string(kind), "metadata": metadata]
    }

    private static func taint(_ text: String) -> JSONValue {
        guard let match = text.wholeMatch(of: /([^=:]*)(?:=([^:]*))?(?::(.*))?/) else { return .string(text) }
        let parts: [String: Substring?] = ["key": match.1, "value": match.2, "effect": match.3]
        return .object(parts.compactMapValues { $0.map { JSONValue.string(String($0)) } })
    }
}

extension Cluster {
    /// The declared releases, by their names in a Machine's `versions`.
    var capiVersions: [String: KubernetesVersion] {
        ["controlPlane": spec.kubernetesVersion, "kubelet": emulatedVersion ?? spec.kubernetesVersion]
    }
}
