// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import HTTP
import KubeAPI
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import TurnTesting
@testable import Validation

/// What `validate` says about the way from the API server to kubelets.
struct KubeletReachTests {
    private static let control = "control-plane-local-a-1"

    private func node(_ name: String, ready: String = "True", since: String = "2023-11-14T20:00:00Z") -> JSONValue {
        let labels: JSONValue = name == Self.control ? ["node-role.kubernetes.io/control-plane": ""] : [:]
        let condition: JSONValue = ["type": "Ready", "status": .string(ready), "lastTransitionTime": .string(since)]
        return ["metadata": ["name": .string(name), "labels": labels], "status": ["conditions": [condition]]]
    }

    /// The Nodes are the workers in their order, and then the control plane.
    private func site(workers: Int = 2, renews: Bool = true, hidden: Set<String>) async throws -> Bench {
        var bench = try await Bench.withCluster("--zones local-a --node-count \(workers)")
        let names = (1...workers).map { "nodes-\($0)" } + [Self.control]
        bench.cloud = TestCloud(
            machines: names.enumerated().map { number, name in
                CloudInventory.Machine(
                    name: name,
                    instanceGroup: name == Self.control ? "control-plane-local-a" : "nodes",
                    role: name == Self.control ? .controlPlane : .node,
                    zone: "local-a",
                    address: "10.64.0.\(number + 2)",
                    state: "running"
                )
            }
        )
        for name in names { try await bench.report(.sample(name, .converged)) }
        try await bench.report(.sample(Self.control, .converged, agent: "protokube"))
        let kube = bench.kube
        kube.nodes = names.map { node($0) }
        kube["leases"] = names.map { name -> JSONValue in
            [
                "metadata": ["name": .string(name), "namespace": "kube-node-lease"],
                "spec": ["renewTime": "2023-11-14T22:13:20.000000Z"],
            ]
        }
        kube.hooks.kubelet = { !hidden.contains($0) }
        kube.hooks.after = { [weak kube] request in
            guard renews, request.path.contains("/kube-node-lease/leases/") else { return }
            let time = JSONValue.string("2023-11-14T22:13:20.\(UInt64.random(in: 0 ... .max))Z")
            kube?.edit("leases") { leases in leases = leases.map { $0.merged(with: ["spec": ["renewTime": time]]) } }
        }
        return bench
    }

    private func report(_ bench: Bench, judgesPaths: Bool = true) async throws -> ValidationReport {
        let cluster = try await bench.repository.resolved("demo.example.com")
        return try await .validating(cluster, in: bench.repository, world: bench, judgesPaths: judgesPaths)
    }

    @Test func aFirewallIsNamedOnItsNode() async throws {
        let found = try await report(site(hidden: ["nodes-2"]))
        #expect(found.problems.map(\.name) == ["nodes-2"])
        #expect(found.problems.allSatisfy { $0.message.contains("TCP port 10250") && $0.unreadyNode == "nodes-2" })
    }

    @Test func theServersWordsChooseTheRemedy() async throws {
        let bench = try await site(workers: 1, hidden: [])
        let words = "GET /: error dialing backend: remote error: tls: internal error"
        bench.kube.hooks.kubelet = { node in
            if node == "nodes-1" { throw KubeError(code: 500, reason: "InternalError", message: words) }
            return true
        }
        let problem = try #require(try await report(bench).problems.first)
        #expect(problem.name == "nodes-1" && problem.message.contains("tls: internal error; kubelet needs an approved"))
    }

    @Test(arguments: [["nodes-1", "nodes-2"], ["nodes-1", "nodes-2", "control-plane-local-a-1"]])
    func withoutAnyWorkerTheControlPlaneIsBlamed(hidden: [String]) async throws {
        let problems = try await report(site(hidden: Set(hidden))).problems
        #expect(problems.map(\.kind) == ["Cluster"])
        #expect(problems.allSatisfy { $0.message.hasPrefix("the control plane's way") })
    }

