// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import HTTP
import Synchronization
import SystemPackage

@testable import TurnTesting

extension HTTPResponse {
    /// An API server's answer to a check that passes.
    static let healthy = HTTPResponse(status: 200, body: Array("ok".utf8))
    /// An API server's answer for an object that does not exist.
    static let absent = HTTPResponse(status: 404, body: Array(#"{"kind":"Status","reason":"NotFound"}"#.utf8))
}

/// A minimal etcd and API server behind one HTTP client.
final class FakeControlPlane: HTTPClient {
    private struct State {
        var isEtcdHealthy = true
        var isAPIReady = true
        var objects: [String: JSONValue] = [:]
        var version = 0
    }

    private let state = Mutex(State())
    /// Runs whenever etcd reports its status.
    private let serves: @Sendable () async -> Void

    init(serves: @escaping @Sendable () async -> Void = {}) { self.serves = serves }

    /// The paths of all objects, sorted.
    var paths: [String] { state.withLock { $0.objects.keys.sorted() } }
    func setEtcdHealthy(_ healthy: Bool) { state.withLock { $0.isEtcdHealthy = healthy } }
    func setAPIReady(_ ready: Bool) { state.withLock { $0.isAPIReady = ready } }
    func object(_ path: String) -> JSONValue? { state.withLock { $0.objects[path] } }
    func put(_ object: JSONValue, at path: String) { state.withLock { $0.objects[path] = object } }

    private var nodes: [JSONValue] {
        state.withLock { state in state.objects.filter { $0.key.hasPrefix("/api/v1/nodes/") }.map(\.value) }
    }

    func send(_ request: HTTPRequest) async throws -> HTTPResponse {
        guard request.identity?.certificate != nil else { return HTTPResponse(status: 401) }
        if request.url == "https://\(Bench.boot.address):2379/v3/maintenance/status" {
            await serves()
            return answer(Self.status(leader: state.withLock(\.isEtcdHealthy) ? "7" : "0"))
        }
        if request.url == "https://\(Bench.boot.address):2379/v3/maintenance/alarm" { return answer([:]) }
        guard request.url.hasPrefix("https://127.0.0.1:443/") else {
            throw FetchError(.transient, code: "connection-refused", "nothing listens at \(request.url)")
        }
        let path = String(request.url.dropFirst("https://127.0.0.1:443".count).prefix { $0 != "?" })
        if request.url.contains("watch=1") {
            for await _ in AsyncStream<Void>(bufferingPolicy: .unbounded, { _ in }) {}
            throw CancellationError()
        }
        if path.hasSuffix("/kopslite-routes/configmaps"), request.method == "GET" { return answer(["items": []]) }
        if path == "/readyz" { return state.withLock(\.isAPIReady) ? .healthy : HTTPResponse(status: 503) }
        if path == "/api/v1/nodes" { return answer(["kind": "NodeList", "items": .array(nodes)]) }
        if path.hasSuffix("/certificatesigningrequests") { return answer(["items": []]) }
        if path == "/api/v1" { return answer(Self.resources) }
        if request.method == "PATCH" { return try patch(path, with: JSONValue(parsing: request.body)) }
        return object(path).map { answer($0) } ?? .absent
    }

    private func patch(_ path: String, with patch: JSONValue) -> HTTPResponse {
        let result = state.withLock { state in
            var object = (state.objects[path] ?? [:]).merged(with: patch)
            object["metadata"]?["resourceVersion"] = state.objects[path]?["metadata"]?["resourceVersion"]
            if object != state.objects[path] {
                state.version += 1
                object["metadata"]?["resourceVersion"] = .string("\(state.version)")
            }
            state.objects[path] = object
            return object
        }
        return answer(result)
    }

    private func answer(_ document: JSONValue) -> HTTPResponse {
        HTTPResponse(status: 200, body: (try? document.encoded()) ?? [])
    }

    private static func status(leader: JSONValue) -> JSONValue {
        [
            "header": ["cluster_id": "5", "member_id": "7", "revision": "1", "raft_term": "2"], "version": "3.4.23",
            "dbSize": "20480", "leader": leader, "raftIndex": "4", "raftTerm": "2", "raftAppliedIndex": "4",
        ]
    }

    private static let resources: JSONValue = [
        "kind": "APIResourceList",
        "resources": [
            ["kind": "ConfigMap", "name": "configmaps", "namespaced": true],
            ["kind": "Secret", "name": "secrets", "namespaced": true],
            ["kind": "Node", "name": "nodes", "namespaced": false],
        ],
    ]
}
