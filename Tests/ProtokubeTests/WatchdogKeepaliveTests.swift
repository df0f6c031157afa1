// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import NodeTesting
import Testing

@testable import Protokube

/// What the watchdog hears while a step runs.
@Suite(.timeLimit(.minutes(10))) struct WatchdogKeepaliveTests {
    let bench = Bench()
    var clock: SimulatedClock { bench.clock }

    /// The simulated clock, with sleeps that fail if they would pass `end`.
    struct Ending: Clock {
        let clock: SimulatedClock
        let end: Duration
        var now: SimulatedClock.Instant { clock.now }
        var minimumResolution: Duration { clock.minimumResolution }
        func sleep(until deadline: SimulatedClock.Instant, tolerance: Duration?) async throws {
            guard deadline.offset <= end else { throw CancellationError() }
            try await clock.sleep(until: deadline, tolerance: tolerance)
        }
    }

    /// A keepalive that begins long after the clock's start, as most do.
    func keepalive() -> WatchdogKeepalive {
        clock.advance(by: .seconds(10_000))
        return WatchdogKeepalive(bench.reporter(), now: clock.stopwatch())
    }

    /// Counts the watchdog messages during `duration`, with one possible each minute.
    func words(_ keepalive: WatchdogKeepalive, for duration: Duration) async -> Int {
        let before = bench.heard.all.count { $0 == "WATCHDOG" }
        await keepalive.keep(every: .seconds(60), on: Ending(clock: clock, end: clock.now.offset + duration))
        return bench.heard.all.count { $0 == "WATCHDOG" } - before
    }

    @Test func aStepThatHangsIsLetGo() async {
        #expect(await words(keepalive(), for: .seconds(3600)) == 2)
    }

    @Test func whatSaysWhenItEndsIsWaitedForAndNoLonger() async {
        let keepalive = keepalive()
        let ended = keepalive.begins(within: .seconds(1800))
        #expect(await words(keepalive, for: .seconds(7200)) == (1800 + 120) / 60)
        ended()
        #expect(await words(keepalive, for: .seconds(7200)) == 2, "it may still recover")
    }

    @Test func whatHasEndedIsWaitedForNoLonger() async {
        let keepalive = keepalive()
        keepalive.begins(within: .seconds(1800))()
        #expect(await words(keepalive, for: .seconds(7200)) == 2)
    }

    @Test func ofWorkAtOnceTheLongestCounts() async {
        let keepalive = keepalive()
        let (long, short) = (keepalive.begins(within: .seconds(1800)), keepalive.begins(within: .seconds(60)))
        short()
        #expect(await words(keepalive, for: .seconds(7200)) == 32)
        long()
    }

    @Test func eachSignOfLifeCounts() async {
        let keepalive = keepalive()
        for _ in 0..<20 {
            #expect(await words(keepalive, for: .seconds(60)) == 1)
            // This call is itself a watchdog message.
            await keepalive.progress("")
        }
        await keepalive.partBegan("addons:kube-dns")
        #expect(await words(keepalive, for: .seconds(3600)) == 2)
        await keepalive.partEnded("addons:kube-dns")
        #expect(await words(keepalive, for: .seconds(3600)) == 2)
    }

    /// The simulated clock, on which a sleep ends only when the test allows it.
    private struct Held: Clock {
        let clock: SimulatedClock
        let turns: AsyncStream<Void>
        var now: SimulatedClock.Instant { clock.now }
        var minimumResolution: Duration { clock.minimumResolution }
        func sleep(until deadline: SimulatedClock.Instant, tolerance: Duration?) async throws {
            for await _ in turns { return try await clock.sleep(until: deadline, tolerance: tolerance) }
            throw CancellationError()
        }
    }

    /// Lets time pass, and ends after a number of watchdog messages.
    private struct LongStep: Step {
        let turn: AsyncStream<Void>.Continuation
        let words: AsyncStream<Void>
        let name = "etcd"
        let activity = "waiting for etcd"
        let patience: Duration = .seconds(300)
        let cadence: Duration = .seconds(8)

        func converge(_ observer: any StepObserver) async throws {
            // In a child task, like a backup before the removal of a member.
            await withTaskGroup(of: Void.self) { group in
                group.addTask {
                    await LongOperation.within(.seconds(1800)) {
                        for _ in 0..<20 { turn.yield() }
                        for await _ in words.prefix(20) {}
                    }
                }
            }
        }
    }

    /// Reports each watchdog message.
    private struct Counting: PipelineReport {
        let word: AsyncStream<Void>.Continuation
        func alive() { word.yield() }
        func begin(_ steps: [any Step]) {}
        func began(_ index: Int, _ states: [StepState], _ steps: [any Step]) {}
        func ended(_ step: any Step) {}
        func states(_ states: [StepState], _ steps: [any Step], now: Duration) {}
        func progress(_ activity: String) {}
        func partBegan(_ name: String) {}
        func partEnded(_ name: String) {}
    }

    @Test func aStepThatWorksForLongIsNotTakenForOneThatHangs() async throws {
        let (words, word) = AsyncStream.makeStream(of: Void.self)
        let (turns, turn) = AsyncStream.makeStream(of: Void.self)
        let step = LongStep(turn: turn, words: words)
        var pipeline = Pipeline(
            steps: [step],
            clock: Held(clock: clock, turns: turns),
            report: Counting(word: word)
        )
        pipeline.watchdog = .seconds(180)
        #expect(try await pipeline.runOnce() == .converged)
        #expect(clock.now.offset >= .seconds(19 * 60), "the first message is the pipeline's own")
    }

    @Test func whereNobodyWatchesNothingIsKept() async throws {
        let step = ScriptedStep("etcd", clock: clock)
        #expect(try await bench.pipeline([step]).runOnce() == .converged)
        #expect(clock.sleeps.isEmpty)
    }
}
