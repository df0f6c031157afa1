// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import HTTP
import KubeAPI
import Synchronization
import Testing

@testable import Protokube
@testable import TurnTesting

/// How protokube moves the replicas of the cluster's DNS.
@Suite struct DNSPlacementTests {
    /// An API server with the DNS Deployment; its nodes are control planes if named `cp…`, and tainted if `gpu…`.
    ///
    /// `site` is a control plane that runs pods, `sick` is ready with a fault, `off` is silent, and `back` has just returned.
    private final class Cluster: HTTPClient {
        struct State: Sendable {
            var nodes: [String]
            /// The node of each replica; a replica is named by its index.
            var places: [String]
            /// Where the scheduler puts the next replicas; after those, back where they were.
            var choices: [String] = []
            var unready: Set<Int> = []
            /// The replicas that all nodes name as stale.
            var stale: Set<Int> = []
            /// Whether successors become ready.
            var recovers = true
            var deletions = 0
            var deployment: JSONValue = [:]
            var evictions = 0
        }

        private let box: Mutex<State>
        var state: State { box.withLock { $0 } }

        init(_ state: State) {
            var state = state
            let count = JSONValue.int(state.places.count)
            state.deployment = [
                "metadata": ["name": "coredns"], "spec": ["replicas": count], "status": ["updatedReplicas": count],
            ]
            box = Mutex(state)
        }

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            let path = String(request.url.prefix { $0 != "?" })
            var body: JSONValue = [:]
            if !request.body.isEmpty { body = try JSONValue(parsing: request.body) }
            if request.method == "DELETE" { body = "delete" }
            let sent = body
            let document: JSONValue = box.withLock { Self.answer(path, sent, &$0) }
            return HTTPResponse(status: 200, body: try document.encoded())
        }

        private static func answer(_ path: String, _ body: JSONValue, _ state: inout State) -> JSONValue {
            if path.hasSuffix("/nodes") {
                let patch = NodeAnnotation.naming(staleDNS: state.stale.map { "\($0)" })
                return ["items": .array(state.nodes.map { node($0).merged(with: patch) })]
            }
            if body == "delete", let index = Int(path.suffix(1)) {
                state.deletions += 1
                state.stale.remove(index)
                state.unready.remove(index)
                if !state.choices.isEmpty { state.places[index] = state.choices.removeFirst() }
            }
            if path.hasSuffix("/pods") {
                let now = state
                let pods = now.places.indices.map { pod($0, on: now.places[$0], isReady: !now.unready.contains($0)) }
                return ["items": .array(pods)]
            }
            if path.hasSuffix("/eviction"), let index = Int(body["metadata"]?["name"]?.string ?? "") {
                state.evictions += 1
                state.stale.remove(index)
                if !state.recovers { state.unready.insert(index) }
                if !state.choices.isEmpty {
                    let choice = state.choices.removeFirst()
                    state.places[index] = choice
                }
            }
            guard path.hasSuffix("/coredns") else { return [:] }
            state.deployment = state.deployment.merged(with: body)
            return state.deployment
        }

        private static func status(isReady: Bool) -> JSONValue {
            let condition: JSONValue = ["type": "Ready", "status": .string(isReady ? "True" : "False")]
            return ["conditions": .array([condition])]
        }

        private static func node(_ name: String) -> JSONValue {
            let key = name.hasPrefix("cp") ? "node-role.kubernetes.io/control-plane" : "dedicated"
            let taint: JSONValue = ["key": .string(key), "effect": "NoSchedule"]
            let taints: [JSONValue] = name.hasPrefix("cp") || name.hasPrefix("gpu") ? [taint] : []
            let spec: JSONValue = ["taints": .array(taints)]
            let labels: JSONValue = name == "site" ? ["node-role.kubernetes.io/control-plane": ""] : [:]
            var ready: JSONValue = ["type": "Ready", "status": name == "off" ? "Unknown" : "True"]
            if name == "back" { ready["lastTransitionTime"] = "1970-01-01T01:00:00Z" }
            let fault: JSONValue = ["type": "MachineUnhealthy", "status": name == "sick" ? "True" : "False"]
            return [
                "metadata": ["name": .string(name), "labels": labels], "spec": spec,
                "status": ["conditions": [ready, fault]],
            ]
        }

