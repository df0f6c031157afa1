// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import KubeAPI
import NodeAPI
import Synchronization

@testable import ClusterState
@testable import TurnTesting

/// The API server of the commands' tests, without controllers or kubelets.
///
/// It keeps objects, applies patches, checks resource versions and disruption budgets, and answers 404 for what it does
/// not serve, which a client's `get` turns into `null`. An evicted or deleted pod stays until a test takes it away.
final class TestKube: KubernetesAPI {
    struct Request: Sendable {
        let method: String
        let path: String
        var body = JSONValue.null
    }

    struct Hooks: Sendable {
        /// If it throws, the request has no effect.
        var before: @Sendable (Request) async throws -> Void = { _ in }
        /// If it throws, the request has had its effect, and the answer is lost.
        var after: @Sendable (Request) async throws -> Void = { _ in }
        /// Adds to a new object what controllers would.
        var complete: @Sendable (JSONValue) -> JSONValue = { $0 }
        /// What a path below a Node's `proxy` leads to.
        var proxy: @Sendable (String) async throws -> JSONValue = { _ in .null }
        /// Whether a node's kubelet answers a new connection; one that a firewall hides is silent, and gives no error.
        var kubelet: @Sendable (String) async throws -> Bool = { _ in true }
        /// A file, or a pod's output. Without it, the client is one that only handles objects.
        var text: (@Sendable (String) throws -> String)?
    }

    private struct State {
        /// By the plural of their kind, in the order of their creation.
        var objects: [String: [JSONValue]] = [:]
        var version = 0
        var changes: [Request] = []
        var hooks = Hooks()
        var system: TestSystem?
    }

    private let state = Mutex(State())

    init(nodes: [JSONValue] = [], pods: [JSONValue] = [], system: TestSystem? = nil) {
        (self.nodes, self.pods, self.system) = (nodes, pods, system)
    }

    // MARK: Tests' controls

    /// The objects of a kind, such as `secrets`, in all namespaces.
    subscript(kind: String) -> [JSONValue] {
        get { state.withLock { $0.objects[kind] ?? [] } }
        set { edit(kind) { $0 = newValue } }
    }

    var nodes: [JSONValue] {
        get { self["nodes"] }
        set { self["nodes"] = newValue }
    }

    var pods: [JSONValue] {
        get { self["pods"] }
        set { self["pods"] = newValue }
    }

    /// What the lists of workloads and pods of `kube-system` show; `nil` for all that belongs there, in good health.
    var system: TestSystem? {
        get { state.withLock { $0.system } }
        set { state.withLock { $0.system = newValue } }
    }

    var hooks: Hooks {
        get { state.withLock { $0.hooks } }
        set { state.withLock { $0.hooks = newValue } }
    }

    /// The requests that have been accepted, except for reads.
    var changes: [Request] { state.withLock { $0.changes } }
    var removals: [String] { changes.filter { $0.method == "DELETE" }.map(\.path) }

    /// Changes the objects of a kind in one step, past all hooks.
    func edit(_ kind: String, _ body: (inout [JSONValue]) -> Void) {
        precondition(Resource.groups[kind] != nil, "\(kind) are not served")
        state.withLock { state in
            let old = state.objects[kind] ?? []
            var new = old
            body(&new)
            for index in new.indices {
                if old.indices.contains(index) && old[index] == new[index] || old.contains(new[index]) { continue }
                state.version += 1
                new[index] = new[index].merged(with: ["metadata": ["resourceVersion": .string("\(state.version)")]])
            }
            state.objects[kind] = new
        }
    }

    /// Refuses evictions that would leave too few of the pods with a label.
    func require(available: Int, withLabel label: String, _ value: String) {
        let spec: JSONValue = [
            "minAvailable": .int(available), "selector": ["matchLabels": .object([label: .string(value)])],
        ]
        self["poddisruptionbudgets"] = [["metadata": ["name": .string(value)], "spec": spec]]
    }

    static func readyNode(_ name: String) -> JSONValue {
        ["metadata": ["name": .string(name)], "status": ["conditions": [["type": "Ready", "status": "True"]]]]
    }

    static func serves(_ path: String) -> Bool { path == "/version" || Resource(path) != nil }

    // MARK: Requests

    func get(_ path: String) async throws -> JSONValue {
        try await answer(Request(method: "GET", path: path)) {
            if path == "/version" { return ["gitVersion": "v1.20.2"] }
            if TestSystem.serves(path) { return (system ?? TestSystem(nodes: nodes.map(\.objectName))).list(at: path) }
            guard let resource = Resource(path) else { return .null }
            if resource.part == "proxy" { return try await hooks.proxy(path) }
            let found = self[resource.kind].filter(resource.selects)
            if resource.name == nil { return ["items": .array(found)] }
            return resource.part == nil ? found.first ?? .null : .null
        }
    }

