// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

@Suite("validate")
struct ValidateTests {
    private let control = CloudInventory.Machine(
        name: "control-plane-local-a-1",
        instanceGroup: "control-plane-local-a",
        role: .controlPlane,
        zone: "local-a",
        address: "10.64.0.2",
        state: "running"
    )
    private let worker = CloudInventory.Machine(
        name: "nodes-1",
        instanceGroup: "nodes",
        role: .node,
        zone: "local-a",
        address: "10.64.0.3",
        state: "running"
    )

    private func node(
        _ name: String,
        ready: String = "True",
        message: String = "kubelet is posting ready status"
    )
        -> JSONValue
    {
        [
            "metadata": ["name": .string(name), "labels": ["kubernetes.io/hostname": .string(name)]],
            "status": ["conditions": [["type": "Ready", "status": .string(ready), "message": .string(message)]]],
        ]
    }

    private func pod(
        _ name: String,
        phase: String = "Running",
        ready: Bool = true,
        namespace: String = "kube-system"
    )
        -> JSONValue
    {
        [
            "metadata": ["name": .string(name), "namespace": .string(namespace)], "spec": [:],
            "status": ["phase": .string(phase), "containerStatuses": [["name": "main", "ready": .bool(ready)]]],
        ]
    }

    func healthy() async throws -> Bench { try await healthy(Bench.withCluster()) }

    func healthy(_ empty: Bench) async throws -> Bench {
        var bench = empty
        bench.cloud = TestCloud(machines: [control, worker])
        bench.kube = TestKube(
            nodes: [node("nodes-1"), node("control-plane-local-a-1")],
            pods: [
                pod("kube-apiserver"), pod("job", phase: "Succeeded", ready: false),
                pod("web", ready: false, namespace: "default"),
            ]
        )
        try await bench.report(.sample("nodes-1", .converged, done: 40, total: 40))
        for agent in ["nodeup", "protokube"] {
            try await bench.report(.sample("control-plane-local-a-1", .converged, agent: agent))
        }
        return bench
    }

    @Test("a working cluster", arguments: ["table", "yaml", "json"])
    func ready(format: String) async throws {
        let result = await (try healthy()).run("validate cluster demo.example.com -o \(format)")
        try expectGolden(result.text, "validate-ready-\(format).txt")
    }

    @Test("a cluster that takes no writes is not ready, though all in it looks as it did")
    func full() async throws {
        let bench = try await healthy()
        let failure = AgentFailure(code: "etcd-alarm-nospace", message: "etcd rejects writes")
        try await bench.report(
            .sample("control-plane-local-a-1", .converged, agent: "protokube", failure: failure)
        )
        let result = await bench.run("validate cluster demo.example.com")
        #expect(result.code == 2 && result.output.contains("[etcd-alarm-nospace]"), "\(result.text)")
    }

    @Test("every problem is a row, and failed agents include the remedy", arguments: ["table", "json"])
    func broken(format: String) async throws {
        var bench = try await healthy()
        bench.cloud = TestCloud(machines: [control])
        bench.kube.nodes = [node("control-plane-local-a-1", ready: "False", message: "container runtime is down")]
        bench.kube.pods = [
            pod("kube-dns", phase: "Pending"), pod("kube-proxy", ready: false), pod("kube-apiserver", phase: "Failed"),
        ]
        try await bench.report(
            .sample(
                "nodes-1",
                .failed,
                done: 12,
                total: 40,
                failure: AgentFailure(
                    code: "package-not-found",
                    message: "installing docker.io: no such\tpackage\nin any source",
                    hint: "add the source to the image"
                )
            )
        )
        let key = try StoreKey("demo.example.com/status/nodes-1/protokube.json")
        try await bench.store.write(Array("{".utf8), to: key, when: .always)
        let result = await bench.run("validate cluster demo.example.com -o \(format)")
        try expectGolden(result.text, "validate-broken-\(format).txt")
        #expect(result.code == 2)
    }

