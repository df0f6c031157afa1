// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import FoundationEssentials
import NodeBuilders
import NodeTasks
import NodeTesting
import Testing

@testable import Nodeup

/// What a machine's report says of its last error and of its downloads.
@Suite struct StatusReporterTests {
    private func reporter(_ fixture: Fixture) async -> StatusReporter {
        let boot = fixture.inputs.boot
        let reporter = StatusReporter(boot: boot, node: fixture.node, now: { Fixture.now }, publish: { _ in })
        await reporter.recall()
        await reporter.enter(.acquiring, "reading")
        return reporter
    }

    private func code(_ fixture: Fixture) async throws -> String? {
        try AgentStatus(parsing: try await fixture.node.read(StatusReporter.journal)).failure?.code
    }

    @Test func aGenerationThatHasOnlyBeenReadHasNotWorked() async throws {
        let fixture = try await Fixture()
        var inputs = fixture.inputs
        inputs.keptGeneration = 3
        let run = await reporter(fixture)
        await run.enter(.converging, "planning", inputs: inputs)
        await run.end(.converged, "done", failure: nil, health: HealthReport(.passed))
        _ = await reporter(fixture)
        let status = try AgentStatus(parsing: try await fixture.node.read(StatusReporter.journal))
        #expect(status.generation == 4 && status.settingsGeneration == 3 && status.workingGenerations == [3])
    }

    @Test(arguments: [AgentPhase.failed, AgentPhase.converged])
    func anErrorStaysUntilThereIsAnotherOrTheMachineHasConverged(ending: AgentPhase) async throws {
        let fixture = try await Fixture()
        await reporter(fixture).end(ending, "done", failure: Failure(.permanent, code: "first", "m"))
        let next = await reporter(fixture)
        #expect(try await code(fixture) == "first")
        await next.enter(.converging, "planning", inputs: fixture.inputs)
        #expect(try await code(fixture) == "first")
        let id = TaskID("file:/a")
        await next.taskWaiting(id, because: Failure(.transient, code: "second", "m"))
        await next.taskFinished(
            TaskRecord(id: id, outcome: .converged, changes: [], attempts: 2, start: Fixture.now, end: Fixture.now)
        )
        #expect(try await code(fixture) == "second")
        await next.end(.converged, "done", failure: nil)
        #expect(try await code(fixture) == nil)
    }

    @Test func oneSpanCoversAllDownloads() async throws {
        let fixture = try await Fixture()
        let reporter = await reporter(fixture)
        let times = ["download:runc": 2.0...3, "download:kubelet": 1.0...5, "file:/a": 0.0...9]
        for (name, seconds) in times.sorted(by: { $0.value.upperBound < $1.value.upperBound }) {
            let start = Fixture.now + seconds.lowerBound
            let end = Fixture.now + seconds.upperBound
            await reporter.taskFinished(
                TaskRecord(id: TaskID(name), outcome: .changed, changes: [], attempts: 1, start: start, end: end)
            )
        }
        await reporter.end(.converged, "done", failure: nil)
        let spans = try AgentStatus(parsing: try await fixture.node.read(StatusReporter.journal)).spans
        let whole = AgentStatus.Span(name: "download:assets", start: Fixture.now + 1, end: Fixture.now + 5)
        #expect(spans.filter { $0.name == whole.name } == [whole])
    }

    @Test func adviceDoesNotBecomeTheErrorOfTheNextRun() async throws {
        let fixture = try await Fixture()
        await reporter(fixture).end(.converged, "done", failure: Failure(.permanent, code: PodResolver.code, "m"))
        _ = await reporter(fixture)
        #expect(try await code(fixture) == nil)
    }

    @Test func aWaitForTheOperatorEndsOnceARunGoesAhead() async throws {
        let fixture = try await Fixture()
        await reporter(fixture).end(.converged, "done", failure: Failure(.waiting, code: DisruptiveChange.code, "m"))
        let next = await reporter(fixture)
        #expect(try await code(fixture) == DisruptiveChange.code)
        await next.enter(.downloading, "assets", inputs: fixture.inputs)
        #expect(try await code(fixture) == nil)
    }
}
