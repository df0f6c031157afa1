// SPDX-License-Identifier: Apache-2.0
import Core
import Eviction
import KubeAPI
import NodeAPI

extension KubeClient {
    private static let exclusion = "node.kubernetes.io/exclude-from-external-load-balancers"

    /// Keeps new pods off a node; returns whether it exists.
    ///
    /// The annotation is not that of a rolling update, which would put the node back into service.
    func cordon(_ name: String, for cause: String, _ settings: TerminationSettings = .init()) async throws -> Bool {
        let path = "/api/v1/nodes/\(name)"
        guard let node = try await get(path) else { return false }
        if node["spec"]?["unschedulable"] != .bool(true) {
            let marks = JSONValue.object([NodeAnnotation.eventCordon: .string(cause)])
            try await merge(["metadata": ["annotations": marks], "spec": ["unschedulable": true]], into: path)
        }
        if settings.leavesLoadBalancers, node["metadata"]?["labels"]?[Self.exclusion] == nil {
            try await merge(["metadata": ["labels": .object([Self.exclusion: "kopslite"])]], into: path)
        }
        return true
    }

    /// Cordons a node and asks its pods to leave; returns why it is not empty yet, or `nil` if it is, or is gone.
    func drain(_ name: String, for cause: String, _ settings: TerminationSettings = .init()) async throws -> String? {
        guard try await cordon(name, for: cause, settings) else { return nil }
        var eviction = eviction
        eviction.gracePeriod = settings.podGracePeriod
        return try await eviction.evict(from: name)
    }

    var eviction: PodEviction {
        PodEviction(
            get: { (path: String) in try await self.get(path) ?? .null },
            create: { _ = try await self.create($0, in: $1) }
        )
    }

    /// Undoes ``cordon(_:for:_:)`` with the same cause, and leaves any other.
    func uncordon(_ name: String, after cause: String) async throws {
        let path = "/api/v1/nodes/\(name)"
        guard let node = try await get(path),
            node["metadata"]?["annotations"]?[NodeAnnotation.eventCordon]?.string == cause
        else { return }
        let marks = JSONValue.object([NodeAnnotation.eventCordon: JSONValue.null])
        var metadata: JSONValue = ["annotations": marks]
        if node["metadata"]?["labels"]?[Self.exclusion] == "kopslite" {
            metadata["labels"] = .object([Self.exclusion: JSONValue.null])
        }
        try await merge(["metadata": metadata, "spec": ["unschedulable": false]], into: path)
    }
}
