// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import FoundationEssentials
import NodeBuilders
import NodeTasks
import NodeTesting
import StateStore
import Synchronization
import Testing

@testable import Nodeup

/// Reports to a store that is slow to answer.
@Suite(.timeLimit(.minutes(10))) struct StatusPublisherTests {
    /// Records each write, and answers only once the test allows it.
    final class SlowStore: StateStore {
        let url = "slow://"
        private let noted = Mutex<[(key: String, text: String)]>([])
        private let gate: AsyncStream<Void>
        private let opened: AsyncStream<Void>.Continuation
        private let begun: AsyncStream<Void>
        private let begins: AsyncStream<Void>.Continuation

        init() {
            (gate, opened) = AsyncStream.makeStream()
            (begun, begins) = AsyncStream.makeStream()
        }

        var writes: [String] { noted.withLock { $0.map(\.text) } }
        var keys: Set<String> { noted.withLock { Set($0.map(\.key)) } }
        func answer() { opened.finish() }
        /// Returns once the first write is under way.
        func isBusy() async { for await _ in begun { return } }

        func read(_ key: StoreKey) -> StoredObject? { nil }
        func list(_ prefix: StoreKey) -> [StoreKey] { [] }
        func remove(_ key: StoreKey, when condition: WriteCondition) {}
        func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
            noted.withLock { $0.append((key.description, String(decoding: bytes, as: UTF8.self))) }
            begins.finish()
            for await _ in gate {}
            try Task.checkCancellation()
            return .digest(of: bytes)
        }
    }

    /// A clock on which no sleep ever ends; `meanwhile` runs when somebody sleeps.
    struct Standstill: Clock {
        let meanwhile: @Sendable () -> Void
        var now: ContinuousClock.Instant { .now }
        var minimumResolution: Duration { .zero }
        func sleep(until deadline: ContinuousClock.Instant, tolerance: Duration?) async throws {
            meanwhile()
            let (never, pause) = AsyncStream.makeStream(of: Void.self)
            for await _ in never {}
            withExtendedLifetime(pause) {}
            throw CancellationError()
        }
    }

    let store = SlowStore()

    private func publisher() throws -> StatusPublisher {
        try StatusPublisher(of: Fixture.inputs("nodes-1", "10.0.0.20").boot, to: store)
    }

    @Test func aStoreThatAnswersAfterTheRunGetsTheLastReport() async throws {
        let publisher = try publisher()
        let result = try await publisher.accompany(on: Standstill(meanwhile: store.answer)) {
            publisher.publish(Array("first".utf8))
            await store.isBusy()
            for report in ["second", "third", "last"] { publisher.publish(Array(report.utf8)) }
            return 7
        }
        #expect(result == 7)
        #expect(store.keys == ["demo.example.com/status/nodes-1/nodeup.json"])
        #expect(store.writes == ["first", "last"], "only the latest report is kept while a write is under way")
    }

    @Test func reportsAreSpacedButTheLastDoesNotWait() async throws {
        let publisher = try StatusPublisher(
            of: Fixture.inputs("nodes-1", "10.0.0.20").boot,
            to: store,
            spacing: .seconds(5)
        )
        store.answer()
        try await publisher.accompany(on: Standstill(meanwhile: {})) {
            for number in 0...200 {
                publisher.publish(Array("\(number)".utf8))
                await store.isBusy()
                await Task.yield()
            }
        }
        #expect(store.writes == ["0", "200"])
    }

    @Test func theLastReportOfARunThatThrowsArrives() async throws {
        struct Stop: Error {}
        let publisher = try publisher()
        await #expect(throws: Stop.self) {
            try await publisher.accompany(on: Standstill(meanwhile: store.answer)) {
                publisher.publish(Array("failed".utf8))
                throw Stop()
            }
        }
        #expect(store.writes == ["failed"])
    }

    @Test func aRunNamesTheLastGenerationUntilItHasReadTheStore() async throws {
        let fixture = try await Fixture()
        func reporter() -> StatusReporter {
            StatusReporter(boot: fixture.inputs.boot, node: fixture.node, now: { Fixture.now }, publish: { _ in })
        }
        await reporter().enter(.converging, "planning", inputs: fixture.inputs)
        let next = reporter()
        await next.recall()
        await next.enter(.acquiring, "reading")
        let status = try AgentStatus(parsing: try await fixture.node.read(StatusReporter.journal))
        #expect(status.phase == .acquiring && status.generation == fixture.inputs.followed.number)
    }

    @Test func aStoreThatNeverAnswersPutsOffNoTaskAndTheEndByItsBound() async throws {
        let fixture = try await Fixture()
        let publisher = try publisher()
        let clock = SimulatedClock()
        let reporter = StatusReporter(
            boot: fixture.inputs.boot,
            node: fixture.node,
            now: { Fixture.now },
            publish: { publisher.publish($0) }
        )
        let tasks = try NodeGraph.tasks(for: fixture.inputs)
        let report = try await publisher.accompany(on: clock) {
            await reporter.enter(.converging, "planning", inputs: fixture.inputs)
            await store.isBusy()
            let report = try await NodeTaskGraph(tasks).converge(
                on: fixture.node,
                reader: fixture.node,
                options: ConvergeOptions(clock: clock),
                observer: reporter
            )
            await reporter.end(.converged, "nothing to do", failure: nil)
            #expect(clock.now.offset == .zero, "no task waits for the store")
            return report
        }
        #expect(!report.failed && report.changedCount == 0)
        #expect(clock.now.offset == StatusPublisher.patience)
        #expect(store.writes.count == 1)
        let last = try AgentStatus(parsing: try await fixture.node.read(StatusReporter.journal))
        #expect(last.phase == .converged && last.tasksDone == tasks.count, "the machine's own copy is up to date")
    }
}
