// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Machines

/// What `validate`, `watch` and rolling updates make of things that should exist.
@Suite struct SystemWorkloadTests {
    private static let control = "control-plane-local-a-1"
    private static let nodes = [control, "nodes-1"]

    private func validate(_ change: (inout TestSystem) -> Void) async throws -> Bench.Result {
        let bench = try await ValidateTests().healthy()
        bench.kube.nodes[1]["metadata"]?["labels"] = ["node-role.kubernetes.io/control-plane": ""]
        bench.kube.nodes[1]["spec"] = [
            "taints": [["key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"]]
        ]
        var system = TestSystem(nodes: Self.nodes)
        change(&system)
        bench.kube.system = system
        return await bench.run("validate cluster demo.example.com")
    }

    private func expectProblem(_ words: String, _ change: (inout TestSystem) -> Void) async throws {
        let result = try await validate(change)
        #expect(result.code == 2 && result.output.contains(words), "\(result.text)")
    }

    @Test func dnsWithoutAReadyPodIsAProblemWithItsCause() async throws {
        try await expectProblem("\"coredns\" does not exist") { $0.deployments = [:] }
        try await expectProblem("is scaled to zero") { $0.deployments["coredns"]?["spec"]?["replicas"] = 0 }
        try await expectProblem("has no pod: exceeded quota") { system in
            let condition: JSONValue = ["type": "ReplicaFailure", "message": "exceeded quota"]
            system.deployments["coredns"]?["status"]?["conditions"] = .array([condition])
            system.pods = system.pods.filter { !$0.key.hasPrefix("coredns") }
        }
        try await expectProblem("has no ready pod") { system in
            for name in ["coredns-a", "coredns-b"] {
                system.pods[name] = TestSystem.pod(name, app: "kube-dns", on: "nodes-1", isReady: false)
            }
        }
    }

    @Test func otherCriticalWorkloadsAndStaticPodsCount() async throws {
        try await expectProblem("Deployment \"csi\" has no pod") {
            $0.deployments["csi"] = TestSystem.workload("csi", app: "csi")
        }
        try await expectProblem("has no kube-scheduler pod") { $0.pods["kube-scheduler-\(Self.control)"] = nil }
        let result = try await validate { system in
            var resting = TestSystem.workload("csi", app: "csi")
            resting["spec"]?["replicas"] = 0
            system.deployments["csi"] = resting
            // No generation declares these.
            system.daemonSets = [:]
        }
        #expect(result.code == 0, "\(result.text)")
    }

    @Test func theGenerationsDaemonSetsBelongOnEveryNode() async throws {
        let bench = try await Bench.withGeneration()
        var system = TestSystem(nodes: Self.nodes)
        system.pods["kube-proxy-nodes-1"] = nil
        bench.kube.system = system
        let generation = try await bench.repository.generations(of: "demo.example.com").current()
        let builtIn = try await SystemWorkloads.builtIn(of: generation)
        let workloads = try await SystemWorkloads.read(from: bench.kube, builtIn: builtIn)
        let messages = workloads.absences(on: Self.nodes).map(\.message)
        #expect(messages.count == 1 && messages[0].hasPrefix("DaemonSet \"kube-proxy\" has no pod on nodes-1;"))
    }

    @Test func aDaemonSetIsOnlyMissedOnNodesOfItsArchitecture() async throws {
        let (names, proxy) = (["amd64", "arm64"], "kube-proxy-arm64")
        let kube = TestKube(system: TestSystem(nodes: names))
        kube.nodes = names.map { ["metadata": ["name": .string($0), "labels": ["kubernetes.io/arch": .string($0)]]] }
        kube.system?.daemonSets[proxy] = TestSystem.workload(proxy, app: proxy)
            .setting("spec.template.spec.nodeSelector", to: ["kubernetes.io/arch": "arm64"])
        let workloads = try await SystemWorkloads.read(from: kube, builtIn: [.init(kind: "DaemonSet", name: proxy)])
        #expect(workloads.absences(on: ["amd64"]).isEmpty)
        #expect(workloads.absences(on: names).first?.message.contains("has no pod on arm64;") == true)
    }

    @Test(arguments: [false, true])
    func aReplicaOnTheControlPlaneIsAwaitedIfProtokubeMovesIt(isTended: Bool) async throws {
        let result = try await validate { system in
            system.pods["coredns-a"] = TestSystem.pod("coredns-a", app: "kube-dns", on: Self.control)
            if isTended { system.deployments["coredns"]?["metadata"]?["annotations"] = ["kopslite.io/dns-moves": "0"] }
        }
        #expect(result.code == (isTended ? 2 : 0), "\(result.text)")
    }

    @Test(arguments: [false, true]) func aPendingPodFailsNothingIfItIsOptional(isOptional: Bool) async throws {
        var pod = TestSystem.pod("metrics-server-a", app: "metrics-server", on: Self.control)
        pod["spec"]?["priorityClassName"] = "system-cluster-critical"
        pod["status"] = ["phase": "Pending"]
        if isOptional { pod["metadata"]?["labels"]?["kopslite.io/optional"] = "true" }
        let bench = try await ValidateTests().healthy()
        bench.kube.pods.append(pod)
        let result = await bench.run("validate cluster demo.example.com")
        #expect(result.code == (isOptional ? 0 : 2), "\(result.text)")
    }

    @Test(.tier(.integration)) func aRollingUpdateDrainsNothingWhileDNSIsMissing() async throws {
        let world = try await FleetWorld(workers: 2)
        let names = await world.fleet.nodes.keys.sorted()
        var system = TestSystem(nodes: names)
        system.deployments = [:]
        await world.fleet.pretend(system: system)
        let roll = "rolling-update cluster demo.example.com --yes --force --instance-group-roles node"
        let result = await world.run("\(roll) --validation-timeout 5s")
        #expect(result.code != 0 && result.text.contains("\"coredns\" does not exist"), "\(result.text)")
        let log = await world.fleet.log
        #expect(!log.contains { $0.hasPrefix("delete") })
    }

    @Test(arguments: ["dedicated", "node.kubernetes.io/not-ready"])
    func aDrainDeletesDNSOnlyIfNoOtherNodeCouldRunIt(taint: String) async throws {
        let mark: JSONValue = ["key": .string(taint), "effect": "NoSchedule"]
        let worker: JSONValue = ["metadata": ["name": "nodes-1"], "spec": ["taints": .array([mark])]]
        let api = TestKube(
            nodes: [TestKube.readyNode("cp"), worker],
            pods: [TestSystem.pod("coredns-a", app: "kube-dns", on: "cp")]
        )
        api.require(available: 1, withLabel: "k8s-app", "kube-dns")
        _ = try await NodeDrain(api: api).empty(["cp"], deleting: [])
        #expect(api.removals.count == (taint == "dedicated" ? 1 : 0))
    }

    @Test func watchShowsAnErrorBesideAnOlderGenerationAndAnotherAgentsProgress() async throws {
        let bench = try await Bench.withCluster()
        try await bench.publish(generations: 2)
        try await bench.report(.sample("nodes-1", .converged, failure: AgentFailure(code: "first", message: "m")))
        try await bench.report(.sample(Self.control, .converged, failure: AgentFailure(code: "second", message: "m")))
        try await bench.report(.sample(Self.control, .converging, agent: "protokube"))
        let result = await bench.run("watch cluster demo.example.com --once").exited(0)
        #expect(result.output.contains("[first]") && result.output.contains("[second]"), "\(result.text)")
    }
}
