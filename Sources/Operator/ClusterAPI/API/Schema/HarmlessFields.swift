// SPDX-License-Identifier: Apache-2.0
import Core

/// The fields of kops that have no effect here and do no harm; each gets a warning, and is then left out.
///
/// Their rows say `harmless:`, `unread` or `always=VALUE`, unless it depends on other fields.
package enum HarmlessFields {
    static let unread = "kops does not read it either"

    /// A spec without them, and their warnings.
    static func removing(from spec: JSONValue, ofType type: String) -> (rest: JSONValue, warnings: [SpecProblem]) {
        var warnings = Self.warnings(in: spec, type, at: SpecPath("spec"))
        let minor = spec["kubernetesVersion"]?.scalarText.flatMap { KubernetesVersion($0) }?.minor ?? 0
        if spec["docker"] != nil,
            spec["containerRuntime"] == "containerd" || minor >= KubernetesVersion.firstMinorWithoutDocker
        {
            warnings.append(warning(at: SpecPath("spec", "docker"), "the runtime is containerd"))
        }
        let kind = SpecPath("spec", "api", "loadBalancer", "class")
        if spec.member(at: "api.loadBalancer.class") == "Classic" {
            warnings.append(
                SpecProblem(kind, "the cluster gets a Network load balancer instead", remedy: "use Network")
            )
        }
        if let proxy = spec["kubeProxy"]?.object, proxy["enabled"] == .bool(false) {
            for name in proxy.keys.sorted() where name != "enabled" && proxy[name] != JSONValue.null {
                warnings.append(warning(at: SpecPath("spec", "kubeProxy", name), "kube-proxy is not enabled"))
            }
        }
        if spec["DisableSubnetTags"] == .bool(true), let cloud = spec["cloudProvider"]?.string, cloud != "aws" {
            warnings.append(warning(at: SpecPath("spec", "DisableSubnetTags"), "existing subnets are not tagged here"))
        }
        warnings += exposureWarnings(in: spec) + ciliumStoreWarnings(in: spec)
        return (warnings.reduce(spec) { $0.removing(SpecPath(Array($1.path.parts.dropFirst()))) }, warnings)
    }

    /// What gives Cilium an etcd of its own; the etcd cluster comes last, since its removal moves the others.
    private static func ciliumStoreWarnings(in spec: JSONValue) -> [SpecProblem] {
        let cilium = SpecPath("spec", "networking", "cilium")
        var paths: [SpecPath] = []
        if spec.member(at: "networking.cilium.identityAllocationMode") == "kvstore" {
            paths.append(cilium.key("identityAllocationMode"))
        }
        if let place = spec["etcdClusters"]?.array?.firstIndex(where: { $0["name"] == "cilium" }) {
            paths.append(SpecPath("spec", "etcdClusters").index(place))
        }
        return paths.map { warning(at: $0, "Cilium keeps its state in the API here") }
    }

    /// `topology.masters` and `topology.nodes`, unless the cluster has such a subnet.
    private static func exposureWarnings(in spec: JSONValue) -> [SpecProblem] {
        let arePrivate: [Bool] = (spec["subnets"]?.array ?? []).map { $0["type"]?.string == "Private" }
        var fitting: [JSONValue] = [.null]
        if arePrivate.isEmpty || arePrivate.contains(false) { fitting.append("public") }
        if arePrivate.contains(true) { fitting.append("private") }
        return ["masters", "nodes"].filter { !fitting.contains(spec["topology"]?[$0] ?? .null) }.map {
            warning(at: SpecPath("spec", "topology", $0), "a group's subnets say whether it is private, as in kops")
        }
    }

    private static func warnings(in value: JSONValue, _ type: String, at path: SpecPath) -> [SpecProblem] {
        (value.object ?? [:]).sorted { $0.key < $1.key }.flatMap { name, member -> [SpecProblem] in
            guard let field = Schema.kops.types[type]?[name], member != .null else { return [] }
            if let reason = field.harmlessReason { return [warning(at: path.key(name), reason)] }
            if let truth = field.always, truth != member { return [warning(at: path.key(name), unread)] }
            guard field.kind == .list else { return warnings(in: member, field.type, at: path.key(name)) }
            return (member.array ?? []).enumerated().flatMap {
                warnings(in: $1, field.type, at: path.key(name).index($0))
            }
        }
    }

    private static func warning(at path: SpecPath, _ reason: String) -> SpecProblem {
        SpecProblem(path, "has no effect, since \(reason)", remedy: "remove it")
    }
}
