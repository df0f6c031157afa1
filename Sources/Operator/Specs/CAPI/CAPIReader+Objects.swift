// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

extension CAPIReader {
    /// The document of kops that says the same.
    mutating func translate(_ kind: CAPIKind) -> JSONValue {
        var metadata: JSONValue = [:]
        for name in ["annotations", "creationTimestamp", "generation", "labels", "name", "resourceVersion"] {
            metadata[name] = value(["metadata", name])
        }
        allow(["metadata", "namespace"], only: "default")
        allow(["status"], only: [:])
        var spec = spec(of: kind)
        if kind != .cluster {
            metadata["labels"] = groupLabels()
            complete(group: &spec, of: kind)
        }
        return [
            "apiVersion": .string(APIObject.versions[0]), "kind": kind == .cluster ? "Cluster" : "InstanceGroup",
            "metadata": metadata, "spec": spec,
        ]
    }

    private mutating func spec(of kind: CAPIKind) -> JSONValue {
        var spec = JSONValue.object(map(kind.providerSpec) ?? [:])
        for field in kind.fields {
            guard let value = value(of: field) else { continue }
            if spec[nested: field.kops] != nil {
                let other = field.capi.joined(separator: ".")
                refuse(kind.providerSpec + field.kops, "is also set by \(other)", remedy: "remove it")
            }
            spec[nested: field.kops] = value
        }
        return spec
    }

    private mutating func value(of field: CAPIKind.Field) -> JSONValue? {
        switch field.form {
        case .same: return value(field.capi)
        case .taints: return elements(field.capi) { $0.taint() }.map(JSONValue.array)
        case .blocks:
            let blocks = list(field.capi) ?? []
            if blocks.count > 1 { refuse(field.capi, "has \(blocks.count) networks", remedy: "keep one") }
            return blocks.first
        case .machineLabels:
            let labels = (map(field.capi) ?? [:]).filter {
                ![CAPIKind.clusterLabel, CAPIKind.groupLabel].contains($0.key)
            }
            return labels.isEmpty ? .none : .object(labels)
        }
    }

    private mutating func taint() -> JSONValue {
        let key = text(["key"]) ?? ""
        if key.contains("=") { refuse(["key"], "must not contain =") }
        let value = text(["value"]).map { "=\($0)" } ?? ""
        let effect = text(["effect"]).map { ":\($0)" } ?? ""
        return .string(key + value + effect)
    }

    /// The group's own labels, once all labels agree on the cluster and the group.
    private mutating func groupLabels() -> JSONValue {
        let own = ["metadata", "labels"]
        var labels = map(own) ?? [:]
        let machines = value(CAPIKind.machineLabels) ?? [:]
        let cluster =
            labels[CAPIKind.clusterLabel] ?? labels[ObjectMeta.clusterLabel] ?? machines[CAPIKind.clusterLabel]
        if cluster == nil {
            refuse(own + [CAPIKind.clusterLabel], "is missing", remedy: "set it to the cluster's name")
        }
        expect(cluster, at: own + [ObjectMeta.clusterLabel])
        expect(cluster, at: CAPIKind.machineLabels + [CAPIKind.clusterLabel])
        expect(value(["metadata", "name"]), at: CAPIKind.machineLabels + [CAPIKind.groupLabel])
        for (name, value) in (map(CAPIKind.selector) ?? [:]).sorted(by: { $0.key < $1.key })
        where machines[name] != value {
            refuse(CAPIKind.selector + [name], "does not match the template's labels", remedy: "use the same in both")
        }
        labels[CAPIKind.clusterLabel] = nil
        labels[ObjectMeta.clusterLabel] = cluster
        return .object(labels)
    }

    private mutating func expect(_ name: JSONValue?, at path: [String]) {
        guard let name, let found = value(path), found != name else { return }
        refuse(path, "must be \(name.string ?? "the same name")")
    }

    /// Applies Cluster API's defaults: exactly one machine, which is a worker unless it has a control plane's version.
    private mutating func complete(group spec: inout JSONValue, of kind: CAPIKind) {
        let isControlPlane = value(CAPIKind.machine + ["versions", "controlPlane"]) != nil
        spec["minSize"] = spec[nested: ["minSize"]] ?? 1
        spec["maxSize"] = spec[nested: ["maxSize"]] ?? spec["minSize"]
        spec["role"] = spec[nested: ["role"]] ?? (isControlPlane ? "ControlPlane" : "Node")
        if isControlPlane, spec["role"]?.string.flatMap({ SpecRole($0) })?.role != .controlPlane {
            refuse(CAPIKind.machine + ["versions", "controlPlane"], "is only for control planes", remedy: "remove it")
        }
        allow(["spec", "minReadySeconds"], only: 0)
        guard kind == .machineDeployment else { return }
        allow(["spec", "paused"], only: false)
        allow(["spec", "strategy", "type"], only: "RollingUpdate")
    }
}
