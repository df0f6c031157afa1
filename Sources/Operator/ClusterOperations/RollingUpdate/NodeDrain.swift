// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import Eviction
import KubeAPI
import NodeBuilders
import Turns

/// Takes nodes out of service as `kubectl drain --ignore-daemonsets --delete-emptydir-data --force` does, and back.
struct NodeDrain {
    static let annotation = NodeAnnotation.updateCordon
    /// What to do about a pod that has not left in time.
    static let remedy = "no machine was deleted; let the pod leave, for example by relaxing its PodDisruptionBudget"

    let api: any KubernetesAPI

    static func isCordonedForUpdate(_ node: JSONValue) -> Bool {
        node["metadata"]?["annotations"]?.object?.keys.contains(annotation) == true
    }

    /// A Node; `nil` if there is none.
    func node(_ name: String) async throws -> JSONValue? {
        let node = try await api.get(Self.path(name))
        return node.object == nil ? .none : .some(node)
    }

    /// All Nodes, by name.
    func nodes() async throws -> [String: JSONValue] {
        let nodes = try await api.get("/api/v1/nodes")["items"]?.array ?? []
        return nodes.reduce(into: [:]) { $0[$1["metadata"]?["name"]?.string ?? ""] = $1 }
    }

    func pods(on name: String) async throws -> [JSONValue] { try await eviction.pods(on: name) }

    /// Keeps new pods away from a node, if it exists.
    func cordon(_ name: String) async throws {
        guard let node = try await node(name), node["spec"]?["unschedulable"] != .bool(true) else { return }
        let marks = JSONValue.object([Self.annotation: "true"])
        try await api.merge(
            ["metadata": ["annotations": marks], "spec": ["unschedulable": true]],
            into: Self.path(name)
        )
    }

    /// Undoes ``cordon(_:)``, and removes what was said about the former machine if there is a new one.
    func uncordon(_ name: String, isReplaced: Bool = false) async throws {
        guard let annotations = try await node(name)?["metadata"]?["annotations"]?.object else { return }
        let names =
            [Self.annotation, NodeAnnotation.reboot, TrialNode.holdAnnotation]
            + (isReplaced ? [RolloutPlanner.needsUpdate] + ReleasedHold.traces : [])
        let removed = annotations.filter { names.contains($0.key) }.mapValues { _ in JSONValue.null }
        guard !removed.isEmpty else { return }
        var patch: [String: JSONValue] = ["metadata": ["annotations": .object(removed)]]
        if removed.keys.contains(Self.annotation) { patch["spec"] = ["unschedulable": false] }
        try await api.merge(.object(patch), into: Self.path(name))
    }

    /// Names the kubelet settings that a node has to leave to a rolling update; `nil` for none.
    func hold(_ name: String, node: JSONValue?, settings: String?) async throws {
        guard let node else { return }
        var marks = [TrialNode.holdAnnotation: settings.map(JSONValue.string) ?? .null]
        if ReleasedHold.isOn(TrialNode(node)) {
            // The rolling update takes the machine out of the waves, or leaves it to them.
            guard settings != nil else { return }
            marks[Trial.annotation] = .some(.null)
        } else if node.annotation(TrialNode.holdAnnotation) == settings {
            return
        }
        try await api.merge(["metadata": ["annotations": .object(marks)]], into: Self.path(name))
    }

    /// Tells a drained machine to end a boot.
    func reboot(_ name: String, ending boot: String) async throws {
        try await api.merge(NodeAnnotation.ordering(rebootOf: boot), into: Self.path(name))
    }

    func delete(_ name: String) async throws { try await api.delete(Self.path(name)) }

    /// Cordons nodes and asks their pods to leave, through the API that respects PodDisruptionBudgets.
    ///
    /// - Returns: Why the nodes are not empty yet; `nil` if they are.
    func empty(_ names: [String]) async throws -> String? {
        // All of them first, so that no pod moves from one to another.
        for name in names { try await cordon(name) }
        var reasons: [String?] = []
        for name in names { reasons.append(try await eviction.evict(from: name)) }
        guard let reason = reasons.compactMap(\.self).first else { return nil }
        for pod in try await eviction.strandedDNS(on: names, among: { try await Array(nodes().values) }) {
            try await api.delete(pod)
        }
        return reason
    }

    private var eviction: PodEviction {
        PodEviction(get: { [api] in try await api.get($0) }, create: { [api] in try await api.create($0, in: $1) })
    }

    private static func path(_ node: String) -> String { "/api/v1/nodes/\(node)" }
}

extension NodeDrain {
    /// What to tell an operator if a drain could not be taken back.
    static func stillCordoned(_ machine: String, after error: any Error) -> String {
        let reason = CommandFailure.lines(of: error).joined(separator: "; ")
        return "warning: \(machine) is still cordoned: \(reason); run kubectl uncordon \(machine)"
    }
}
