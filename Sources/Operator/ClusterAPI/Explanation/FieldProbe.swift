// SPDX-License-Identifier: Apache-2.0
import Core

/// What becomes of a field that is set.
package enum FieldStatus: Sendable, Equatable {
    /// It takes effect in the clouds of these names; `values` says what it may be, if that is limited.
    case supported(clouds: [String], values: String?)
    /// It is left out with this warning.
    case ignored(SpecProblem)
    /// Every cloud refuses it, or an object around it.
    case refused(SpecProblem)
}

/// Finds a field's status by setting it in a small cluster of each cloud, so that no second table can contradict the checks.
package struct FieldProbe {
    private let clouds: KnownClouds

    package init(clouds: KnownClouds) { self.clouds = clouds }

    /// The fields whose status only shows with a value that some cloud takes, by `TYPE.FIELD`.
    private static let values: [String: JSONValue] = [
        "calico.majorVersion": "v3", "clusterSubnet.ipv6CIDR": "/64#1", "clusterSubnet.type": "Private",
        "dns.type": "Private", "topology.masters": "public", "topology.nodes": "public",
    ]

    /// An element that is whole, for the lists whose fields are only judged in one.
    private static let elements: [String: JSONValue] = [
        "additionalUserData": ["name": "a.sh", "type": "text/x-shellscript", "content": "x"],
        "addon": ["chart": "a", "repository": "https://charts.example.com", "version": "1.0.0"],
        "addonOverride": ["name": "cilium"], "fileAsset": ["name": "a", "content": "x"],
    ]

    /// An object is supported wherever one of its fields is.
    package func status(of field: SpecField) throws -> FieldStatus {
        let everywhere: [String] = clouds.all.map { $0.name }
        guard field.steps.count > 1, field.steps[0] == "spec", field.object != SSHCredential.kind else {
            return .supported(clouds: everywhere, values: nil)
        }
        if let setting = field.setting { return try status(of: field, by: setting) }
        if let warning = Self.warning(of: field) { return .ignored(warning) }
        let children = field.children
        if field.description == nil, let first = children.first { return try status(of: first) }
        let described = children.filter { $0.description != nil }
        if described.isEmpty { return try trial(of: field) }
        var names: Set<String> = []
        var refusal: FieldStatus?
        for child in described where names.count < everywhere.count {
            let found = try status(of: child)
            if case .supported(let theirs, _) = found { names.formUnion(theirs) } else { refusal = found }
        }
        if names.isEmpty, let refusal { return refusal }
        return .supported(clouds: everywhere.filter { names.contains($0) }, values: nil)
    }

    /// The components are the same in every cloud.
    private func status(of field: SpecField, by setting: ComponentSetting) throws -> FieldStatus {
        let path = SpecPath(field.steps.map { SpecPath.Part.key($0) })
        let remedy = setting.remark.isEmpty ? "remove it" : setting.remark
        if setting.isIdle { return .ignored(SpecProblem(path, "has no effect, since \(setting.remark)")) }
        if setting.ours != nil {
            return .refused(SpecProblem(path, "may only have the value that the cluster relies on", remedy: remedy))
        }
        guard setting.takesEffect else {
            return .refused(SpecProblem(path, "is in no supported release of Kubernetes", remedy: remedy))
        }
        let found = try problems(of: field, with: Self.samples(of: field), in: clouds.standard)
        return .supported(clouds: clouds.all.map { $0.name }, values: Self.rule(of: field, among: found))
    }

    private func trial(of field: SpecField) throws -> FieldStatus {
        var refusals: [SpecProblem] = []
        var names: [String] = []
        var rules: [(rule: String, clouds: [String])] = []
        for cloud in clouds.all {
            var found = try problems(of: field, with: Self.samples(of: field), in: cloud)
            if let refusal = found.first(where: { $0.kind == .unsupported }) {
                refusals.append(refusal)
                continue
            }
            names.append(cloud.name)
            if Self.values[field.key] != nil { found = try problems(of: field, with: ["x"], in: cloud) }
            guard let rule = Self.rule(of: field, among: found) else { continue }
            if let place = rules.firstIndex(where: { $0.rule == rule }) {
                rules[place].clouds.append(cloud.name)
            } else {
                rules.append((rule: rule, clouds: [cloud.name]))
            }
        }
        // One cloud may refuse a whole object of which another takes a part.
        let narrowest = refusals.reversed().max { $0.path.parts.count < $1.path.parts.count }
        if names.isEmpty, let narrowest { return .refused(narrowest) }
        let texts: [String] = rules.map {
            $0.clouds == names ? $0.rule : "\($0.rule) (\($0.clouds.joined(separator: ", ")))"
        }
        return .supported(clouds: names, values: texts.isEmpty ? nil : texts.joined(separator: "; "))
    }

    /// What the checks demand of a wrong value.
    private static func rule(of field: SpecField, among problems: [SpecProblem]) -> String? {
        for problem in problems where problem.path.parts.count >= field.steps.count {
            if case .wrongValue(let expected) = problem.kind { return expected }
        }
        return nil
    }

    private static func warning(of field: SpecField) -> SpecProblem? {
        let type = field.object == Cluster.kind ? Cluster.schema : InstanceGroup.schema
        let base: JSONValue = ["kubernetesVersion": .string("\(KubernetesVersion.standard)")]
        let spec = setting(field.steps.dropFirst(), to: samples(of: field)[0], in: base)
        return HarmlessFields.removing(from: spec, ofType: type).warnings.first { $0.covers(field.steps) }
    }

    /// The problems of a field, and of the objects around it.
    private func problems(
        of field: SpecField,
        with values: [JSONValue],
        in cloud: any CloudRules
    ) throws -> [SpecProblem] {
        let isOfGroup = field.object == InstanceGroup.kind
        let plain = Self.spec(in: cloud)
        var base: JSONValue = isOfGroup ? ["role": "Node", "minSize": 1, "maxSize": 1] : plain
        if let element = Self.elements[field.owner], field.key != "addon.manifest" {
            base[field.steps[1]] = JSONValue.array([element])
        }
        var found: [SpecProblem] = []
        for value in values {
            let changed = Self.setting(field.steps.dropFirst(), to: value, in: base)
            let cluster = try Cluster(document: Self.document(Cluster.kind, spec: isOfGroup ? plain : changed))
            if isOfGroup {
                let group = try InstanceGroup(document: Self.document(InstanceGroup.kind, spec: changed))
                found += GroupCheck(group: group, cluster: cluster, rules: cloud, clouds: clouds).problems()
            } else {
                let check = ClusterCheck(cluster: cluster, groups: [], store: nil, clouds: clouds)
                found += check.separate().flatMap { $0.problems }
            }
        }
        return found.filter { $0.covers(field.steps) }
    }

    private static func samples(of field: SpecField) -> [JSONValue] {
        if let value = values[field.key] { return [value] }
        let empty = JSONValue.object([:])
        let texts = JSONValue.array(["x"])
        switch field.shape.kind {
        case .bool: return [.bool(true), .bool(false)]
        case .int: return [.int(7)]
        case .textOrInt: return [.int(1)]
        case .text: return [.string("x")]
        case .duration: return [.string("7m0s")]
        case .quantity: return [.string("70Mi")]
        case .texts: return [texts]
        case .map: return [.object(["a": .string("b")])]
        case .lists: return [.object(["a": texts])]
        case .any, .object: return [empty]
        case .anys, .list: return [.array([empty])]
        }
    }

    private static func spec(in cloud: any CloudRules) -> JSONValue {
        let zone = cloud.defaults.zones.first ?? ""
        var subnet: JSONValue = ["name": "a"]
        if cloud.has(.regionalSubnets) {
            subnet["region"] = JSONValue.string(cloud.region(ofZone: zone) ?? "")
        } else {
            subnet["zone"] = JSONValue.string(zone)
        }
        let member: JSONValue = ["name": "a", "instanceGroup": "control-plane"]
        let etcd: JSONValue = ["name": "main", "etcdMembers": .array([member])]
        return [
            "cloudProvider": .string(cloud.name), "kubernetesVersion": .string("\(KubernetesVersion.standard)"),
            "networkCIDR": "10.64.0.0/24", "subnets": .array([subnet]), "etcdClusters": .array([etcd]),
        ]
    }

    private static func document(_ kind: String, spec: JSONValue) -> JSONValue {
        let cluster = JSONValue.string("sample.example.com")
        let name = kind == Cluster.kind ? cluster : JSONValue.string("nodes")
        let metadata: JSONValue = ["name": name, "labels": .object([ObjectMeta.clusterLabel: cluster])]
        return [
            "apiVersion": .string(APIObject.versions[0]), "kind": .string(kind), "metadata": metadata, "spec": spec,
        ]
    }

    /// A value with a field set; `[]` is the first element of a list.
    private static func setting(_ steps: ArraySlice<String>, to value: JSONValue, in old: JSONValue?) -> JSONValue {
        guard let step = steps.first else { return value }
        if step == "[]" { return .array([setting(steps.dropFirst(), to: value, in: old?.array?.first)]) }
        var members: [String: JSONValue] = old?.object ?? [:]
        members[step] = setting(steps.dropFirst(), to: value, in: members[step])
        return .object(members)
    }
}

extension SpecProblem {
    /// Its path, as in ``SpecField/steps``.
    var steps: [String] {
        path.parts.map { part -> String in
            guard case .key(let name) = part else { return "[]" }
            return name
        }
    }

    /// Whether it is about a field, its elements, or an object around it.
    func covers(_ field: [String]) -> Bool { steps.count > 1 && (field + ["[]"]).starts(with: steps) }
}
