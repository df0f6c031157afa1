// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import KubeAPI
import NodeBuilders
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// What plans and rolling updates do about the labels and taints of enrolled machines.
@Suite(.tier(.integration)) struct EnrolledMarksTests {
    private static let name = "demo.example.com"
    private static let roll = "rolling-update cluster demo.example.com --instance-group nodes"
    private static let taint: JSONValue = ["key": "db", "value": "only", "effect": "NoExecute"]

    /// A site with a worker that runs a pod and has no marks, and whose group declares a taint that evicts pods.
    private func site() async throws -> Bench {
        var bench = try await Bench.withMetal()
        try await bench.exportJoin("--instance-group nodes --host 10.0.0.7 --machine rack2")
        try await report(in: bench)
        var node = TestKube.readyNode("rack2")
        node["status"]?["nodeInfo"] = ["bootID": "1"]
        bench.kube.nodes = [node]
        var system = TestSystem(nodes: ["rack2"])
        system.daemonSets["kube-proxy-arm64"] = TestSystem.workload("kube-proxy-arm64", app: "kube-proxy")
        bench.kube.system = system
        bench.kube.pods = [["metadata": ["name": "web", "namespace": "default"], "spec": ["nodeName": "rack2"]]]
        bench.clock = TestClock { [kube = bench.kube] _ in kube.edit("pods") { $0.removeAll { !$0.isLivePod } } }
        try await bench.edit("ig nodes", "  role:", "  taints: [\"db=only:NoExecute\", \"a:NoSchedule\"]\n  role:")
        return bench
    }

    /// Has the worker report that it runs the current generation.
    private func report(in bench: Bench) async throws {
        let generation = try await bench.repository.generations(of: Self.name).current()
        var status = AgentStatus.sample("rack2", .converged)
        (status.instanceGroup, status.generation) = ("nodes", generation.number)
        status.programDigest = try await NodeConfig("nodes/nodes.json", in: generation).ownNodeup?.sha256
        try await bench.report(status)
    }

    private func publish(in bench: Bench) async throws {
        try await bench.succeed("update cluster \(Self.name) --yes")
        try await report(in: bench)
    }

    private func hasTaint(in bench: Bench) -> Bool {
        bench.kube.nodes.first?["spec"]?["taints"]?.array?.contains(Self.taint) == true
    }

    @Test(arguments: ["update", "reconcile"]) func thePlanShowsWhatArrivesAndWhatWaits(command: String) async throws {
        let bench = try await site()
        let text = try await bench.succeed("\(command) cluster \(Self.name)")
        let marks = """
            Will change the labels and taints of Nodes:
              rack2
                + label kops.k8s.io/instancegroup=nodes
                + label node-role.kubernetes.io/node=
                + taint a:NoSchedule
                + taint db=only:NoExecute (waits for a rolling update)

            """
        #expect(text.contains(marks), "\(text)")
        #expect(text.contains("nodes: drain and update 1 machine"), "\(text)")
        #expect(text.contains("the taint db=only:NoExecute evicts pods)") && !text.contains("at once"), "\(text)")
        #expect(bench.kube.changes.isEmpty)
    }

    @Test func aPlanWithoutTheNodesSaysSo() async throws {
        var bench = try await site()
        bench.kubeFailure = "no route"
        let text = try await bench.succeed("update cluster \(Self.name)")
        #expect(text.contains("The Nodes cannot be read (no route)"), "\(text)")
    }

    @Test func theTaintArrivesOnceThePodsHaveLeft() async throws {
        let bench = try await site()
        try await publish(in: bench)
        let validate = "validate cluster \(Self.name)"
        #expect(await bench.run(validate).exited(2).text.contains("lacks db=only:NoExecute"))
        #expect(try await bench.succeed("reconcile cluster \(Self.name)").contains("drain and update 1 machine"))
        #expect(!hasTaint(in: bench))

        bench.kube.hooks.before = { [kube = bench.kube] request in
            guard request.body["spec"]?["taints"]?.array != nil else { return }
            #expect(kube.pods.isEmpty && kube.nodes.allSatisfy(\.isCordoned))
        }
        try await bench.succeed("\(Self.roll) --yes")
        #expect(hasTaint(in: bench) && bench.kube.nodes.allSatisfy { !$0.isCordoned })
        #expect(try await bench.succeed(Self.roll).contains("No rolling-update required."))
        #expect(await !bench.run(validate).exited(2).text.contains("lacks db=only:NoExecute"))
    }

    @Test func aDrainThatFailsBringsNoTaint() async throws {
        let bench = try await site()
        try await publish(in: bench)
        bench.kube.edit("pods") { $0[0]["metadata"]?["labels"] = ["app": "web"] }
        bench.kube.require(available: 1, withLabel: "app", "web")
        let result = await bench.run("\(Self.roll) --yes --drain-timeout 10s").exited(1)
        #expect(result.text.contains("rack2 could not be drained"), "\(result.text)")
        #expect(!hasTaint(in: bench))
    }
}
