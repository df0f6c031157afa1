// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import Foundation
import NodeAPI
import NodeOS
import NodeTasks
import NodeTesting
import PKI
import SystemPackage
import Testing

@testable import NodeBuilders
@testable import Nodeup

@Suite("a worker with the runtime from its archives") struct RuntimeReleaseTests {
    private var inputs = Fixture.inputs("nodes-1", "10.0.0.20")
    private var machine = Fixture.machine

    init() {
        for name in ["containerd", "runc", "pause", "kube-proxy", "kube-dns", "app", "kubectl"] {
            let text = "bin/\(name)\tprogram\n"
            let image = ["containerd", "runc", "kubectl"].contains(name) ? nil : "registry.example.com/\(name):1"
            inputs.config.assets[name] = Asset(sha256: text.utf8.sha256, sources: [], image: image)
            machine.put(text, at: NodeInputs.cache.appending(text.utf8.sha256))
        }
        machine.images["containerd"] = []
        inputs.facts.lacksRuntimePackages = true
        inputs.facts.cgroupVersion = 1
    }

    private func baked() async throws -> FakeNode {
        let node = FakeNode(machine)
        let image = MachineImage(
            kubernetesVersion: inputs.config.kubernetesVersion,
            runtime: .containerd,
            role: .node,
            assets: inputs.config.assets
        )
        let report = try await BakeRun(image: image, key: DocumentKey(), node: node).run(pid: 1)
        try #require(!report.failed, "\(report.text)")
        return node
    }

    @Test("kubelet itself needs no image, and no packages but iptables and iproute2")
    func firstPod() async throws {
        var machine = machine
        machine.units["containerd.service"] = nil
        let node = FakeNode(machine)
        let tasks = try NodeGraph.tasks(for: inputs)
        let downloads = DownloadTask.all(of: inputs.config.assets, usedBy: tasks) { assets in
            if assets.values.contains(where: { $0.image != nil }) {
                throw Failure(.transient, code: "timeout", "no answer")
            }
        }
        let deferred = DeferredTasks.of(inputs.config)
        var options = ConvergeOptions()
        options.isDeferred = { deferred.contains($0) }
        _ = try await NodeTaskGraph(downloads + tasks).converge(on: node, reader: node, options: options)
        let early = await node.effects.prefix { $0 != "changeUnit kubelet.service start" }
        #expect(!early.contains { $0.contains("monitor") })
        for name in ["containerd.service", "kubelet.service", "nodeup-monitor.service"] {
            #expect(try await node.unit(named: name).active == "active", "\(name)")
        }
        for name in machine.repository.keys {
            let isEarly = early.contains { $0.hasPrefix("installPackages") && $0.contains(name) }
            #expect(isEarly == ["iptables", "iproute2"].contains(name), "\(name)")
        }

        #expect(try await node.unit(named: "nodeup-network.service").active == "inactive")

        let report = try await NodeTaskGraph(tasks).converge(on: node, reader: node)
        #expect(!report.failed, "\(report.text)")
        for name in machine.repository.keys {
            #expect(try await (node.package(named: name) == nil) == (name == "containerd"), "\(name)")
        }
        let imports = await node.effects.filter { $0.hasPrefix("importImage") }
        let names = imports.map { effect in inputs.config.assets.first { effect.contains($1.sha256) }?.key }
        #expect(names.filter { $0?.hasPrefix("kube-") == true } == ["kube-proxy", "kube-dns"])
        #expect(names.filter { $0?.hasPrefix("kube-") == false } == ["pause", "app"])
        #expect(try await NodeFactsProbe.observe(node).lacksRuntimePackages == true)
        for path in ["/usr/bin/containerd", "/usr/bin/ctr", "/usr/bin/runc", "/usr/sbin/runc"] as [FilePath] {
            #expect(try await node.status(of: node.resolve(path))?.kind == .regular, "\(path)")
        }
    }

    @Test(
        "a machine that has a package of the runtime keeps it",
        arguments: ["/usr/bin/containerd", "/usr/sbin/runc"] as [FilePath]
    )
    func packaged(program: FilePath) async throws {
        var machine = machine
        machine.put("program", at: program)
        var inputs = inputs
        inputs.facts = try await NodeFactsProbe.observe(FakeNode(machine))
        let ids = try NodeGraph.tasks(for: inputs).map(\.id)
        #expect(ids.contains(.package("containerd")))
        #expect(!ids.contains(.file(RuntimeRelease.unit)))
    }

    @Test("a file of the operator's in the place of a link stays", arguments: [false, true])
    func ownFile(isTask: Bool) throws {
        var inputs = inputs
        let path = "/usr/bin/runc"
        if isTask {
            let task: JSONValue = ["file": ["path": .string(path), "contents": ""]]
            inputs.config.tasks = [
                OperatorTask(name: "file:\(path)", field: "spec.tasks", task: task, stage: .afterKubelet)
            ]
        } else {
            inputs.config.files = [NodeFile(path: path, mode: 0o755, contents: Data())]
        }
        let tasks = try NodeGraph.tasks(for: inputs)
        #expect(tasks.filter { $0.ownedPaths.contains(FilePath(path)) }.map(\.id) == [.file(FilePath(path))])
        #expect(tasks.map(\.id).contains(.package("containerd")))
    }

    @Test("a baked release gives way in a cluster that does not name it")
    func unnamed() async throws {
        let node = try await baked()
        for path in RuntimeRelease.files { try #require(await node.status(of: path) != nil) }
        let plain = Fixture.inputs("nodes-1", "10.0.0.20")
        try await ListRun.handOver(
            RuntimeRelease.objects,
            from: BakeRun.list,
            to: NodeRun.list(of: plain.config.clusterName),
            on: node
        )
        let run = try await InputsRun.list(
            NodeGraph.tasks(for: plain),
            of: plain.boot,
            undoing: UndoRecord.read(on: node),
            on: node
        )
        let report = try await run.converge(pid: 1)
        #expect(!report.failed, "\(report.text)")
        for path in RuntimeRelease.files { #expect(try await node.status(of: path) == nil, "\(path)") }
    }

    @Test(
        "every altered program is found, and before kubelet if nodeup would start it or the group names keys",
        arguments: [
            "/usr/local/bin/kubelet", "/usr/local/bin/runc", "/usr/local/bin/kubectl", "/opt/cni/bin/bin/bridge",
            "/opt/containerd-release/bin/containerd",
        ] as [FilePath],
        [false, true]
    )
    func altered(path: FilePath, namesKeys: Bool) async throws {
        let node = try await baked()
        var config = inputs.config
        config.assets["kubectl"] = nil
        if namesKeys { config.imageKeys = [try #require(await ImageReceipt.read(on: node)).fingerprint] }
        try await node.write([0x20], to: node.resolve(path), attributes: FileAttributes())
        var isAdmitted = false
        let failure = await #expect(throws: Failure.self) {
            isAdmitted = try await ImageCheck(node: node).admit(to: config, isHurried: true) != nil
            try await ImageCheck(node: node).verifyRest(for: config)
        }
        #expect(failure?.code == "image-altered")
        #expect(isAdmitted == (!namesKeys && ["kubectl", "containerd"].contains(path.lastComponent?.string)))
    }
}