    @Test func aKubeletThatRestartsIsNoFault() async throws {
        let (bench, asked) = (try await site(hidden: []), Bench.Recorder())
        bench.kube.hooks.kubelet = { node in
            defer { asked.add(node) }
            return asked.all.contains(node)
        }
        #expect(try await report(bench).problems == [])
    }

    @Test func aMachineThatHasJustGoneDownIsOnlyUnchecked() async throws {
        let found = try await report(site(renews: false, hidden: ["nodes-2"]))
        #expect(found.isValid && found.warnings.contains { $0.message.contains("could not be checked on nodes-2") })
    }

    @Test(arguments: [403, 429]) func aRefusalIsOnlyUnchecked(code: Int) async throws {
        let bench = try await site(hidden: [])
        bench.kube.hooks.kubelet = { _ in throw KubeError(code: code, reason: "", message: "not nodes/proxy") }
        let found = try await report(bench)
        #expect(found.isValid && found.warnings.count { $0.message.contains("not nodes/proxy") } == 1)
    }

    @Test(arguments: ["unready", "new", "drained", "converging", "closed"])
    func someKubeletsNeedNotAnswer(state: String) async throws {
        var bench = try await site(hidden: ["nodes-1"])
        let drain: JSONValue = [
            "metadata": ["annotations": .object([NodeAnnotation.updateCordon: "true"])],
            "spec": ["unschedulable": true],
        ]
        switch state {
        case "unready": bench.kube.nodes[0] = node("nodes-1", ready: "False")
        case "new": bench.kube.nodes[0] = node("nodes-1", since: "2023-11-14T22:13:00Z")
        case "drained": bench.kube.nodes[0] = node("nodes-1").merged(with: drain)
        case "converging": try await bench.report(.sample("nodes-1", .converging))
        default: try await bench.edit("ig nodes", "  role:", "  kubelet: {extraConfig: {enableServer: false}}\n  role:")
        }
        let found = try await report(bench)
        #expect(!(found.problems + found.warnings).contains { $0.message.contains(/API server|cordoned/) })
    }

    @Test func aLargeClusterIsSampled() async throws {
        let (bench, asked) = (try await site(workers: 25, hidden: []), Bench.Recorder())
        bench.kube.hooks.kubelet = { node in
            asked.add(node)
            return true
        }
        #expect(try await report(bench).problems == [])
        #expect((1...3).contains(asked.all.count))
    }

    @Test func aBrokenPathHoldsUpNoChange() async throws {
        let bench = try await site(hidden: ["nodes-2"])
        var status = AgentStatus.sample("nodes-1", .converged)
        status.health = HealthReport(
            .failed,
            reasons: [AgentFailure(code: AgentFailure.pathCode, message: "packets are lost")]
        )
        try await bench.report(status)
        #expect(try await Set(report(bench).problems.map(\.name)).isSuperset(of: ["nodes-1", "nodes-2"]))
        let found = try await report(bench, judgesPaths: false)
        #expect(found.isValid && found.warnings.contains { $0.message.contains("[path-broken]") })
    }

    @Test func aCordonIsAWarning() async throws {
        let bench = try await site(hidden: [])
        bench.kube.nodes[0] = node("nodes-1").merged(with: ["spec": ["unschedulable": true]])
        let found = try await report(bench)
        #expect(found.isValid && found.warnings.contains { $0.message.hasSuffix("kubectl uncordon nodes-1") })
    }

    /// A plain request would take the connection that the API server has had since before the firewall.
    @Test(arguments: [404, nil] as [Int?]) func theServerIsMadeToDialAnew(status: Int?) async throws {
        var http = RepositoryHTTP()
        http.intercept = { request in
            #expect(request.headers.contains { $0.name == "Upgrade" } && request.timeouts.total == .seconds(3))
            guard let status else { throw FetchError(.transient, code: "timeout", "no answer") }
            return HTTPResponse(status: status, body: Array("404 page not found".utf8))
        }
        let identity = TLSIdentity(authorities: "", certificate: "", privateKey: "")
        let api = LiveKubeAPI(clients: [KubeClient(endpoint: "https://api", identity: identity, http: http)])
        #expect(try await api.reachesKubelet(of: "a", within: .seconds(3)) == (status != nil))
    }
}
