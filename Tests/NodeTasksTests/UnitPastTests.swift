// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import Convergence
@testable import NodeTasks

/// Units that are there under another name, in another form, or in a bad state.
struct UnitPastTests {
    private static let path: FilePath = "/etc/systemd/system/k.service"

    private func converge(_ tasks: [any NodeTask], on node: FakeNode) async throws -> ConvergeReport {
        let graph = try NodeTaskGraph(tasks)
        let report = await graph.converge(on: node, reader: node)
        if !report.failed { #expect(try await graph.plan(on: node).isEmpty, "\(report.text)") }
        return report
    }

    /// systemd removes an alias with the links that enable its unit.
    @Test func anAliasCannotDisableItsUnitAndKeepItRunning() async throws {
        let node = FakeNode()
        let unit = ServiceTask("k.service", definition: "[Install]\nWantedBy=a.target\nAlias=web.service\n")
        #expect(try await !converge([unit], on: node).failed)
        let before = await node.snapshot()
        let report = try await converge([ServiceTask("web.service", enabled: false)], on: node)
        let failure = try #require(report.rootFailures.first?.failure)
        #expect(failure.code == "unit-alias" && failure.hint == "declare k.service instead")
        #expect(await node.snapshot() == before)
        let off = ServiceTask("web.service", running: false, enabled: false)
        #expect(try await !converge([off], on: node).failed)
        #expect(try await node.unit(named: "k.service").file == "disabled")
    }

    /// The name exists only once the unit is enabled.
    @Test func anAliasComesAfterItsUnit() async throws {
        let unit = ServiceTask("k.service", definition: "[Install]\nWantedBy=a.target\nAlias=web.service\n")
        let report = try await converge([ServiceTask("web.service"), unit], on: FakeNode())
        #expect(!report.failed && report.tasks.map(\.id.name) == ["service:k.service", "service:web.service"])
    }

    @Test func aDefinitionReplacesATransientUnit() async throws {
        var machine = FakeMachine()
        KindCase.transient("k.service", in: &machine)
        // As a run left it that did not notice.
        machine.put(KindCase.installable, at: Self.path)
        let node = FakeNode(machine)
        let report = try await converge([ServiceTask("k.service", definition: KindCase.installable)], on: node)
        #expect(!report.failed)
        #expect(await node.machine.units["k.service"]?.startedWith == [KindCase.installable])
        #expect(try await node.unit(named: "k.service").file == "enabled")
    }

    @Test("a unit that failed before is started, left alone, or forgotten", arguments: [true, false, nil])
    func failed(running: Bool?) async throws {
        var machine = FakeMachine()
        machine.put("[Service]\n", at: Self.path)
        machine.units["k.service"] = FakeMachine.Unit()
        machine.units["k.service"]?.hasFailed = true
        let node = FakeNode(machine)
        let task = ServiceTask("k.service", running: running ?? true, ensure: running == nil ? .absent : .present)
        #expect(try await !converge([task], on: node).failed)
        let active = try await node.unit(named: "k.service").active
        #expect(active == (running.map { $0 ? "active" : "failed" } ?? "inactive"))
    }

    @Test func aMaskIsTakenOffWhereItIs() async throws {
        for (directory, option) in [("/etc", ""), ("/run", "--runtime ")] {
            var machine = FakeMachine()
            let folder = FilePath(directory).appending("systemd").appending("system")
            machine.putDirectory(folder)
            machine.files[folder.appending("k.service")] = FakeMachine.Entry(.symlink, target: "/dev/null", mode: 0o777)
            let plan = try await NodeTaskGraph([ServiceTask("k.service")]).plan(on: FakeNode(machine))
            #expect(plan.failures.first?.failure?.hint == "systemctl unmask \(option)k.service")
        }
    }

    /// systemd makes a unit for a script when it reads its units, which nobody may have asked of it.
    @Test func aNewInitScriptIsAService() async throws {
        let script = FileTask("/etc/init.d/k", contents: "#!/bin/sh\n", mode: 0o755)
        let node = FakeNode()
        let report = try await converge([ServiceTask("k.service"), script], on: node)
        #expect(!report.failed, "\(report.text)")
        #expect(try await node.unit(named: "k.service").active == "active")
        #expect(try await node.list("/etc/rc5.d") == ["S01k"])
    }

    @Test func aNewDropInIsReadBeforeTheRestartEvenIfSystemdHasNotNoticedIt() async throws {
        let (node, unit) = (FakeNode(), ServiceTask("k.service", definition: "[Install]\nWantedBy=a.target\n"))
        #expect(try await !converge([unit], on: node).failed)
        try await FileTask("/etc/systemd/system/k.service.d/a.conf", contents: "[Service]\n")
            .converge(on: node, restarting: unit)
        var found = try await unit.find(on: node)
        found?.unit.needsReload = false
        #expect(try unit.plan(from: found) == [.reload(isShown: false), .restart])
    }

    @Test func anInstanceFollowsItsTemplate() throws {
        let graph = try NodeTaskGraph([
            ServiceTask("k@one.service"), FileTask("/etc/systemd/system/k@.service", contents: ""),
            FileTask("/etc/systemd/system/k@.service.d/a.conf", contents: ""),
        ])
        #expect(graph.dependencies(of: "service:k@one.service").count == 2)
        #expect(graph.followed.last?.count == 2)
    }
}
