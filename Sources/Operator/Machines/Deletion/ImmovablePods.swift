// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
package import ClusterState
import Core
import Eviction
import KubeAPI

/// Finds the pods that a drain ends without a successor on another node, for a plan to name.
package struct ImmovablePods {
    /// How many a plan names.
    private static let limit = 20
    private static let fields: FieldMask = [
        "metadata": [
            "name": .all, "namespace": .all, "deletionTimestamp": .all, "ownerReferences": ["kind": .all],
            "annotations": ["kubernetes.io/config.mirror": .all],
        ],
        "spec": [
            "nodeName": .all, "nodeSelector": .all, "affinity": ["nodeAffinity": .all], "tolerations": .all,
            "volumes": ["name": .all, "persistentVolumeClaim": .all, "ephemeral": .all],
        ],
        "status": ["phase": .all],
    ]

    let api: any KubernetesAPI
    /// Whether the present nodes are all that a pod could get, because nothing launches a successor.
    let hasFixedNodes: Bool

    /// The warnings for the drains of some machines, or of all with `nil`; a failed look is one of them.
    package static func warnings(
        on machines: [String]?,
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> [String] {
        guard machines?.isEmpty != true else { return [] }
        do {
            let api = try await world.kubeAPI(of: cluster, in: repository)
            return try await Self(api: api, hasFixedNodes: !cluster.launching.providesMachines).warnings(on: machines)
        } catch let error where !(error is CancellationError) {
            return ["it is not known which pods cannot move: \(CommandFailure.reason(of: error))"]
        }
    }

    func warnings(on machines: [String]?) async throws -> [String] {
        let pods = try await api.items(at: "/api/v1/pods", keeping: Self.fields).filter { pod in
            pod.isLivePod && DrainedPod(object: pod).hasToLeave
                && pod.podNode.map { machines?.contains($0) ?? true } == true
        }
        guard !pods.isEmpty else { return [] }
        let names = Set(pods.compactMap(\.podNode)).sorted()
        let volumes = try await LocalVolume.all(on: names) { try await api.items(at: $0) }
        let nodes: [JSONValue]? = hasFixedNodes ? try await api.items(at: "/api/v1/nodes").filter(\.isReady) : nil
        let lines = pods.compactMap { object -> String? in
            let (pod, node) = (DrainedPod(object: object), object.podNode ?? "")
            return fate(of: pod, on: node, volumes, nodes).map { "pod \(pod.namespace)/\(pod.name) on \(node) \($0)" }
        }.sorted()
        guard lines.count > Self.limit else { return lines }
        return Array(lines.prefix(Self.limit)) + ["\(Count.of(lines.count - Self.limit, "more pod")) cannot move"]
    }

    private func fate(of pod: DrainedPod, on node: String, _ volumes: [LocalVolume], _ nodes: [JSONValue]?) -> String? {
        if pod.hasNoController { return "cannot move, since it has no controller; the drain ends it for good" }
        let down = "it is down while that machine is drained"
        if let claim = pod.claims.first(where: { claim in volumes.contains { $0.claim == "\(pod.namespace)/\(claim)" } }
        ) {
            return "cannot move, since its claim \(claim) is a local volume; \(down)"
        }
        guard let nodes, !nodes.contains(where: { $0.objectName != node && pod.fits($0) }) else { return nil }
        return "cannot move, since no other node takes it; \(down)"
    }
}
