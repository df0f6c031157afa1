// SPDX-License-Identifier: Apache-2.0
import Convergence
import NodeTasks
import NodeTesting
import SystemPackage
import TestSupport
import Testing

/// Random tasks on random machines: a plan must show exactly what a single run does.
struct RandomMachineTests {
    @Test("a plan shows what the run does, and one run is enough", arguments: Seeded.seeds(200, sample: 40))
    func planAndRun(seed: UInt64) async throws {
        let state = RandomMachine(seed: seed)
        var random = state.random
        let graph = try NodeTaskGraph(state.tasks)
        let node = FakeNode(state.machine)
        let plan = try await graph.plan(on: node)
        #expect(await node.effects.isEmpty, "\(random)")
        let options = ConvergeOptions(
            width: Int.random(in: 1...4, using: &random),
            clock: SimulatedClock(),
            random: Seeded(seed)
        )
        let report = await graph.converge(on: node, reader: node, options: options)
        #expect(!report.failed && report.tasks.allSatisfy { $0.attempts == 1 }, "\(random)\n\(report.text)")
        for (planned, done) in zip(plan.entries, report.tasks) {
            #expect(planned.id == done.id && planned.changes == done.changes, "\(random)\n\(planned)\n\(done)")
        }
        #expect(state.takenAway(from: await node.machine) == [], "\(random)")
        let rest = try await graph.plan(on: node)
        #expect(rest.isEmpty, "\(random)\n\(rest.text)")
        #expect(await node.owed() == [], "\(random)")
        let before = await node.snapshot()
        let again = await graph.converge(on: node, reader: node, options: options)
        #expect(again.changedCount == 0 && !again.failed, "\(random)\n\(again.text)")
        #expect(await node.snapshot() == before, "\(random)")
    }

    @Test(
        "all five laws hold with each kind of history",
        .tier(.tasks),
        arguments: RandomMachine.History.allCases
    )
    func laws(with kind: RandomMachine.History) async throws {
        let found = (1...UInt64(500)).first { RandomMachine(seed: $0).history.contains(kind) }
        let seed = try #require(found)
        try await planAndRun(seed: seed)
        try await laws(seed: seed)
    }

    @Test("laws 4 and 5 hold on random machines", .tier(.integration), arguments: Seeded.seeds(100, sample: 2))
    func laws(seed: UInt64) async throws {
        let state = RandomMachine(seed: seed)
        let contract = TaskContract("TEST_SEED=\(seed)", tasks: state.tasks) { FakeNode(state.machine) }
        try await contract.equalPlans()
        guard try await !NodeTaskGraph(state.tasks).plan(on: FakeNode(state.machine)).isEmpty else { return }
        try await contract.survivesCrashes()
    }

    /// The same on real files, for the kinds of task that work on a directory tree.
    @Test(.tier(.tasks), arguments: Seeded.seeds(12, sample: 6))
    func onARealTree(seed: UInt64) async throws {
        let state = RandomMachine(seed: seed)
        let tasks = state.tasks.filter { LiveLawTests.kinds.contains(String($0.id.name.prefix { $0 != ":" })) }
        try await TemporaryRoots.using { roots in
            let node = try await roots.make(state.machine)
            let graph = try NodeTaskGraph(tasks)
            let options = ConvergeOptions(clock: SimulatedClock(), random: Seeded(seed))
            let plan = try await graph.plan(on: node)
            let report = await graph.converge(on: node, reader: node, options: options)
            #expect(!report.failed && plan.entries.map(\.changes) == report.tasks.map(\.changes), "\(report.text)")
            let rest = try await graph.plan(on: node)
            #expect(rest.isEmpty, "\(rest.text)")
        }
    }

    /// A reload makes systemd forget which units were outdated, which must not lose the restart of another unit.
    @Test func aReloadForOneUnitLosesNoRestartOfAnother() async throws {
        var machine = FakeMachine()
        machine.put("new\n", at: "/etc/systemd/system/outdated.service")
        var unit = FakeMachine.Unit()
        (unit.isActive, unit.isEnabled, unit.loaded, unit.startedWith) = (true, true, "old\n", ["old\n"])
        machine.units["outdated.service"] = unit
        let graph = try NodeTaskGraph([
            ServiceTask("first.service", definition: "new\n"), ServiceTask("outdated.service", definition: "new\n"),
        ])
        let node = FakeNode(machine)
        let plan = try await graph.plan(on: node)
        let report = await graph.converge(on: node, reader: node, options: ConvergeOptions(width: 1))
        #expect(plan.entries.map(\.changes) == report.tasks.map(\.changes))
        #expect(await node.owed() == [])
    }

    /// Each task records the restarts of the other units, while their own tasks stop or restart them.
    @Test(.tier(.integration), arguments: [false, true])
    func tasksThatRunAtOnceLeaveNoRestartPending(running: Bool) async throws {
        var machine = FakeMachine()
        let names = (1...12).map { "s\($0).service" }
        for name in names {
            machine.put("new\n", at: FilePath("/etc/systemd/system/\(name)"))
            var unit = FakeMachine.Unit()
            unit.isActive = true
            unit.loaded = "old\n"
            unit.startedWith = ["old\n"]
            machine.units[name] = unit
        }
        let graph = try NodeTaskGraph(names.reversed().map { ServiceTask($0, definition: "new\n", running: running) })
        for width in 2...12 {
            let node = FakeNode(machine)
            let options = ConvergeOptions(width: width, clock: SimulatedClock(), random: Seeded(1))
            let report = await graph.converge(on: node, reader: node, options: options)
            #expect(report.tasks.allSatisfy { $0.attempts == 1 && $0.changes.count == 1 }, "\(report.text)")
            #expect(try await graph.plan(on: node).isEmpty)
        }
    }

    @Test func everyKindIsTried() {
        var kinds: Set<String> = []
        for seed in 1...UInt64(60) {
            for task in RandomMachine(seed: seed).tasks { kinds.insert(String(task.id.name.prefix { $0 != ":" })) }
        }
        #expect(kinds == TasksFile.kindNames)
    }
}
