// SPDX-License-Identifier: Apache-2.0
package import Core
import KubeAPI

/// Decides which replica of the cluster's DNS has to move, for protokube, which moves it, and for `validate`.
///
/// The scheduler follows a pod's preferences only once, and the first replicas start when the only node is a control
/// plane. If that machine stops, nothing is left to take its pods out of the Service.
package struct DNSPlacement {
    /// The names of the Deployment in `kube-system`, for CoreDNS and for kube-dns.
    package static let names = ["coredns", "kube-dns"]
    /// On the Deployment: the number of moves since the replicas were last in place, and a digest of the usable nodes.
    package static let annotation = "kopslite.io/dns-moves"

    private let deployment: JSONValue
    /// The replicas that have neither ended nor been told to.
    private let pods: [JSONValue]
    private let controlPlanes: Set<String>
    /// The nodes that would take a replica now.
    private let hosts: Set<String>
    /// The replicas that their own nodes want replaced, because those have other name servers now.
    package let stale: [JSONValue]

    /// Makes a placement from the Deployment, any pods that include its own, and all nodes.
    package init(deployment: JSONValue, pods: [JSONValue], nodes: [JSONValue]) {
        self.deployment = deployment
        self.pods = pods.filter { Self.isReplica($0) && $0.isLivePod }.sorted { $0.objectName < $1.objectName }
        controlPlanes = Set(nodes.filter(Self.isControlPlane).map(\.objectName))
        let usable = nodes.filter { node in
            node.isReady && node["spec"]?["unschedulable"] != .bool(true) && Self.repellingTaints(of: node).isEmpty
        }
        hosts = Set(usable.map(\.objectName))
        let asking = nodes.filter { $0.annotation(NodeAnnotation.staleDNS) != nil }
        stale = self.pods.filter { pod in
            let names = asking.first { $0.objectName == pod.podNode }?.annotation(NodeAnnotation.staleDNS) ?? ""
            return names.split(separator: ",").contains { $0 == pod.objectName }
        }
    }

    /// Whether a pod belongs to the cluster's DNS.
    package static func isReplica(_ pod: JSONValue) -> Bool {
        pod["metadata"]?["namespace"]?.string == "kube-system"
            && pod["metadata"]?["labels"]?["k8s-app"]?.string == "kube-dns"
    }

    /// Whether a node takes replicas while it is healthy and in service.
    package static func isSuitable(_ node: JSONValue) -> Bool {
        repellingTaints(of: node).allSatisfy { $0.hasPrefix("node.kubernetes.io/") }
    }

    /// The number of replicas that the Deployment asks for.
    package var replicas: Int { deployment["spec"]?["replicas"]?.wholeNumber ?? 1 }

    /// Whether all replicas are ready and no rollout is under way, so that the cluster can do without one of them.
    package var isSettled: Bool {
        let status: JSONValue = deployment["status"] ?? [:]
        let generation = deployment["metadata"]?["generation"]?.wholeNumber ?? 0
        return pods.count == replicas && pods.allSatisfy(\.isReady)
            && status["updatedReplicas"]?.wholeNumber == replicas
            && (status["observedGeneration"]?.wholeNumber ?? 0) >= generation
    }

    /// The next replica that has a better place; `nil` if none has.
    ///
    /// Several control planes notice each other's loss, so there a replica only leaves for a worker that has none.
    package var misplaced: JSONValue? {
        let taken: [String] = pods.compactMap(\.podNode)
        let vacant = hosts.subtracting(taken)
        let workers = (controlPlanes.count > 1 ? vacant : hosts).subtracting(controlPlanes)
        if !workers.isEmpty, let pod = pods.first(where: { controlPlanes.contains($0.podNode ?? "") }) { return pod }
        let hasRoom = controlPlanes.count > 1 ? !vacant.isEmpty : !vacant.isSubset(of: controlPlanes)
        guard hasRoom else { return nil }
        return pods.first { pod in taken.filter { $0 == pod.podNode }.count > 1 }
    }

    /// The value of the annotation; `nil` if no protokube has looked after the replicas.
    package var record: String? { deployment["metadata"]?["annotations"]?[Self.annotation]?.string }

    /// Whether the scheduler has so often chosen otherwise that nothing moves until the usable nodes change.
    package var isGivenUp: Bool { moves >= 2 * replicas }

    /// The value of the annotation after one more move.
    package var recordAfterMove: String { "\(moves + 1) \(digest)" }

    private var moves: Int {
        let words = (record ?? "").split(separator: " ").map { String($0) }
        return words.count == 2 && words[1] == digest ? max(Int(words[0]) ?? 0, 0) : 0
    }

    private var digest: String { String(Array(hosts.sorted().joined(separator: " ").utf8).sha256.prefix(12)) }

    private static let roles = ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"]

    /// A new control plane has its taint before it has its label.
    private static func isControlPlane(_ node: JSONValue) -> Bool {
        let labels: [String: JSONValue] = node["metadata"]?["labels"]?.object ?? [:]
        return roles.contains { labels.keys.contains($0) || taints(of: node).contains($0) }
    }

    private static func taints(of node: JSONValue) -> [String] {
        (node["spec"]?["taints"]?.array ?? []).compactMap { $0["key"]?.string }
    }

    /// The keys of the taints that the replicas do not tolerate.
    private static func repellingTaints(of node: JSONValue) -> [String] {
        taints(of: node).filter { $0 != "CriticalAddonsOnly" && !roles.contains($0) }
    }
}
