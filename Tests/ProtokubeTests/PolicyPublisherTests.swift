// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import NodeTesting
import Policies
import Testing

@testable import KubeAPI
@testable import Protokube

@Suite(.timeLimit(.minutes(2))) struct PolicyPublisherTests {
    /// Lists what it has, and keeps ConfigMaps with the server's checks of versions; its watches stay silent.
    private actor Server: HTTPClient {
        var maps: [String: JSONValue] = [:]
        var log: [String] = []
        private var policies: [JSONValue] = []
        private var refused: [String] = []
        private var nodes: [JSONValue] = []
        private var version = 100

        func prepare(_ policies: [JSONValue], refusing refused: [String] = []) {
            (self.policies, self.refused, log) = (policies, refused, [])
        }

        func addEnforcingNode() {
            nodes = [["metadata": ["name": "n", "annotations": .object([Enforcement.annotation: "idle"])]]]
        }

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            if request.url.contains("watch=1") {
                for await _ in AsyncStream<Void>(bufferingPolicy: .unbounded, { _ in }) {}
                throw CancellationError()
            }
            var object = request.body.isEmpty ? [:] : try JSONValue(parsing: request.body)
            let last = String(request.url.prefix { $0 != "?" }.split(separator: "/").last ?? "")
            let name = object["metadata"]?["name"]?.string ?? last
            log.append("\(request.method) \(name)")
            if refused.contains(name) { return HTTPResponse(status: 500) }
            if request.method == "GET" {
                let items = [
                    "configmaps": Array(maps.values), "nodes": nodes, "networkpolicies": policies,
                    "pods": PolicyPublisherTests.pods,
                ]
                object = ["metadata": ["resourceVersion": "\(version)"], "items": .array(items[name] ?? [])]
            } else if name != "events" {
                let stated = (object["preconditions"] ?? object["metadata"])?["resourceVersion"]
                guard stated == maps[name]?["metadata"]?["resourceVersion"] else { return HTTPResponse(status: 409) }
                version += 1
                object["metadata"]?["resourceVersion"] = "\(version)"
                maps[name] = request.method == "DELETE" ? .none : object
            }
            return HTTPResponse(status: 200, body: try object.encoded())
        }
    }

    private static let pods = ["a", "b"].map { name -> JSONValue in
        ["metadata": ["name": "p", "namespace": .string(name), "uid": "u"], "spec": ["nodeName": "of-\(name)"]]
    }
    private let server = Server()
    private let first = PolicyConfigMaps.name(for: "of-a")
    private let second = PolicyConfigMaps.name(for: "of-b")
    private var client: KubeClient {
        KubeClient(endpoint: "https://api", identity: TLSIdentity(authorities: ""), http: server)
    }

    private static func policy(in namespace: String) -> JSONValue {
        [
            "metadata": ["name": "closed", "namespace": .string(namespace)],
            "spec": ["podSelector": [:], "policyTypes": ["Ingress"]],
        ]
    }

    @discardableResult
    private func write(
        _ namespaces: [String],
        at versions: [String] = ["50"],
        limit: Int = 9999
    ) async throws -> Set<String> {
        let resolver = PolicyResolver(policies: namespaces.map(Self.policy), pods: Self.pods, namespaces: [])
        let found = await server.maps
        return try await PolicyWriter(
            maps: StampedConfigMaps(stamp: PolicyWriter.stamp, versions: versions),
            found: { found },
            client: client
        ).write(PolicyPublication(resolver, sizeLimit: limit), of: [:])
    }

    /// Runs a publisher until a condition holds.
    private func run(isEnabled: Bool = true, until isDone: (PolicyPublisher) async -> Bool) async throws {
        let nodes = Informer("/api/v1/nodes", fields: .all) { [client] in client }
        async let _ = nodes.run(on: ContinuousClock(), backoff: WatchedObjects.backoff) {}
        try await until { nodes.current != nil }
        let publisher = PolicyPublisher(nodes: nodes) { [client] in client }
        try publisher.keep(PolicyPublisher.Settings(isEnabled: isEnabled))
        async let _ = publisher.run(on: ContinuousClock())
        try await until { await isDone(publisher) }
    }

    @Test func theListOfNamespacesGrowsLastAndShrinksFirst() async throws {
        try await write(["a"])
        try await write(["a"])
        try await write(["a", "b"])
        #expect(await server.log == ["POST \(first)", "POST policies", "POST \(second)", "PUT policies"])
        await server.prepare([])
        try await write(["b"])
        #expect(await server.log.prefix(2) == ["PUT policies", "DELETE \(first)"])
    }

    @Test func aControlPlaneThatLagsInAnyWatchOpensNothing() async throws {
        try await write(["a"], at: ["50", "60", "70"])
        for versions in [["49"], ["51", "61", "69"]] { #expect(try await write([], at: versions).count == 2) }
        #expect(await server.maps.count == 2)
        #expect(try await write([], at: ["51"]).isEmpty)
        #expect(await server.maps.isEmpty)
    }

    @Test func oneRefusalHoldsUpNoOtherMachine() async throws {
        await server.prepare([], refusing: [first])
        await #expect(throws: KubeError.self) { try await write(["a", "b"]) }
        #expect(await Set(server.maps.keys) == [second, "policies"])
    }

    @Test func anOversizedPolicyGetsOneEvent() async throws {
        for _ in 1...2 { try await write(["a"], limit: 10) }
        #expect(await server.log.count { $0 == "POST events" } == 1)
        #expect(await server.maps["policies-oversized"]?["data"]?["v1"] == #"["a/closed"]"#)
    }

    @Test(arguments: [true, false])
    func withoutPoliciesNoPodIsWatchedAndNothingStays(isEnabled: Bool) async throws {
        try await write(["a"])
        await server.prepare(isEnabled ? [] : [Self.policy(in: "a")])
        try await run(isEnabled: isEnabled) { _ in await server.maps.isEmpty }
        #expect(await !server.log.contains("GET pods"))
    }

    @Test("a policy is published, also by a control plane that waits for its turn", arguments: [true, false])
    func firstPolicy(isEnabled: Bool) async throws {
        await server.prepare([Self.policy(in: "b")])
        if !isEnabled { await server.addEnforcingNode() }
        try await run(isEnabled: isEnabled) { _ in await Set(server.maps.keys) == [second, "policies"] }
    }

    @Test(arguments: ["networkpolicies", "namespaces", "pods"])
    func whatCannotBeListedChangesNothingAndIsReported(collection: String) async throws {
        try await write(["a"])
        await server.prepare([Self.policy(in: "b")], refusing: [collection])
        try await run { publisher in
            let failed = (try? publisher.keep(PolicyPublisher.Settings(isEnabled: true))) == nil
            return await server.log.count { $0 == "GET \(collection)" } > 1 && failed
        }
        #expect(await server.log.allSatisfy { $0.hasPrefix("GET") })
    }
}