    func merge(_ patch: JSONValue, into path: String) async throws {
        let request = Request(method: "PATCH", path: path, body: patch)
        try await change(request) { resource, objects in
            guard resource.name != nil, resource.part == nil, let index = objects.firstIndex(where: resource.selects)
            else { throw request.refusal(404, "NotFound", "not found") }
            let version = "metadata.resourceVersion"
            if let expected = patch.member(at: version), expected != objects[index].member(at: version) {
                throw request.refusal(409, "Conflict", "the object has been modified")
            }
            objects[index] = objects[index].merged(with: patch)
        }
    }

    func create(_ object: JSONValue, in path: String) async throws {
        let request = Request(method: "POST", path: path, body: object)
        guard let resource = Resource(path), resource.name == nil else { return try await evict(request) }
        try await answer(request) {
            var placed = object
            placed["metadata"]?["namespace"] = resource.namespace.map(JSONValue.string)
            let new = hooks.complete(placed)
            try commit(request, to: resource) { objects in
                if objects.contains(where: { resource.selects($0) && $0.objectName == new.objectName }) {
                    throw request.refusal(409, "AlreadyExists", "\(new.objectName) already exists")
                }
                objects.append(new)
            }
        }
    }

    func delete(_ path: String) async throws {
        guard let resource = Resource(path), let name = resource.name else {
            return try await answer(Request(method: "DELETE", path: path)) {}
        }
        try await change(Request(method: "DELETE", path: path)) { resource, objects in
            guard let index = objects.firstIndex(where: resource.selects) else { return }
            if resource.kind == "pods" { objects[index].terminate() } else { objects.remove(at: index) }
        }
        guard resource.kind == "namespaces" else { return }
        for kind in Resource.groups.keys {
            edit(kind) { $0.removeAll { $0["metadata"]?["namespace"]?.string == name } }
        }
    }

    /// An object with finalizers stays until a test takes it away.
    func delete(_ path: String, ifStill object: JSONValue) async throws {
        let request = Request(method: "DELETE", path: path)
        try await change(request) { resource, objects in
            guard resource.name != nil, let index = objects.firstIndex(where: resource.selects)
            else { throw request.refusal(404, "NotFound", "not found") }
            let version = "metadata.resourceVersion"
            guard object.member(at: version) == objects[index].member(at: version)
            else { throw request.refusal(409, "Conflict", "the object has been modified") }
            let isHeld = objects[index].member(at: "metadata.finalizers")?.array?.isEmpty == false
            if isHeld { objects[index].terminate() } else { objects.remove(at: index) }
        }
    }

    func text(at path: String) async throws -> String {
        try await answer(Request(method: "GET", path: path)) {
            guard let text = hooks.text else { throw CommandFailure("this client cannot read files") }
            return try text(path)
        }
    }

    func log(ofPod path: String) async throws -> String { try await text(at: path + "/log") }
    func exec(_ command: [String], inPod path: String) async throws -> String { try await text(at: path + "/exec") }

    func reachesKubelet(of node: String, within limit: Duration) async throws -> Bool {
        try await answer(Request(method: "GET", path: "/api/v1/nodes/\(node)/proxy/kopslite-validate")) {
            try await hooks.kubelet(node)
        }
    }

    private func evict(_ request: Request) async throws {
        try await answer(request) {
            let (budgets, absence) = (self["poddisruptionbudgets"], request.refusal(404, "NotFound", "not found"))
            guard let resource = Resource(request.path), resource.part == "eviction" else { throw absence }
            try commit(request, to: resource) { pods in
                guard let index = pods.firstIndex(where: resource.selects) else { throw absence }
                for budget in budgets {
                    let labels = budget.member(at: "spec.selector.matchLabels")?.object ?? [:]
                    let least = budget.member(at: "spec.minAvailable")?.wholeNumber ?? 0
                    let counted = pods.filter { pod in
                        pod.isLivePod && labels.allSatisfy { pod["metadata"]?["labels"]?[$0.key] == $0.value }
                    }
                    guard counted.contains(pods[index]), counted.count <= least else { continue }
                    let cause = "The disruption budget \(budget.objectName) needs \(least) healthy pods"
                    throw request.refusal(429, "TooManyRequests", cause)
                }
                pods[index].terminate()
                if request.body.member(at: "deleteOptions.gracePeriodSeconds") == 0 { pods.remove(at: index) }
            }
        }
    }

