// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import NodeTesting
import SystemPackage
import TestSupport
import Testing

@testable import Convergence
@testable import NodeTasks

/// Every state of a unit file known to systemd, combined with everything that can be declared for the unit.
///
/// `Tests/e2e/cases/every-task-kind/past` checks the same table on a real systemd.
struct UnitStateTests {
    /// The resulting state if `enabled` is declared true, not declared, and declared false; `nil` if it is refused.
    struct Row: Sendable, CustomTestStringConvertible {
        var state: UnitFileState
        var yes: UnitFileState?
        var unsaid: UnitFileState
        var no: UnitFileState
        var testDescription: String { state.rawValue }

        func wanted(_ enabled: Bool?) -> UnitFileState? { enabled.map { $0 ? yes : no } ?? unsaid }
    }

    static let rows = [
        Row(state: .enabled, yes: .enabled, unsaid: .enabled, no: .disabled),
        Row(state: .enabledRuntime, yes: .enabled, unsaid: .enabled, no: .disabled),
        Row(state: .linked, yes: .enabled, unsaid: .enabled, no: .linked),
        Row(state: .linkedRuntime, yes: .enabled, unsaid: .enabled, no: .linkedRuntime),
        Row(state: .alias, yes: nil, unsaid: .alias, no: .alias),
        Row(state: .masked, yes: nil, unsaid: .masked, no: .masked),
        Row(state: .maskedRuntime, yes: nil, unsaid: .maskedRuntime, no: .maskedRuntime),
        Row(state: .static, yes: nil, unsaid: .static, no: .static),
        Row(state: .indirect, yes: .indirect, unsaid: .indirect, no: .indirect),
        Row(state: .disabled, yes: .enabled, unsaid: .enabled, no: .disabled),
        Row(state: .generated, yes: nil, unsaid: .generated, no: .generated),
        Row(state: .transient, yes: nil, unsaid: .transient, no: .transient),
        Row(state: .bad, yes: .enabled, unsaid: .enabled, no: .bad),
    ]

    @Test("every state, with every declaration, running or not", .tier(.integration), arguments: rows, [true, false])
    func states(_ row: Row, isActive: Bool) async throws {
        for enabled in [true, false, nil] {
            for running in [true, false] {
                let node = FakeNode(machine(row.state, isActive: isActive))
                #expect(try await node.unit(named: "k.service").file == row.state.rawValue)
                let task = ServiceTask("k.service", running: running, enabled: enabled)
                let options = ConvergeOptions(clock: SimulatedClock(), random: Seeded(1))
                let report = await (try NodeTaskGraph([task])).converge(on: node, reader: node, options: options)
                let unit = try await node.unit(named: "k.service")
                let what = "enabled \(enabled.map { "\($0)" } ?? "not said"), running \(running)\n\(report.text)"
                // A masked unit cannot run either.
                if let wanted = row.wanted(enabled), !(row.state.isMasked && running) {
                    // A transient unit is gone once it is stopped.
                    let isGone = row.state == .transient && isActive && !running
                    #expect(!report.failed && unit.file == (isGone ? "" : wanted.rawValue), "\(what)")
                    #expect(unit.active == (running ? "active" : "inactive"), "\(what)")
                    #expect(try await NodeTaskGraph([task]).plan(on: node).isEmpty, "\(what)")
                } else {
                    let code = row.state.isMasked ? "unit-masked" : "unit-not-installable"
                    #expect(report.rootFailures.first?.failure?.code == code, "\(what)")
                    #expect(await node.effects.isEmpty, "\(what)")
                }
            }
        }
    }

    @Test func noStateIsLeftOut() {
        #expect(Set(Self.rows.map(\.state)) == Set(UnitFileState.allCases).subtracting([.missing]))
    }

