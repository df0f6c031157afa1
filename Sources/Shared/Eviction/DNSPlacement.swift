// SPDX-License-Identifier: Apache-2.0
package import Core
import KubeAPI

/// Decides which replica of the cluster's DNS has to move, for protokube, which moves it, and for `validate`.
///
/// The scheduler follows a pod's preferences only once, and the first replicas start when the only node is a control
/// plane. If that machine stops, nothing is left to take its pods out of the Service. But a control plane that runs
/// ordinary pods keeps a replica, since those outlive any worker.
package struct DNSPlacement {
    /// The names of the Deployment in `kube-system`, for CoreDNS and for kube-dns.
    package static let names = ["coredns", "kube-dns"]
    /// On the Deployment: the number of moves since the replicas were last in place, and a digest of the usable nodes.
    package static let annotation = "kopslite.io/dns-moves"

    private let deployment: JSONValue
    /// The replicas that have neither ended nor been told to.
    private let pods: [JSONValue]
    /// The control planes that run no ordinary pods.
    private let controlPlanes: Set<String>
    /// The nodes that work, and would take a replica now.
    private let hosts: Set<String>
    /// The control planes among those that run ordinary pods.
    private let keepers: Set<String>
    /// The workers that have a fault, although the scheduler would choose them.
    private let faulty: Set<String>
    /// The nodes whose kubelets have stopped reporting.
    private let silent: Set<String>
    /// The replicas that their own nodes want replaced, because those have other name servers now.
    package let stale: [JSONValue]

    /// Makes a placement from the Deployment, any pods that include its own, and all nodes.
    package init(deployment: JSONValue, pods: [JSONValue], nodes: [JSONValue]) {
        self.deployment = deployment
        self.pods = pods.filter { Self.isReplica($0) && $0.isLivePod }.sorted { $0.objectName < $1.objectName }
        controlPlanes = Set(nodes.filter(Self.isReserved).map(\.objectName))
        let usable = nodes.filter { node in
            node.isReady && node["spec"]?["unschedulable"] != .bool(true) && Self.repellingTaints(of: node).isEmpty
        }
        hosts = Set(usable.filter(\.isWorking).map(\.objectName))
        keepers = Set(usable.filter { $0.isWorking && $0.isControlPlane && !Self.isReserved($0) }.map(\.objectName))
        faulty = Set(usable.filter { !$0.isWorking && !$0.isControlPlane }.map(\.objectName))
        silent = Set(nodes.filter { $0.readyCondition?["status"] == "Unknown" }.map(\.objectName))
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

    /// A replica on a silent node while no other serves; Kubernetes would replace it only after five minutes.
    package var abandoned: JSONValue? {
        let isLost = { (pod: JSONValue) in silent.contains(pod.podNode ?? "") }
        guard !hosts.isEmpty, !pods.contains(where: { $0.isReady && !isLost($0) }) else { return nil }
        return pods.first(where: isLost)
    }

    /// The next replica that has a better place; `nil` if none has.
    ///
    /// Several control planes notice each other's loss, so there a replica only leaves for a worker that has none.
    package var misplaced: JSONValue? {
        let taken: [String] = pods.compactMap(\.podNode)
        let crowded = pods.first { pod in taken.filter { $0 == pod.podNode }.count > 1 }
        // Without a vacant host, its successor would be put on the faulty node again.
        if !hosts.subtracting(taken).isSubset(of: controlPlanes),
            let pod = pods.first(where: { faulty.contains($0.podNode ?? "") })
        {
            return pod
        }
        if !keepers.isEmpty, keepers.isDisjoint(with: taken) { return crowded ?? pods.first }
        // The scheduler does not know of the fault, and might choose that very node.
        guard faulty.isEmpty else { return nil }
        let vacant = hosts.subtracting(taken)
        let workers = (controlPlanes.count > 1 ? vacant : hosts).subtracting(controlPlanes)
        if !workers.isEmpty, let pod = pods.first(where: { controlPlanes.contains($0.podNode ?? "") }) { return pod }
        let hasRoom = controlPlanes.count > 1 ? !vacant.isEmpty : !vacant.isSubset(of: controlPlanes)
        guard hasRoom else { return nil }
        return crowded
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

    private var digest: String {
        String(Array((hosts.sorted() + keepers.sorted()).joined(separator: " ").utf8).sha256.prefix(12))
    }

    private static let roles = ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"]

    /// Whether a node has the taint of a control plane.
    private static func isReserved(_ node: JSONValue) -> Bool { taints(of: node).contains(where: roles.contains) }

    private static func taints(of node: JSONValue) -> [String] {
        (node["spec"]?["taints"]?.array ?? []).compactMap { $0["key"]?.string }
    }

    /// The keys of the taints that the replicas do not tolerate.
    private static func repellingTaints(of node: JSONValue) -> [String] {
        taints(of: node).filter { $0 != "CriticalAddonsOnly" && !roles.contains($0) }
    }
}