    private func change(_ request: Request, _ body: (Resource, inout [JSONValue]) throws -> Void) async throws {
        try await answer(request) {
            guard let resource = Resource(request.path) else { throw request.refusal(404, "NotFound", "not found") }
            try commit(request, to: resource) { try body(resource, &$0) }
        }
    }

    private func commit(_ request: Request, to resource: Resource, _ body: (inout [JSONValue]) throws -> Void) throws {
        var failure: (any Error)?
        edit(resource.kind) { objects in
            var changed = objects
            do { try body(&changed) } catch { failure = error }
            if failure == nil, resource.query["dryRun"] == nil { objects = changed }
        }
        if let failure { throw failure }
        state.withLock { $0.changes.append(request) }
    }

    private func answer<Answer>(_ request: Request, _ body: () async throws -> Answer) async throws -> Answer {
        try await hooks.before(request)
        let answer = try await body()
        try await hooks.after(request)
        return answer
    }
}

extension TestKube.Request {
    func refusal(_ code: Int, _ reason: String, _ cause: String) -> KubeError {
        KubeError(code: code, reason: reason, message: "\(method) \(path): \(cause)")
    }
}

extension JSONValue {
    fileprivate mutating func terminate() {
        guard member(at: "metadata.deletionTimestamp") == nil else { return }
        self = merged(with: [
            "metadata": ["deletionTimestamp": "2023-11-14T22:13:20Z", "deletionGracePeriodSeconds": 30]
        ])
    }
}

/// What a path of the API names.
private struct Resource {
    private static let kindsByGroup: [String: String] = [
        "": "configmaps endpoints events namespaces nodes persistentvolumeclaims persistentvolumes pods resourcequotas"
            + " secrets serviceaccounts services",
        "admissionregistration.k8s.io":
            "mutatingwebhookconfigurations validatingadmissionpolicybindings validatingwebhookconfigurations",
        "apiregistration.k8s.io": "apiservices", "apps": "daemonsets deployments replicasets statefulsets",
        "batch": "cronjobs jobs",
        "coordination.k8s.io": "leases", "discovery.k8s.io": "endpointslices",
        "networking.k8s.io": "ingresses networkpolicies", "policy": "poddisruptionbudgets",
        "storage.k8s.io": "storageclasses volumeattachments",
    ]

    /// The group of each kind that is served.
    static let groups: [String: String] = kindsByGroup.reduce(into: [:]) { groups, entry in
        for kind in entry.value.split(separator: " ") { groups[String(kind)] = entry.key }
    }

    var kind = ""
    var namespace: String?
    var name: String?
    /// A subresource, such as `eviction`.
    var part: String?
    var query: [String: String] = [:]

    /// Returns `nil` if the path is not served.
    init?(_ path: String) {
        var steps = ArraySlice(path.prefix { $0 != "?" }.split(separator: "/").map { String($0) })
        guard let root = steps.popFirst(), let group = root == "apis" ? steps.popFirst() : root == "api" ? "" : nil,
            steps.popFirst()?.hasPrefix("v1") == true
        else { return nil }
        if steps.count > 2, steps.first == "namespaces" {
            steps.removeFirst()
            namespace = steps.popFirst()
        }
        kind = steps.popFirst() ?? ""
        name = steps.popFirst()
        part = steps.popFirst()
        guard Self.groups[kind] == group else { return nil }
        for pair in path.drop(while: { $0 != "?" }).dropFirst().split(separator: "&") {
            let (key, value) = Self.sides(of: pair)
            query[key] = value?.removingPercentEncoding
        }
    }

    func selects(_ object: JSONValue) -> Bool {
        if let name, object.objectName != name { return false }
        if let namespace, object["metadata"]?["namespace"]?.string != namespace { return false }
        return terms(of: "fieldSelector").allSatisfy { object.member(at: $0.key)?.string == $0.value }
            && terms(of: "labelSelector").allSatisfy { term in
                guard let found = object["metadata"]?["labels"]?[term.key]?.string else { return false }
                return term.value == nil || term.value == found
            }
    }

    private func terms(of selector: String) -> [(key: String, value: String?)] {
        (query[selector] ?? "").split(separator: ",").map(Self.sides)
    }

    private static func sides(of term: Substring) -> (key: String, value: String?) {
        let sides = term.split(separator: "=", maxSplits: 1).map(String.init)
        return (sides[0], sides.dropFirst().first)
    }
}