    private func machine(_ state: UnitFileState, isActive: Bool) -> FakeMachine {
        var machine = FakeMachine()
        let path: FilePath = "/etc/systemd/system/k.service"
        var unit = FakeMachine.Unit()
        switch state {
        case .linked: KindCase.linked("k.service", in: &machine)
        case .masked: KindCase.masked("k.service", in: &machine)
        case .linkedRuntime, .maskedRuntime:
            machine.put(KindCase.installable, at: "/opt/k.service")
            machine.putDirectory("/run/systemd/system")
            machine.files["/run/systemd/system/k.service"] = FakeMachine.Entry(
                .symlink,
                target: state == .linkedRuntime ? "/opt/k.service" : "/dev/null",
                mode: 0o777
            )
        case .static: machine.put("[Service]\n", at: path)
        case .indirect: machine.put("[Service]\n[Install]\nAlso=k.socket\n", at: path)
        case .transient:
            unit.vendorDefinition = KindCase.installable
            unit.origin = state.rawValue
        case .alias, .generated, .bad:
            machine.put(KindCase.installable, at: path)
            unit.origin = state.rawValue
        case .enabled, .enabledRuntime, .disabled, .missing: machine.put(KindCase.installable, at: path)
        }
        machine.put(KindCase.installable, at: "/etc/systemd/system/k.socket")
        (unit.isEnabled, unit.isEnabledUntilBoot) = (state == .enabled, state == .enabledRuntime)
        machine.units["k.service"] = unit
        if isActive { machine.units["k.service"]?.isActive = true }
        return machine
    }

    /// systemd reports for an alias what it reports for the unit behind it.
    @Test(arguments: [true, nil]) func anAliasStandsForAnotherUnit(enabled: Bool?) async throws {
        var machine = machine(.disabled, isActive: false)
        machine.files["/etc/systemd/system/other.service"] = machine.files["/etc/systemd/system/k.service"]
        machine.files["/etc/systemd/system/k.service"] = FakeMachine.Entry(
            .symlink,
            target: "other.service",
            mode: 0o777
        )
        machine.units = [:]
        let node = FakeNode(machine)
        let graph = try NodeTaskGraph([ServiceTask("k.service", enabled: enabled)])
        let report = await graph.converge(on: node, reader: node)
        #expect(!report.failed, "\(report.text)")
        let unit = try await node.unit(named: "other.service")
        #expect(unit.file == "enabled" && unit.active == "active")
        #expect(try await graph.plan(on: node).isEmpty)
    }

    /// systemd reports a unit as indirect, enabled or not, if a link of another name leads to its file.
    @Test(arguments: [true, nil]) func aUnitWithAnotherNameIsEnabled(enabled: Bool?) async throws {
        var machine = machine(.disabled, isActive: false)
        machine.files["/etc/systemd/system/other.service"] = FakeMachine.Entry(
            .symlink,
            target: "k.service",
            mode: 0o777
        )
        let node = FakeNode(machine)
        #expect(try await node.unit(named: "k.service").file == "indirect")
        let graph = try NodeTaskGraph([ServiceTask("k.service", enabled: enabled)])
        #expect(await !graph.converge(on: node, reader: node).failed)
        #expect(try await node.unit(named: "k.service").file == "enabled")
        #expect(try await graph.plan(on: node).isEmpty)
    }

    /// systemd before version 254 ignores the key, so that nothing may depend on it.
    @Test(arguments: ["", "WantedBy=multi-user.target\n"]) func aUnitMayBeUpheld(others: String) async throws {
        let node = FakeNode()
        let definition = "[Service]\n[Install]\nUpheldBy=a.service\n\(others)"
        let graph = try NodeTaskGraph([ServiceTask("k.service", definition: definition)])
        let report = await graph.converge(on: node, reader: node)
        #expect(!report.failed, "\(report.text)")
        #expect(try await graph.plan(on: node).isEmpty)
        #expect(try await node.unit(named: "k.service").active == "active")
    }

