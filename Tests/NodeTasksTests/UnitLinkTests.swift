// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import Convergence
@testable import NodeTasks

/// The links that enable a unit follow its unit file, whoever in the list writes that.
struct UnitLinkTests {
    static let units: FilePath = "/etc/systemd/system"

    private func links(on node: FakeNode) async -> [String] {
        let files = await node.machine.files
        return files.filter { $0.key.isWithin(Self.units) && $0.value.target != nil }.keys.map(\.string).sorted()
            .map { String($0.dropFirst(Self.units.string.count + 1)) }
    }

    /// Applies a list; the plan must show exactly what the run does, and nothing may be left to do.
    @discardableResult
    private func apply(_ tasks: [any NodeTask], on node: FakeNode) async throws -> Plan {
        let graph = try NodeTaskGraph(tasks)
        let plan = try await graph.plan(on: node)
        let report = await graph.converge(on: node, reader: node)
        #expect(!report.failed && plan.entries.map(\.changes) == report.tasks.map(\.changes), "\(report.text)")
        let rest = try await graph.plan(on: node)
        #expect(rest.isEmpty, "\(rest.text)")
        return plan
    }

    private static let wanted = "multi-user.target.wants/k.service"

    /// An `[Install]` section that comes after `WantedBy=multi-user.target` and `Alias=old.service`, the links that are
    /// then there, and the state of the unit.
    static let sections: [(String, [String], String)] = [
        ("", [], "static"),
        ("WantedBy=multi-user.target", [wanted], "enabled"),
        ("WantedBy=graphical.target", ["graphical.target.wants/k.service"], "enabled"),
        ("RequiredBy=multi-user.target", ["multi-user.target.requires/k.service"], "enabled"),
        ("WantedBy=multi-user.target\nAlias=new.service", [wanted, "new.service"], "enabled"),
        ("Also=k.socket", [], "indirect"),
    ]

    @Test("a definition enables its unit as it says, and no longer as the last one said", arguments: sections)
    func definition(install: String, wanted: [String], state: String) async throws {
        let node = FakeNode()
        let first = "[Install]\nWantedBy=multi-user.target\nAlias=old.service\n"
        try await apply([ServiceTask("k.service", definition: first)], on: node)
        #expect(await links(on: node) == [Self.wanted, "old.service"])
        let plan = try await apply([ServiceTask("k.service", definition: "[Install]\n\(install)\n")], on: node)
        #expect(plan.text.contains("- enabled by  /etc/systemd/system/") && plan.text.contains("/old.service"))
        #expect(await links(on: node) == wanted)
        #expect(try await node.unit(named: "k.service").file == state)
    }

    @Test("a unit is enabled as its file from a file task says", arguments: ["k.service", "k@one.service"])
    func fileTask(unit: String) async throws {
        let node = FakeNode()
        let file = Self.units.appending(unit.replacing("one", with: ""))
        let sections: [(String, [String])] = [
            ("WantedBy=multi-user.target", ["multi-user.target.wants/\(unit)"]),
            ("WantedBy=graphical.target", ["graphical.target.wants/\(unit)"]), ("", []),
        ]
        for (install, wanted) in sections {
            let contents = "[Install]\n\(install)\n"
            // The fake does not read templates.
            await node.change { $0.units[unit, default: FakeMachine.Unit()].vendorDefinition = contents }
            let graph = try NodeTaskGraph([ServiceTask(unit), FileTask(file, contents: contents)])
            #expect(graph.ids.last?.name == "service:\(unit)")
            let report = await graph.converge(on: node, reader: node)
            #expect(!report.failed, "\(report.text)")
            #expect(await links(on: node) == wanted)
            #expect(try await graph.plan(on: node).isEmpty)
        }
    }

    @Test func aPlanForeseesWhatAUnitFileToComeMeans() async throws {
        let node = FakeNode()
        for install in ["WantedBy=multi-user.target", "", "WantedBy=graphical.target"] {
            let file = FileTask("/etc/systemd/system/k.service", contents: "[Install]\n\(install)\n")
            try await apply([ServiceTask("k.service"), file], on: node)
        }
    }

    @Test func aLinkThatTheListDeclaresStays() async throws {
        var machine = FakeMachine()
        KindCase.running("k.service", "[Service]\n", in: &machine)
        KindCase.enabled("k.service", by: "a.target.wants", in: &machine)
        let unit = ServiceTask("k.service", definition: "[Service]\n")
        let link = SymlinkTask("/etc/systemd/system/a.target.wants/k.service", target: "../k.service")
        #expect(try await NodeTaskGraph([unit, link]).plan(on: FakeNode(machine)).isEmpty)
        #expect(try await !NodeTaskGraph([unit]).plan(on: FakeNode(machine)).isEmpty)
    }

    /// Links made by hand for a unit that others define are none of the list's business.
    @Test func whatTheListDoesNotDefineStaysEnabledAsItIs() async throws {
        var machine = FakeMachine()
        KindCase.running("k.service", "[Service]\n", in: &machine)
        KindCase.enabled("k.service", by: "multi-user.target.wants", in: &machine)
        #expect(try await NodeTaskGraph([ServiceTask("k.service")]).plan(on: FakeNode(machine)).isEmpty)
        let defined = ServiceTask("k.service", definition: "[Service]\n", enabled: true)
        let failure = try await NodeTaskGraph([defined]).plan(on: FakeNode(machine)).failures.first?.failure
        #expect(failure?.code == "unit-not-installable")
    }
}