    @Test("another runtime than the declared one is a warning, and a pod that is left in the old one a problem")
    func runtimes() async throws {
        let bench = try await healthy()
        let declared = try await bench.repository.resolved("demo.example.com").containerRuntime.rawValue
        let other = declared == "docker" ? "containerd" : "docker"
        bench.kube.nodes[0]["status"]?["nodeInfo"] = ["containerRuntimeVersion": .string("\(other)://1.0")]
        let warned = await bench.run("validate cluster demo.example.com")
        #expect(warned.code == 0 && warned.text.contains("runs its pods in \(other)"), "\(warned.text)")
        let container: JSONValue = ["containerID": .string("\(declared)://1"), "state": ["running": [:]]]
        let left: JSONValue = [
            "metadata": ["name": "old", "namespace": "default"], "spec": ["nodeName": "nodes-1"],
            "status": ["containerStatuses": .array([container])],
        ]
        bench.kube.pods.append(left)
        let failed = await bench.run("validate cluster demo.example.com")
        #expect(failed.code == 2 && failed.output.contains("still runs in \(declared)"), "\(failed.text)")
    }

    @Test("a machine that has not joined shows its progress")
    func notJoined() async throws {
        let bench = try await healthy()
        bench.kube.nodes = [node("control-plane-local-a-1")]
        try await bench.report(.sample("nodes-1", .converging, done: 12, total: 40, activity: "package:docker.io"))
        let result = await bench.run("validate cluster demo.example.com")
        #expect(
            result.output.contains(
                "machine \"nodes-1\" has not yet joined cluster; nodeup converging, task 12 of 40: package:docker.io"
            )
        )
        #expect(result.code == 2)
    }

    @Test("if the API server does not answer, agents are still reported")
    func noAPI() async throws {
        var bench = try await healthy()
        bench.kubeFailure = "connection refused"
        try await bench.report(
            .sample(
                "control-plane-local-a-1",
                .failed,
                agent: "protokube",
                failure: AgentFailure(code: "etcd-identity", message: "m")
            )
        )
        let result = await bench.run("validate cluster demo.example.com")
        #expect(result.output.contains("the API server does not answer: connection refused"))
        #expect(result.output.contains("protokube failed: [etcd-identity] m"))
        #expect(result.code == 2)
    }

    @Test("a silent protokube is a problem, an old report of nodeup is not")
    func silentAgent() async throws {
        let bench = try await healthy()
        try await bench.report(.sample("nodes-1", .converged, age: 1e6))
        try await bench.report(.sample("control-plane-local-a-1", .converged, agent: "protokube", age: 100))
        try await bench.report(.sample("control-plane-removed-1", .converged, agent: "protokube", age: 1e6))
        let good = await bench.run("validate cluster demo.example.com")
        #expect(good.code == 0, "\(good.text)")
        try await bench.report(.sample("control-plane-local-a-1", .converged, agent: "protokube", age: 300))
        let bad = await bench.run("validate cluster demo.example.com")
        #expect(
            bad.output.contains("protokube has not reported for 5m; check systemctl status protokube on the machine")
        )
        #expect(bad.code == 2, "\(bad.text)")
    }

    @Test("a stopped machine is reported at once, and the suggested command starts it")
    func stopped() async throws {
        let bench = try await healthy()
        _ = await bench.run("toolbox stop nodes-1 --name demo.example.com")
        let result = await bench.run("validate cluster demo.example.com")
        let command = "toolbox start nodes-1 --name demo.example.com"
        #expect(
            result.code == 2
                && result.output.contains("machine \"nodes-1\" is stopped; start it with kopslite \(command)")
        )
        #expect(result.output.contains("nodes-1\t\t\tnode\t\tFalse"), "\(result.text)")
        #expect(await bench.run(command).code == 0)
        #expect(await bench.run("validate cluster demo.example.com").code == 0)
    }

    @Test("reports from before a machine was started again do not count")
    func restarted() async throws {
        var bench = try await healthy()
        #expect(await bench.run("validate cluster demo.example.com").code == 0)
        let now = Date(timeIntervalSince1970: 1_700_000_000)
        var machines = [control, worker]
        for index in machines.indices { machines[index].launched = now.addingTimeInterval(-3) }
        bench.cloud = TestCloud(machines: machines)
        bench.kube["leases"] = ["control-plane-local-a-1", "nodes-1"].map { name in
            let time = now.addingTimeInterval(-5).formatted(.iso8601)
            return [
                "metadata": ["name": .string(name), "namespace": "kube-node-lease"],
                "spec": ["renewTime": .string(time)],
            ]
        }
        let result = await bench.run("validate cluster demo.example.com")
        #expect(result.code == 2, "\(result.text)")
        #expect(result.output.contains("its kubelet has not reported since the machine started"))
    }

    @Test("a kubelet that has been silent for half a minute is a problem, even if its node is Ready")
    func silentKubelet() async throws {
        let bench = try await healthy()
        func lease(_ name: String, _ time: String) -> JSONValue {
            [
                "metadata": ["name": .string(name), "namespace": "kube-node-lease"],
                "spec": ["renewTime": .string("2031-01-01T00:00:\(time)Z")],
            ]
        }
        bench.kube["leases"] = [lease("control-plane-local-a-1", "30.123456"), lease("nodes-1", "10.123456")]
        #expect(await bench.run("validate cluster demo.example.com").code == 0)
        bench.kube["leases"][1] = lease("nodes-1", "00.123456")
        let result = await bench.run("validate cluster demo.example.com")
        #expect(result.code == 2 && result.output.contains("its kubelet has not reported for 30s"))
    }

    @Test("a Ready node whose agents have never reported is a problem")
    func speechless() async throws {
        var bench = try await Bench.withCluster()
        bench.cloud = TestCloud(machines: [control, worker])
        bench.kube.nodes = [node("nodes-1"), node("control-plane-local-a-1")]
        let result = await bench.run("validate cluster demo.example.com")
        #expect(result.code == 2)
        for agent in ["nodeup", "protokube"] {
            #expect(result.output.contains("\(agent) has not reported: [never-reported]"), "\(result.text)")
        }
    }

    @Test("leftovers of deleted machines are not a problem, and the suggested command removes them")
    func leftovers() async throws {
        let bench = try await healthy()
        try await bench.report(.sample("nodes-2", .failed))
        try await bench.store.write(
            Array("{".utf8),
            to: StoreKey("demo.example.com/status/nodes-3/nodeup.json"),
            when: .always
        )
        bench.kube.nodes.append(node("nodes-2", ready: "Unknown", message: "Kubelet stopped posting node status."))
        var orphan = pod("kube-proxy-nodes-2", ready: false)
        orphan["spec"] = ["nodeName": "nodes-2"]
        bench.kube.pods.append(orphan)
        let result = await bench.run("validate cluster demo.example.com")
        try expectGolden(result.text, "validate-leftovers.txt")
        for name in ["nodes-2", "nodes-3"] {
            #expect(await bench.run("delete instance \(name) --name demo.example.com --yes").code == 0)
        }
        #expect(await !bench.run("validate cluster demo.example.com").exited(0).output.contains("LEFTOVERS"))
        #expect(await bench.run("watch cluster demo.example.com --until-converged --timeout 1s").code == 0)
    }

    @Test("watch does not wait for undeclared machines")
    func watchedLeftover() async throws {
        let bench = try await healthy()
        try await bench.report(.sample("nodes-2", .failed))
        #expect(await bench.run("watch cluster demo.example.com --until-converged --timeout 1s").code == 0)
    }

    @Test("machines that no cloud launches count once they have reported and joined")
    func withoutCloud() async throws {
        var bench = try await healthy()
        bench.cloud = TestCloud()
        try await bench.report(.sample("control-plane-local-a-1", .converged, agent: "protokube"))
        let good = await bench.run("validate cluster demo.example.com")
        #expect(good.code == 0, "\(good.text)")
        bench.kube.nodes = [node("control-plane-local-a-1")]
        let gone = await bench.run("validate cluster demo.example.com").exited(2)
        #expect(gone.output.contains("InstanceGroup \"nodes\" did not have enough nodes 0 vs 1"), "\(gone.text)")
    }

    @Test("a failure of a converged agent is a warning", arguments: ["table", "yaml", "json"])
    func warned(format: String) async throws {
        let bench = try await healthy()
        let failure = AgentFailure(
            code: "addon-refused",
            message: "applying kube-dns: the API server refuses it",
            hint: "correct the add-on"
        )
        try await bench.report(
            .sample("control-plane-local-a-1", .converged, agent: "protokube", failure: failure)
        )
        let result = await bench.run("validate cluster demo.example.com -o \(format)")
        try expectGolden(result.text, "validate-warned-\(format).txt")
    }

    @Test("--wait ends as soon as the cluster is ready")
    func waits() async throws {
        var bench = try await healthy()
        let store = bench.store
        let key = try ClusterLayout(clusterName: "demo.example.com").status(of: "nodeup", on: "nodes-1")
        try await bench.report(.sample("nodes-1", .failed))
        let good = try AgentStatus.sample("nodes-1", .converged).encoded()
        bench.clock = TestClock { number in
            if number == 3 { _ = try? await store.write(good, to: key, when: .always) }
        }
        let result = await bench.run("validate cluster demo.example.com --wait 10m")
        #expect(result.code == 0, "\(result.text)")
        #expect(result.notes.split(separator: "\n").count == 1)
    }

    @Test("--wait gives up after the given time")
    func waitsNotForEver() async throws {
        let bench = try await healthy()
        try await bench.report(.sample("nodes-1", .failed))
        #expect(await bench.run("validate cluster demo.example.com --wait 1m").code == 2)
    }
}