    @Test func aDefinitionThatNothingStartsAtBootRunsWithANote() async throws {
        let node = FakeNode()
        let graph = try NodeTaskGraph([ServiceTask("k.service", definition: "[Service]\n")])
        let plan = try await graph.plan(on: node)
        #expect(plan.text.contains("\n        note: does not start at boot: its unit file has no [Install] section\n"))
        let report = await graph.converge(on: node, reader: node)
        #expect(!report.failed && report.text.contains("note: does not start at boot"), "\(report.text)")
        #expect(try await node.unit(named: "k.service").file == "static")
    }

    @Test func aNewDefinitionIsEnabledAtOnce() async throws {
        var machine = FakeMachine()
        machine.put("[Service]\n", at: "/etc/systemd/system/k.service")
        let node = FakeNode(machine)
        let graph = try NodeTaskGraph([ServiceTask("k.service", definition: KindCase.installable)])
        let plan = try await graph.plan(on: node)
        let report = await graph.converge(on: node, reader: node)
        #expect(plan.entries.map(\.changes) == report.tasks.map(\.changes))
        #expect(try await node.unit(named: "k.service").file == "enabled")
    }

    @Test func anotherDefinitionIsEnabledAsItSays() async throws {
        let node = FakeNode()
        for target in ["multi-user.target", "graphical.target"] {
            let definition = "[Install]\nWantedBy=\(target)\n"
            let graph = try NodeTaskGraph([ServiceTask("k.service", definition: definition)])
            let plan = try await graph.plan(on: node)
            let report = await graph.converge(on: node, reader: node)
            #expect(!report.failed && plan.entries.map(\.changes) == report.tasks.map(\.changes), "\(report.text)")
            #expect(try await graph.plan(on: node).isEmpty)
            for other in ["multi-user.target", "graphical.target"] {
                let links = try await node.list(FilePath("/etc/systemd/system").appending("\(other).wants"))
                #expect(links == (other == target ? ["k.service"] : []))
            }
        }
    }

    @Test("a oneshot unit runs once per boot, and again with a new definition", arguments: [false, true])
    func jobs(isInstallable: Bool) async throws {
        let job = "[Service]\nType=oneshot\n" + (isInstallable ? "[Install]\nWantedBy=multi-user.target\n" : "")
        let node = FakeNode()
        func starts(after definition: String) async throws -> Int? {
            let graph = try NodeTaskGraph([ServiceTask("j.service", definition: definition)])
            let report = await graph.converge(on: node, reader: node)
            #expect(!report.failed, "\(report.text)")
            #expect(try await graph.plan(on: node).isEmpty)
            return await node.machine.units["j.service"]?.starts
        }
        #expect(try await starts(after: job) == 1)
        #expect(try await starts(after: job) == 1)
        #expect(try await starts(after: job + "# new\n") == 2)
        await node.reboot()
        // At boot systemd ran the enabled unit; otherwise the task has to run it.
        #expect(try await starts(after: job + "# new\n") == 1)
    }

    @Test func sectionsAreReadAsSystemdDoes() {
        #expect(InstallSection(["[Install]\r\nWantedBy=a.target\r\n"]).state == .disabled)
        #expect(InstallSection(["[Service]\n", "[Install]\nRequiredBy = a.target\n"]).state == .disabled)
        #expect(InstallSection(["[Install]\n#WantedBy=a\nWantedBy=\n[Unit]\nWantedBy=a\n"]).state == .static)
        #expect(InstallSection(["[Unit]\nDescription=a \\\n[Install]\n[Service]\nAlso=b\n"]).state == .static)
        #expect(InstallSection(["[Install]\nAlso=a.socket b.path \\\n"]).also == ["a.socket", "b.path"])
        #expect(
            InstallSection([
                "[Install]\nWantedBy=x\nWantedBy=\nWantedBy=a.target\\\n# not this\n %i.target\nRequiredBy=b\n"
            ]).folders == [
                "a.target.wants", "b.requires",
            ]
        )
    }
}
