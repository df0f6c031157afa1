// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeAPI

/// What a pod demands of its node, apart from room and from other pods.
///
/// - Source: "Assigning Pods to Nodes" and "Taints and Tolerations" in Kubernetes' documentation.
struct NodeChoice {
    private let spec: JSONValue

    init(of pod: JSONValue) { spec = pod["spec"] ?? [:] }

    func admits(_ node: JSONValue) -> Bool {
        let labels: [String: JSONValue] = node["metadata"]?["labels"]?.object ?? [:]
        let required = "affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms"
        let hasTerm = spec.member(at: required)?.array?.contains { term in
            (term["matchExpressions"]?.array ?? []).allSatisfy {
                Self.meets($0, labels[$0["key"]?.string ?? ""]?.string)
            }
                && (term["matchFields"]?.array ?? []).allSatisfy { Self.meets($0, node.objectName) }
        }
        return !node.isCordoned && hasTerm != false
            && (spec["nodeSelector"]?.object ?? [:]).allSatisfy { labels[$0.key]?.string == $0.value.string }
            && (node["spec"]?["taints"]?.array ?? []).allSatisfy(tolerates)
    }

    private static func meets(_ requirement: JSONValue, _ value: String?) -> Bool {
        let values: [String] = (requirement["values"]?.array ?? []).compactMap(\.string)
        switch requirement["operator"]?.string {
        case "In": return values.contains { $0 == value }
        case "NotIn": return !values.contains { $0 == value }
        case "Exists": return value != nil
        case "DoesNotExist": return value == nil
        case let comparison:
            guard let number = Int(value ?? ""), let limit = Int(values.first ?? "") else { return false }
            return comparison == "Gt" ? number > limit : number < limit
        }
    }

    /// Kubernetes' own taints only follow a node's state, and outlast its cordon by a moment.
    private func tolerates(_ taint: JSONValue) -> Bool {
        let (key, effect) = (taint["key"]?.string ?? "", taint["effect"]?.string)
        if effect == "PreferNoSchedule" || key.hasPrefix("node.kubernetes.io/") { return true }
        return (spec["tolerations"]?.array ?? []).contains { toleration in
            func text(_ name: String) -> String { toleration[name]?.string ?? "" }
            return ["", key].contains(text("key")) && ["", effect].contains(text("effect"))
                && (text("operator") == "Exists" || text("value") == taint["value"]?.string ?? "")
        }
    }
}