@Suite("watch")
struct WatchTests {
    private func story(isTerminal: Bool) async throws -> Bench {
        var bench = try await Bench.withCluster()
        bench.isTerminal = isTerminal
        let teller = bench
        bench.clock = TestClock { number in
            try? await Self.tell(number, teller)
        }
        return bench
    }

    private static func tell(_ number: Int, _ bench: Bench) async throws {
        switch number {
        case 1: try await bench.report(.sample("nodes-1", .acquiring))
        case 2: try await bench.report(.sample("control-plane-local-a-1", .converging, done: 3, total: 60))
        case 4:
            try await bench.report(
                .sample(
                    "nodes-1",
                    .failed,
                    done: 12,
                    total: 40,
                    failure: AgentFailure(code: "disk-full", message: "writing /a: no space", hint: "grow the disk")
                )
            )
        case 5: try await bench.report(.sample("nodes-1", .converged, done: 40, total: 40))
        case 6: try await bench.report(.sample("control-plane-local-a-1", .converged, done: 60, total: 60))
        case 7: try await bench.report(.sample("control-plane-local-a-1", .converged, agent: "protokube"))
        default: break
        }
    }

    @Test("in a pipe, watch prints one line per change, and ends once all machines have converged")
    func pipe() async throws {
        let result = await (try story(isTerminal: false)).run("watch cluster demo.example.com --until-converged")
        try expectGolden(result.text, "watch-pipe.txt")
    }

