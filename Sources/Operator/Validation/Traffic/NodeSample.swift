// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import KubeAPI

/// The ready nodes from which traffic is tried: all of a small cluster, and two of each group and zone in a large one.
struct NodeSample {
    /// The size up to which a cluster is small, and every node tries every other.
    static let limit = 20

    struct Node: Sendable, Equatable {
        let name: String
        /// For the taints that the spec declares or that Kubernetes sets.
        let tolerations: [JSONValue]
        /// A taint that somebody else has set to keep pods away.
        let foreignTaint: String?
    }

    let nodes: [Node]

    init(of all: [JSONValue], in cluster: ResolvedCluster) {
        let declared = Set(cluster.groups.flatMap(\.spec.taints).map { String($0.prefix { $0 != "=" && $0 != ":" }) })
        let ready = all.filter(\.isReady).sorted { $0.objectName < $1.objectName }
        let strata = Dictionary(grouping: ready) { node in
            ["kops.k8s.io/instancegroup", "topology.kubernetes.io/zone"].map {
                node["metadata"]?["labels"]?[$0]?.string
            }
        }
        nodes = strata.values.flatMap { members in
            let nodes = members.map { Node($0, declaredTaints: declared) }
            guard ready.count > Self.limit else { return nodes }
            let open = nodes.filter { $0.foreignTaint == nil }
            return Array((open.isEmpty ? nodes : open).prefix(2))
        }.sorted { $0.name < $1.name }
    }

    /// The items after one in a ring, so that each of many asks, and is asked, equally often.
    static func peers<Item>(of index: Int, among items: [Item]) -> [Item] {
        (1..<min(items.count, limit)).map { items[(index + $0) % items.count] }
    }
}

extension NodeSample.Node {
    fileprivate init(_ node: JSONValue, declaredTaints: Set<String>) {
        var (tolerations, foreign) = ([JSONValue](), String?.none)
        for taint in node["spec"]?["taints"]?.array ?? [] {
            guard let key = taint["key"]?.string, let effect = taint["effect"]?.string, effect != "PreferNoSchedule"
            else { continue }
            if declaredTaints.contains(key) || key.hasPrefix("node-role.kubernetes.io/")
                || key.hasPrefix("node.kubernetes.io/")
            {
                tolerations.append(["key": .string(key), "operator": "Exists"])
            } else {
                foreign = "\(key):\(effect)"
            }
        }
        self.init(name: node.objectName, tolerations: tolerations, foreignTaint: foreign)
    }
}
