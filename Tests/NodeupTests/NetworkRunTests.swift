// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import HTTP
import KubeAPI
import NodeBuilders
import NodeOS
import NodeTesting
import Synchronization
import SystemPackage
import Testing

@testable import Nodeup

@Suite("what the pod network watches") struct NetworkRunTests {
    /// A server with two Nodes, whose published table has a third that tells the two sources apart.
    private final class Server: HTTPClient {
        let status: Int
        let isComplete: Bool
        let forbidsWatches = Mutex(false)
        let lists = Mutex<[String]>([])

        init(status: Int, isComplete: Bool) { (self.status, self.isComplete) = (status, isComplete) }

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            if request.url.contains("watch=1") {
                if forbidsWatches.withLock({ $0 }) { return HTTPResponse(status: 403, body: []) }
                for await _ in AsyncStream<Void>(bufferingPolicy: .unbounded, { _ in }) {}
                throw CancellationError()
            }
            let isOfNodes = request.url.contains("/nodes")
            lists.withLock { $0.append(isOfNodes ? "nodes" : "routes") }
            let nodes = (1...2).map { number -> JSONValue in
                let address: JSONValue = ["type": "InternalIP", "address": "10.0.0.\(number)"]
                return [
                    "metadata": ["name": "nodes-\(number)"], "spec": ["podCIDR": "100.96.\(number).0/24"],
                    "status": ["addresses": [address]],
                ]
            }
            let text = "nodes-1 100.96.1.0/24 10.0.0.1\nnodes-3 100.96.3.0/24 10.0.0.3\n"
            var shards: [JSONValue] = [["metadata": ["name": "routes-0"], "data": ["routes": .string(text)]]]
            if isComplete { shards.append(["metadata": ["name": "complete"]]) }
            let list: JSONValue = ["items": .array(isOfNodes ? nodes : shards)]
            return HTTPResponse(status: isOfNodes ? 200 : status, body: try list.encoded())
        }
    }

    @Test("a table that is forbidden for a moment is no reason to list the Nodes")
    func briefRefusal() async throws {
        let server = Server(status: 200, isComplete: true)
        server.forbidsWatches.withLock { $0 = true }
        let client = KubeClient(endpoint: "https://api", identity: TLSIdentity(authorities: ""), http: server)
        let watch = RouteWatch(pods: try #require(IPv4CIDR("100.96.0.0/11"))) { client }
        let (changes, change) = AsyncStream.makeStream(of: Void.self)
        let backoff = Backoff(first: .seconds(1), longest: .seconds(1))
        async let _ = watch.run(on: ContinuousClock(), backoff: backoff) { change.yield() }
        for await _ in changes where watch.failure != nil { break }
        #expect(server.lists.withLock { $0 } == ["routes"])
    }

    @Test(
        "the published table, and the Nodes only if that is forbidden or incomplete",
        arguments: [(200, true, 3), (200, false, 2), (403, true, 2)]
    )
    func source(status: Int, isComplete: Bool, peer: Int) async throws {
        let (server, node) = (Server(status: status, isComplete: isComplete), FakeNode())
        await node.change { $0.putDirectory("/run") }
        let programs = TestPrograms(batchesOn: node)
        let (lines, line) = AsyncStream.makeStream(of: String.self)
        var inputs = Fixture.inputs("nodes-1", "10.0.0.1")
        inputs.config.enforcesPolicies = true
        if isComplete { await node.change { $0.put("", at: PolicyPlugin.path) } }
        let enforcing = inputs
        let client = KubeClient(endpoint: "https://api", identity: TLSIdentity(authorities: ""), http: server)
        async let _ = NetworkRun(inputs: enforcing, node: node, runner: programs, clock: ContinuousClock()) {
            line.yield($0)
        }
        .run { client }
        #expect(await lines.first { @Sendable _ in true }?.contains("up to date") == true)
        #expect(
            programs.lines.filter { $0.contains(" via ") } == [
                "ip route replace 100.96.\(peer).0/24 via 10.0.0.\(peer) proto 87"
            ]
        )
        #expect(server.lists.withLock { $0.contains("nodes") } == (peer == 2))
        // A plugin that is not there would keep all pods from starting.
        #expect(try await node.text(at: CNIConfiguration.path)?.contains(CNIConfiguration.policyPlugin) == isComplete)
    }
}