    @Test("on a terminal, watch redraws the table in place")
    func terminal() async throws {
        let result = await (try story(isTerminal: true)).run("watch cluster demo.example.com --until-converged")
        try expectGolden(result.text.replacing("\u{1B}", with: "<ESC>"), "watch-terminal.txt")
    }

    @Test("a control plane with a silent protokube has not converged, however recent nodeup's report")
    func silentControlPlane() async throws {
        let bench = try await Bench.withCluster()
        try await bench.report(.sample("nodes-1", .converged, age: 1e6))
        try await bench.report(.sample("control-plane-local-a-1", .converged, age: 7200))
        try await bench.report(.sample("control-plane-local-a-1", .converged, agent: "protokube", age: 300))
        let line = "watch cluster demo.example.com --until-converged --timeout 3s"
        try expectGolden(await bench.run(line).text, "watch-silent.txt")
        try await bench.report(.sample("control-plane-local-a-1", .converged, agent: "protokube", age: 100))
        #expect(await bench.run(line).code == 0)
    }

    @Test("in a pipe, a changed age is not printed")
    func ages() async throws {
        let row = WatchView.Row(name: "a", role: "node", phase: "converged", age: "5s")
        var next = row
        next.age = "6s"
        #expect(!next.isNews(after: row) && row.isNews(after: nil))
        next.phase = "failed"
        #expect(next.isNews(after: row))
    }

    @Test("--timeout names the machines that have not converged")
    func timeout() async throws {
        let bench = try await Bench.withCluster()
        try await bench.report(.sample("control-plane-local-a-1", .converged))
        try await bench.report(.sample("control-plane-local-a-1", .converged, agent: "protokube"))
        let result = await bench.run("watch cluster demo.example.com --until-converged --timeout 30s")
        #expect(
            result.notes
                == "error: timed out before these machines converged: nodes-1 (silent); see kopslite validate cluster"
                + " demo.example.com\n"
        )
        #expect(result.code == 1)
    }

    @Test("a machine has converged once all its agents have")
    func allAgents() async throws {
        let bench = try await Bench.withCluster()
        try await bench.report(.sample("nodes-1", .converged))
        try await bench.report(.sample("control-plane-local-a-1", .converged))
        try await bench.report(.sample("control-plane-local-a-1", .waiting, agent: "protokube"))
        #expect(await bench.run("watch cluster demo.example.com --until-converged --timeout 3s").code == 1)
    }
}
