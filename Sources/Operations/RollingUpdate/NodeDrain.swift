// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeBuilders

/// Takes nodes out of service as `kubectl drain --ignore-daemonsets --delete-emptydir-data --force` does, and back.
struct NodeDrain {
    /// Marks a node that a rolling update has cordoned, so that an operator's own cordon stays.
    static let annotation = "kopslite.io/cordoned-for-update"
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

    func pods(on name: String) async throws -> [JSONValue] {
        try await api.get("/api/v1/pods?fieldSelector=spec.nodeName%3D\(name)")["items"]?.array ?? []
    }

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
        let names = [Self.annotation] + (isReplaced ? [RolloutPlanner.needsUpdate, CanaryAnnotation.name] : [])
        let removed = annotations.filter { names.contains($0.key) }.mapValues { _ in JSONValue.null }
        guard !removed.isEmpty else { return }
        var patch: [String: JSONValue] = ["metadata": ["annotations": .object(removed)]]
        if removed.keys.contains(Self.annotation) { patch["spec"] = ["unschedulable": false] }
        try await api.merge(.object(patch), into: Self.path(name))
    }

    /// Names the kubelet settings that a node has to leave to a rolling update; `nil` for none.
    func hold(_ name: String, node: JSONValue?, settings: String?) async throws {
        guard let node, node["metadata"]?["annotations"]?[CanaryAnnotation.hold]?.string != settings else { return }
        let marks = JSONValue.object([CanaryAnnotation.hold: settings.map(JSONValue.string) ?? .null])
        try await api.merge(["metadata": ["annotations": marks]], into: Self.path(name))
    }

    func delete(_ name: String) async throws { try await api.delete(Self.path(name)) }

    /// Cordons nodes and asks their pods to leave, through the API that respects PodDisruptionBudgets.
    ///
    /// - Returns: Why the nodes are not empty yet; `nil` if they are.
    func empty(_ names: [String]) async throws -> String? {
        // All of them first, so that no pod moves from one to another.
        for name in names { try await cordon(name) }
        var reasons: [String?] = []
        for name in names { reasons.append(try await evict(from: name)) }
        return reasons.compactMap(\.self).first
    }

    private func evict(from name: String) async throws -> String? {
        guard let node = try await node(name) else { return nil }
        var (refusals, leaving) = ([String](), [String]())
        for pod in try await pods(on: name).map(DrainedPod.init) where pod.hasToLeave {
            let subject = "pod \(pod.namespace)/\(pod.name) on \(name)"
            if pod.isSpent, try await evict(pod) == nil { continue }
            if !pod.isTerminating, let refusal = try await evict(pod) {
                refusals.append("\(subject) cannot be evicted: \(refusal)")
            } else if node.isReady {
                // A kubelet that is down would never confirm that its pods have ended.
                leaving.append("\(subject) is terminating")
            }
        }
        return refusals.first ?? leaving.first
    }

    /// Evicts a pod, or deletes the object of a spent one; returns why the API server has refused, if it has.
    private func evict(_ pod: DrainedPod) async throws -> String? {
        let version = try await api.get("/version")["gitVersion"]?.string ?? ""
        let isBeta = version.hasPrefix("v1.20.") || version.hasPrefix("v1.21.")
        var eviction: JSONValue = [
            "apiVersion": isBeta ? "policy/v1beta1" : "policy/v1", "kind": "Eviction",
            "metadata": ["name": .string(pod.name), "namespace": .string(pod.namespace)],
        ]
        if pod.isSpent { eviction["deleteOptions"] = ["gracePeriodSeconds": 0, "preconditions": ["uid": pod.uid]] }
        let path = "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)/eviction"
        do {
            try await api.create(eviction, in: path)
            return nil
        } catch let error as KubeError {
            return error.code == 404 ? nil : String(error.message.trimmingPrefix("POST \(path): "))
        }
    }

    private static func path(_ node: String) -> String { "/api/v1/nodes/\(node)" }
}
