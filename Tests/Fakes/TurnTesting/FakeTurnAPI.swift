// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import Synchronization
import Turns

/// An API server with Nodes and Leases, which checks resource versions and refuses to patch what does not exist.
final class FakeTurnAPI: TurnAPI {
    private struct State {
        var objects: [String: JSONValue] = [:]
        var version = 0
        var failure: (any Error)?
        var writeFailure: (any Error)?
        var lists = 0
    }

    static let outage = KubeError(code: 503, reason: "ServiceUnavailable", message: "down")
    private static let nodes = "/api/v1/nodes"

    private let state = Mutex(State())

    /// Each of `controlPlanes` is a group of its own, and `workers` are in the group `nodes`.
    init(controlPlanes: [String] = [], workers: [String] = []) {
        for name in controlPlanes { add(name, to: name, isControlPlane: true) }
        for name in workers { add(name, to: "nodes") }
    }

    var allNodes: [JSONValue] {
        state.withLock { $0.objects.filter { $0.key.hasPrefix(Self.nodes) } }.sorted { $0.key < $1.key }.map(\.value)
    }

    /// How often Nodes have been listed.
    var lists: Int { state.withLock(\.lists) }

    /// The machine that has the control planes' turn; `nil` if the Lease has never been written.
    var holder: String? { lease(TurnLease.name)?["spec"]?["holderIdentity"]?.string }

    func lease(_ name: String) -> JSONValue? { state.withLock { $0.objects[Self.path(ofLease: name)] } }
    func stored(_ machine: String) -> JSONValue? { state.withLock { $0.objects["\(Self.nodes)/\(machine)"] } }
    func trial(of machine: String) -> Trial? { stored(machine).flatMap { TrialNode($0).trial } }
    func fail(with error: (any Error)?) { state.withLock { $0.failure = error } }
    func failWrites(with error: (any Error)?) { state.withLock { $0.writeFailure = error } }
    func remove(_ machine: String) { state.withLock { $0.objects["\(Self.nodes)/\(machine)"] = .none } }

    static func path(ofLease name: String) -> String {
        "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/\(name)"
    }

    func add(_ machine: String, to group: String, isControlPlane: Bool = false) {
        var labels: JSONValue = ["kops.k8s.io/instancegroup": .string(group)]
        if isControlPlane { labels["node-role.kubernetes.io/control-plane"] = "" }
        let status: JSONValue = [
            "conditions": [["type": "Ready", "status": "True"]],
            "addresses": [["type": "InternalIP", "address": .string(machine)]],
            "daemonEndpoints": ["kubeletEndpoint": ["Port": 10250]],
        ]
        change(
            "\(Self.nodes)/\(machine)",
            by: ["metadata": ["name": .string(machine), "labels": labels], "status": status]
        )
    }

    func set(_ machine: String, isReady: Bool, at now: Date) {
        let condition: JSONValue = [
            "type": "Ready", "status": isReady ? "True" : "Unknown",
            "lastTransitionTime": .string(now.formatted(.iso8601)),
        ]
        change("\(Self.nodes)/\(machine)", by: ["status": ["conditions": [condition]]])
    }

    func object(at path: String) throws -> JSONValue? {
        try state.withLock { state in
            if let failure = state.failure { throw failure }
            return state.objects[path]
        }
    }

    func nodes(at path: String) throws -> [JSONValue] {
        _ = try object(at: path)
        state.withLock { $0.lists += 1 }
        return allNodes.filter { $0.isControlPlane || !path.contains("labelSelector") }
    }

    func patch(_ path: String, with patch: JSONValue) throws {
        guard let object = try writable(path) else { throw KubeError(code: 404, reason: "NotFound", message: path) }
        if let version = patch["metadata"]?["resourceVersion"], version != object["metadata"]?["resourceVersion"] {
            throw KubeError(code: 409, reason: "Conflict", message: path)
        }
        change(path, by: patch)
    }

    func post(_ object: JSONValue, to collection: String) throws {
        let path = "\(collection)/\(object.objectName)"
        if try writable(path)?.object != nil { throw KubeError(code: 409, reason: "AlreadyExists", message: path) }
        change(path, by: object)
    }

    private func writable(_ path: String) throws -> JSONValue? {
        if let failure = state.withLock(\.writeFailure) { throw failure }
        return try object(at: path)
    }

    private func change(_ path: String, by patch: JSONValue) {
        state.withLock { state in
            state.version += 1
            var object = (state.objects[path] ?? [:]).merged(with: patch)
            object["metadata"]?["resourceVersion"] = .string("\(state.version)")
            state.objects[path] = object
        }
    }
}

extension JSONValue {
    /// The document after a merge patch (RFC 7386).
    func merged(with patch: JSONValue) -> JSONValue {
        guard case .object(let changes) = patch else { return patch }
        var members = object ?? [:]
        for (name, value) in changes {
            members[name] = value == .null ? nil : (members[name] ?? [:]).merged(with: value)
        }
        return .object(members)
    }
}
