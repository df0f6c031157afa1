// SPDX-License-Identifier: Apache-2.0
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import Convergence
@testable import NodeTasks

/// Sockets, timers and the like in one list with the units that they start on demand.
struct TriggerTests {
    private static let service = "[Service]\nExecStart=/bin/k\n"

    private func jobs(on node: FakeNode) async -> [String] {
        await node.effects.filter { $0.hasPrefix("changeUnit ") }.map { String($0.dropFirst("changeUnit ".count)) }
    }

    private func apply(_ tasks: [any NodeTask], on node: FakeNode) async throws -> Plan {
        let graph = try NodeTaskGraph(tasks)
        let plan = try await graph.plan(on: node)
        let report = await graph.converge(on: node, reader: node)
        #expect(!report.failed && plan.entries.map(\.changes) == report.tasks.map(\.changes), "\(report.text)")
        #expect(report.tasks.allSatisfy { $0.attempts == 1 }, "\(report.text)")
        let rest = try await graph.plan(on: node)
        #expect(rest.isEmpty, "\(rest.text)")
        return plan
    }

    /// What starts `k.service`.
    static let triggers = [
        "k.socket": "[Socket]\nListenStream=80\n", "web.socket": "[Socket]\nListenStream=80\nService=k.service\n",
        "k.timer": "[Timer]\nOnCalendar=daily\n", "daily.timer": "[Timer]\nOnCalendar=daily\nUnit=k.service\n",
        "k.path": "[Path]\nPathExists=/k\n",
    ]

    @Test("it starts before the service, but not without", arguments: triggers.keys.sorted(), [true, false])
    func bothAreNew(trigger: String, isFirst: Bool) async throws {
        let tasks: [any NodeTask] = [
            ServiceTask(trigger, definition: Self.triggers[trigger]),
            ServiceTask("k.service", definition: Self.service),
        ]
        let node = FakeNode()
        _ = try await apply(isFirst ? tasks : tasks.reversed(), on: node)
        #expect(await jobs(on: node) == ["\(trigger) start", "k.service start"])
    }

    @Test func aRunningServiceMakesWayForItsNewSocket() async throws {
        var machine = FakeMachine()
        KindCase.running("k.service", Self.service, in: &machine)
        let node = FakeNode(machine)
        let socket = ServiceTask("k.socket", definition: "[Socket]\n")
        let plan = try await apply([ServiceTask("k.service", definition: Self.service), socket], on: node)
        #expect(await jobs(on: node) == ["k.service stop", "k.socket start", "k.service start"])
        #expect(plan.text.contains("~ k.socket  inactive -> active"))
    }

    @Test func aSocketAloneTellsWhomItInterrupts() async throws {
        var machine = FakeMachine()
        KindCase.running("k.service", Self.service, in: &machine)
        let node = FakeNode(machine)
        let plan = try await apply([ServiceTask("k.socket", definition: "[Socket]\n")], on: node)
        #expect(plan.text.contains("interrupts k.service, which is already running"))
        #expect(try await node.unit(named: "k.service").active == "active")
    }

    @Test func aServiceThatIsOnlyStartedOnDemandMayRun() async throws {
        let node = FakeNode()
        let timer = ServiceTask("k.timer", definition: "[Timer]\n")
        let job = ServiceTask("k.service", definition: Self.service, running: false)
        _ = try await apply([job, timer], on: node)
        #expect(await jobs(on: node) == ["k.timer start"])
        await node.change { $0.units["k.service", default: FakeMachine.Unit()].isActive = true }
        #expect(try await NodeTaskGraph([job, timer]).plan(on: node).isEmpty)
        #expect(try await !NodeTaskGraph([job]).plan(on: node).isEmpty)
    }

    @Test("the order that a list declares has precedence", arguments: ["service:k.service", "file:/etc/k"])
    func declaredOrder(after: String) throws {
        let graph = try NodeTaskGraph([
            ServiceTask("k.socket", definition: "[Socket]\n", after: [TaskID(after)]),
            ServiceTask("k.service", definition: Self.service),
            FileTask("/etc/k", contents: "", after: ["service:k.service"]),
        ])
        #expect(graph.dependencies(of: "service:k.service").isEmpty)
    }

    @Test func whatGoesIsStoppedBeforeItCanStartTheOther() throws {
        let graph = try NodeTaskGraph(["k.service", "k.timer", "k.socket"].map { ServiceTask($0, ensure: .absent) })
        #expect(graph.ids.map(\.name) == ["service:k.timer", "service:k.socket", "service:k.service"])
    }

    @Test func triggersAreReadAsSystemdDoes() {
        #expect(UnitTrigger("a.b.socket", in: [])?.unit == "a.b.service")
        #expect(UnitTrigger("a.socket", in: ["[Socket]\nAccept=Yes\n"]) == nil)
        #expect(
            UnitTrigger("a.socket", in: ["[Socket]\nService=b.service\n", "[Socket]\nAccept=no\n"])?.unit == "b.service"
        )
        #expect(UnitTrigger("a.timer", in: ["[Timer]\nUnit=b.target\n"])?.unit == "b.target")
        #expect(UnitTrigger("srv-a.automount", in: [])?.unit == "srv-a.mount")
        #expect(UnitTrigger("a.service", in: ["[Timer]\nUnit=b.service\n"]) == nil)
    }
}