        private static func pod(_ index: Int, on node: String, isReady: Bool) -> JSONValue {
            let labels: JSONValue = ["k8s-app": "kube-dns"]
            let metadata: JSONValue = ["name": .string("\(index)"), "namespace": "kube-system", "labels": labels]
            return ["metadata": metadata, "spec": ["nodeName": .string(node)], "status": status(isReady: isReady)]
        }
    }

    /// The cluster after the step has run many times.
    private func outcome(_ state: Cluster.State, nodesAge: Double = 60) async throws -> Cluster.State {
        let cluster = Cluster(state)
        let identity = TLSIdentity(authorities: "authority", certificate: "certificate", privateKey: "key")
        let client = KubeClient(endpoint: "https://api.example.com", identity: identity, http: cluster)
        var step = DNSPlacementStep(
            client: { client },
            pods: { try await client.list("/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-dns") },
            nodes: {
                try await client.list("/api/v1/nodes").map { node in
                    var node = node
                    node["metadata"]?["creationTimestamp"] = "1970-01-01T00:00:00Z"
                    return node
                }
            },
            decides: { true }
        )
        step.now = { Date(timeIntervalSince1970: nodesAge) }
        for _ in 0..<20 { try await step.converge(SilentObserver()) }
        return cluster.state
    }

    @Test(arguments: [["a", "a"], ["a", "b"]])
    func replicasLeaveTheOnlyControlPlane(workers: [String]) async throws {
        let nodes = ["cp"] + Set(workers).sorted()
        let end = try await outcome(Cluster.State(nodes: nodes, places: ["cp", "cp"], choices: workers))
        #expect(end.places == workers && end.evictions == 2)
        #expect(end.deployment["metadata"]?["annotations"]?["kopslite.io/dns-moves"]?.string == "0")
    }

    @Test(arguments: [(["site", "site"], "a"), (["a", "a"], "site"), (["a", "b"], "site")])
    func aControlPlaneThatRunsPodsKeepsOneReplica(places: [String], choice: String) async throws {
        let end = try await outcome(Cluster.State(nodes: ["site", "a", "b"], places: places, choices: [choice]))
        #expect(end.places == [choice, places[1]] && end.evictions == 1)
    }

    @Test func replicasLeaveAWorkerWithAFault() async throws {
        let end = try await outcome(
            Cluster.State(nodes: ["site", "sick"], places: ["sick", "sick"], choices: ["site"])
        )
        // The scheduler would put the other one back.
        #expect(end.places == ["site", "sick"] && end.evictions == 1)
    }

    @Test(arguments: [(3630.0, 0), (3670, 1)])
    func aWorkerThatIsBackGetsTheTimeToReportAFault(time: Double, evictions: Int) async throws {
        let state = Cluster.State(nodes: ["site", "back"], places: ["site", "site"], choices: ["back"])
        #expect(try await outcome(state, nodesAge: time).evictions == evictions)
    }

    @Test(arguments: [["off", "off"], ["cp", "off"]])
    func aSilentNodeLosesAReplicaOnlyIfNoOtherServes(places: [String]) async throws {
        let end = try await outcome(Cluster.State(nodes: ["cp", "off"], places: places, choices: ["cp", "cp"]))
        #expect(end.places == ["cp", "off"] && end.deletions == (places[0] == "off" ? 1 : 0))
    }

    @Test func nothingMovesToANodeThatHasJustRegistered() async throws {
        let state = Cluster.State(nodes: ["cp", "a"], places: ["cp", "cp"], choices: ["a", "a"])
        #expect(try await outcome(state, nodesAge: 2).evictions == 0)
    }

    @Test func replicasOnOneWorkerPartWhenThereIsAnother() async throws {
        let end = try await outcome(Cluster.State(nodes: ["cp", "a", "b"], places: ["a", "a"], choices: ["b"]))
        #expect(end.places == ["b", "a"] && end.evictions == 1)
    }

    @Test func nothingMovesWithoutABetterPlaceOrWhileAReplicaIsNotReady() async throws {
        let states = [
            Cluster.State(nodes: ["cp"], places: ["cp", "cp"]),
            Cluster.State(nodes: ["site", "a", "b"], places: ["site", "a"]),
            Cluster.State(nodes: ["site", "sick"], places: ["site", "site"]),
            Cluster.State(nodes: ["cp", "sick", "a"], places: ["cp", "a"]),
            Cluster.State(nodes: ["cp", "gpu"], places: ["cp", "cp"]),
            Cluster.State(nodes: ["cp1", "cp2", "cp3", "a"], places: ["cp1", "a"]),
            Cluster.State(nodes: ["cp", "a"], places: ["cp", "a"], unready: [1]),
        ]
        for state in states {
            let end = try await outcome(state)
            #expect(end.evictions == 0, "\(state.nodes)")
        }
    }

    @Test func aSchedulerThatPutsReplicasBackEndsTheMoves() async throws {
        let end = try await outcome(Cluster.State(nodes: ["cp", "a"], places: ["cp", "cp"]))
        #expect(end.evictions == 4)
    }

    @Test(arguments: [true, false]) func staleReplicasAreReplacedOneAtATime(recovers: Bool) async throws {
        let end = try await outcome(
            Cluster.State(nodes: ["a", "b"], places: ["a", "b"], stale: [0, 1], recovers: recovers)
        )
        #expect(end.evictions == (recovers ? 2 : 1) && end.deletions == 0)
    }

    @Test func staleReplicasThatCrashWaitForNothing() async throws {
        let end = try await outcome(
            Cluster.State(nodes: ["a", "b"], places: ["a", "b"], unready: [0, 1], stale: [0, 1])
        )
        #expect(end.evictions == 0 && end.deletions == 2)
    }

    @Test(arguments: [true, false]) func anOnlyReplicaMovesByARollout(isStale: Bool) async throws {
        let state = Cluster.State(nodes: ["cp", "a"], places: [isStale ? "a" : "cp"], stale: isStale ? [0] : [])
        let end = try await outcome(state)
        let marks = end.deployment["spec"]?["template"]?["metadata"]?["annotations"]?.object
        #expect(end.evictions == 0 && marks?.count == 1)
    }
}
