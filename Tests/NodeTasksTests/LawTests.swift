// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeOS
import NodeTasks
import NodeTesting
import TestSupport
import Testing

/// Checks the laws for every kind of task and every state it can encounter.
struct LawTests {
    @Test("1: the plan shows everything there is to do", arguments: KindCase.all)
    func planIsNotEmpty(_ kind: KindCase) async throws { try await kind.contract.planIsNotEmpty() }

    @Test("2: the plan is empty after a run", .tier(.integration), arguments: KindCase.all)
    func convergedPlanIsEmpty(_ kind: KindCase) async throws { try await kind.contract.convergedPlanIsEmpty() }

    @Test("3: a plan changes nothing", arguments: KindCase.all)
    func planChangesNothing(_ kind: KindCase) async throws { try await kind.contract.planChangesNothing() }

    @Test(
        "4: after being killed at any write, the next run gives the same machine",
        .tier(.integration),
        arguments: KindCase.all
    )
    func survivesCrashes(_ kind: KindCase) async throws { try await kind.contract.survivesCrashes() }

    @Test("5: equal input gives an equal plan", arguments: KindCase.all)
    func equalPlans(_ kind: KindCase) async throws { try await kind.contract.equalPlans() }

    @Test("6: an effect is applied once per run", arguments: KindCase.all)
    func effectsTakePlaceOnce(_ kind: KindCase) async throws { try await kind.contract.effectsTakePlaceOnce() }

    @Test("6: an effect that cannot be observed is not repeated but fails permanently", arguments: KindCase.all)
    func unseenEffects(_ kind: KindCase) async throws {
        let node = FakeNode(kind.machine)
        await node.deafen()
        let options = ConvergeOptions(width: 1, clock: SimulatedClock(), random: Seeded(1))
        let report = await (try NodeTaskGraph(kind.tasks)).converge(on: node, reader: node, options: options)
        #expect(report.failed)
        for task in report.rootFailures {
            #expect(task.failure?.kind == .permanent && task.attempts == 1, "\(report.text)")
        }
        // Parent directories and internal records are not effects of a task; stacked mounts are removed one by one.
        let effects = await node.effects.filter { effect in
            !["makeDirectory", "unmount", " /run/kopslite", " /var/lib/kopslite"].contains { effect.contains($0) }
        }
        for effect in Set(effects) {
            // Several tasks may write the same file.
            #expect(effects.count { $0 == effect } <= kind.tasks.count, "\(effects)")
        }
    }

    @Test("every kind is covered")
    func everyKind() {
        let tried = Set(KindCase.all.flatMap { $0.tasks.map { $0.id.name.prefix { $0 != ":" } } }.map(String.init))
        #expect(tried == TasksFile.kindNames)
    }
}
