// SPDX-License-Identifier: Apache-2.0
import Core
import Eviction
import FoundationEssentials
import KubeAPI

/// Moves the replicas of the cluster's DNS to their places, one at a time and while all are ready.
///
/// It replaces those with outdated name servers in the same way.
struct DNSPlacementStep: Step {
    private let client: @Sendable () async throws -> KubeClient
    /// The pods of the cluster's DNS, and all nodes.
    private let pods: @Sendable () async throws -> [JSONValue]
    private let nodes: @Sendable () async throws -> [JSONValue]
    /// Whether this machine is the one that moves them; several that do so choose the same pod.
    private let decides: @Sendable () -> Bool
    private let nodeCount = SharedValue<Int>()

    var now: @Sendable () -> Date = { Date() }

    let name = "dns-placement"
    let activity = "spreading the DNS replicas over the nodes"
    let patience: Duration = .seconds(120)
    let isEssential = false
    /// Short where it is cheap to go through the nodes, because `validate` waits for the moves.
    var cadence: Duration { .seconds((nodeCount.value ?? 0) > 10 ? 20 : 3) }

    private static let deployments = "/apis/apps/v1/namespaces/kube-system/deployments/"

    init(
        client: @escaping @Sendable () async throws -> KubeClient,
        pods: @escaping @Sendable () async throws -> [JSONValue],
        nodes: @escaping @Sendable () async throws -> [JSONValue],
        decides: @escaping @Sendable () -> Bool
    ) {
        (self.client, self.pods, self.nodes, self.decides) = (client, pods, nodes, decides)
    }

    func converge(_ observer: any StepObserver) async throws {
        guard decides() else { return }
        let client = try await client()
        for name in DNSPlacement.names {
            guard let deployment = try await client.get(Self.deployments + name) else { continue }
            return try await place(deployment, at: Self.deployments + name, with: client)
        }
    }

    private func place(_ deployment: JSONValue, at path: String, with client: KubeClient) async throws {
        let (pods, nodes) = (try await pods(), try await nodes())
        nodeCount.value = nodes.count
        let placement = DNSPlacement(deployment: deployment, pods: pods, nodes: nodes)
        let isInPlace = placement.isSettled && placement.misplaced?.objectName == nil
        if placement.record == nil || (isInPlace && placement.record != "0") {
            // At once, since it tells `validate` that there is somebody to wait for.
            try await client.merge(Self.patch(recording: "0"), into: path)
            return
        }
        // It serves nobody, and the disruption budget would refuse if all replicas crash.
        if let pod = placement.stale.first(where: { !$0.isReady }) ?? placement.abandoned {
            try await client.delete("/api/v1/namespaces/kube-system/pods/\(pod.objectName)")
            return
        }
        let misplaced = placement.isGivenUp || nodes.contains(where: hasJustReturned) ? .none : placement.misplaced
        guard placement.isSettled, let pod = placement.stale.first ?? misplaced else { return }
        guard !nodes.contains(where: isStarting) else { return }
        var patch: JSONValue = placement.stale.isEmpty ? Self.patch(recording: placement.recordAfterMove) : [:]
        if placement.replicas == 1 {
            // Unlike an eviction, a rollout starts the successor first.
            let marks = JSONValue.object(["kopslite.io/succeeds": .string(pod.objectName)])
            patch["spec"] = ["template": ["metadata": ["annotations": marks]]]
        } else {
            let eviction = PodEviction(
                get: { (path: String) in try await client.get(path) ?? .null },
                create: { _ = try await client.create($0, in: $1) }
            )
            // The disruption budget refuses while a drain moves another replica.
            guard try await eviction.evict(pod: pod) == nil else { return }
        }
        try await client.merge(patch, into: path)
    }

    /// A node that has just registered is starting the pods that have waited for it, and may not have DNS' image yet.
    private func isStarting(_ node: JSONValue) -> Bool {
        Self.date(node["metadata"]?["creationTimestamp"]).map { abs(now().timeIntervalSince($0)) < 7 } == true
    }

    /// A worker that is back is ready before its nodeup reports a fault, which takes 45 s for a lost address.
    private func hasJustReturned(_ node: JSONValue) -> Bool {
        guard node.isReady, !node.isControlPlane, let ready = Self.date(node.readyCondition?["lastTransitionTime"]),
            let registered = Self.date(node["metadata"]?["creationTimestamp"])
        else { return false }
        return ready.timeIntervalSince(registered) > 120 && abs(now().timeIntervalSince(ready)) < 60
    }

    private static func date(_ value: JSONValue?) -> Date? {
        value?.string.flatMap { try? Date($0, strategy: .iso8601) }
    }

    private static func patch(recording record: String) -> JSONValue {
        let marks = JSONValue.object([DNSPlacement.annotation: .string(record)])
        return ["metadata": ["annotations": marks]]
    }
}
