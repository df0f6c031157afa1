// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import NodeOS
import NodeTasks
import NodeTesting
import SystemPackage
import Testing

@testable import NodeBuilders
@testable import Nodeup

@Suite("first boot") struct FirstBootTests {
    private static let units = [
        "kubelet.service", "nodeup-network.service", "nodeup-drift.timer", "nodeup-follow.timer",
    ]

    private func graph() throws -> NodeTaskGraph {
        try NodeTaskGraph(try NodeGraph.tasks(for: Fixture.inputs("nodes-1", "10.0.0.20")))
    }

    @Test("systemd reloads once, for the drop-in of a runtime that the machine already has")
    func reloads() async throws {
        let node = FakeNode(Fixture.machine)
        let report = try await graph().converge(on: node, reader: node)
        try #require(!report.failed, "\(report.text)")
        // A real machine also reloads whenever systemd enables a unit.
        let reloads = await node.effects.filter { $0.hasPrefix("reloadUnits") || $0.hasPrefix("setUnit") }
        #expect(reloads.count == 1, "\(reloads)")
        await node.reboot()
        for name in Self.units { #expect(try await node.unit(named: name).active == "active", "\(name)") }
    }

    @Test("only what needs a download waits for it", arguments: [true, false])
    func downloads(succeed: Bool) async throws {
        let (node, inputs) = (FakeNode(Fixture.machine), Fixture.inputs("nodes-1", "10.0.0.20"))
        let tasks = try NodeGraph.tasks(for: inputs)
        let downloads = DownloadTask.all(of: inputs.config.assets, usedBy: tasks) { assets in
            if !succeed, assets["kubelet"] != nil { throw Failure(.transient, code: "timeout", "no answer") }
        }
        let report = try await NodeTaskGraph(downloads + tasks).converge(on: node, reader: node)
        #expect(report.rootFailures.map(\.failure?.code) == (succeed ? [] : ["timeout"]))
        #expect(try await node.unit(named: "containerd.service").active == "active")
        #expect(try await (node.status(of: NodePaths.binaries.appending("kubelet")) != nil) == succeed)
        #expect(try await node.status(of: NodePaths.cniBinaries) != nil)
    }

    @Test("deferred tasks come after all others, unless one of those needs them", arguments: 0..<16)
    func deferring(mask: Int) async throws {
        let ids = (0..<4).map { TaskID("file:/f\($0)") }
        let tasks = (0..<4).map { Declare.file(FilePath("/f\($0)"), text: "", after: $0 == 2 ? [ids[0]] : []) }
        let chosen = (0..<4).filter { mask >> $0 & 1 == 1 }
        var options = ConvergeOptions(width: 1)
        options.isDeferred = { id in chosen.contains { ids[$0] == id } }
        let node = FakeNode()
        _ = try await NodeTaskGraph(tasks).converge(on: node, reader: node, options: options)
        let order = await node.effects.compactMap { effect in (0..<4).first { effect.contains("/f\($0)") } }
        let late = chosen.filter { $0 != 0 || chosen.contains(2) }
        #expect(order == (0..<4).filter { !late.contains($0) } + late)
    }

    @Test("wherever a run is killed, the next one leaves a new unit running and enabled")
    func killed() async throws {
        let text = "[Service]\n[Install]\nWantedBy=multi-user.target\n"
        let task = Declare.service("a.service", definition: text, after: [], restartOn: [])
        for writes in 0..<20 {
            let node = FakeNode()
            await node.crash(afterWrite: writes)
            try? await task.converge(on: node)
            await node.revive()
            try await task.converge(on: node)
            let unit = try await node.unit(named: "a.service")
            #expect(unit.active == "active" && unit.file == "enabled", "after write \(writes)")
            #expect(try await NodeTaskGraph([task]).plan(on: node).isEmpty, "after write \(writes)")
        }
    }

    @Test("a changed unit is reloaded, and a new one has the plan of any other service")
    func changed() async throws {
        let node = FakeNode()
        for (text, reloads) in [("[Service]\n", 0), ("[Service]\nNice=1\n", 1)] {
            let task = Declare.service("a.service", definition: text, after: [], restartOn: [])
            let plan = try await NodeTaskGraph([task]).plan(on: node)
            let plain = try await NodeTaskGraph([ServiceTask("a.service", definition: text)]).plan(on: node)
            #expect(plan.entries.map(\.changes) == plain.entries.map(\.changes))
            try await task.converge(on: node)
            let effects = await node.effects
            #expect(effects.filter { $0.hasPrefix("reloadUnits") }.count == reloads)
        }
    }

    @Test("a runtime is restarted for its files only if it was there before them", arguments: [false, true])
    func prepared(isInstalled: Bool) async throws {
        let file: TaskID = "file:/etc/a"
        let task = ServiceTask("a.service", restartOn: [file]).sparingReloads(preparedBy: [file])
        var machine = FakeMachine()
        if isInstalled { machine.units["a.service"] = FakeMachine.Unit(vendorDefinition: "[Service]\n") }
        let node = FakeNode(machine)
        try await task.recordChange(of: file, on: node)
        await node.change { machine in
            machine.units["a.service"] = FakeMachine.Unit(vendorDefinition: "[Service]\n")
            machine.units["a.service"]?.isActive = true
        }
        try await task.converge(on: node)
        let effects = await node.effects
        #expect(effects.contains("changeUnit a.service restart") == isInstalled)
    }
}
