// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS

/// Converges a list of steps in order, then keeps them converged.
///
/// A single loop runs one step at a time: the one that is due longest and that no essential predecessor blocks. A
/// wait for the API server thus blocks only the steps that need it, and a step that regresses later is converged again
/// in the same way. Every wait has a name and a deadline, and the loop sleeps when nothing is due.
struct Pipeline: Sendable {
    /// Why a pipeline ended.
    enum Ending: Sendable, Equatable {
        /// Every step has converged.
        case converged
        /// A step failed permanently or missed its deadline.
        case failed
        /// The machine needs a different set of steps.
        case outdated
    }

    let steps: [any Step]
    let clock: any Clock<Duration>
    let report: any PipelineReport
    var pace = RetryTiming()
    /// Ends a sleep early when a device appears, changes or disappears, or when a converged step may have regressed.
    var wakeSignal = WakeSignal()
    /// The service manager's watchdog interval; `nil` if it has none.
    var watchdog: Duration?

    /// Runs until the task is cancelled or the steps are outdated.
    func run() async throws -> Ending {
        try await loop { _ in nil }
    }

    /// Runs until every essential step has converged once, or one of them has failed.
    func runOnce() async throws -> Ending {
        try await loop { states in
            let essential = zip(steps, states).filter(\.0.isEssential).map(\.1)
            if essential.contains(where: \.hasFailed) { return .failed }
            return essential.allSatisfy(\.hasEverConverged) ? .converged : nil
        }
    }

    private func loop(until end: @Sendable ([StepState]) -> Ending?) async throws -> Ending {
        let elapsed = clock.stopwatch()
        var states = [StepState](repeating: StepState(), count: steps.count)
        await report.begin(steps)
        while true {
            try Task.checkCancellation()
            await report.alive()
            hear(&states, now: elapsed())
            if let index = Self.next(steps, states, now: elapsed()) {
                if let ending = try await attempt(index, &states, elapsed) { return ending }
                await report.states(states, steps, now: elapsed())
                if let ending = end(states) { return ending }
            } else {
                try await wakeSignal.sleep(for: pause(states, now: elapsed()), on: clock)
            }
        }
    }

    /// The step that has been due longest, so that slow steps with short cadences cannot starve later ones.
    static func next(_ steps: [any Step], _ states: [StepState], now: Duration) -> Int? {
        unblocked(steps, states).filter { states[$0].due <= now }.min { states[$0].due < states[$1].due }
    }

    /// The steps that no essential predecessor blocks, apart from those of other lanes.
    private static func unblocked(_ steps: [any Step], _ states: [StepState]) -> [Int] {
        var indices: [Int] = []
        // The lanes that are blocked, with `nil` for all of them.
        var blocked: Set<String?> = []
        let hasFailed = states.contains(where: \.hasFailed)
        for (index, step) in steps.enumerated() {
            let isBlocked = step.lane == nil ? !blocked.isEmpty : !blocked.isDisjoint(with: [nil, step.lane])
            if !isBlocked || step.isIndependent && (states[index].hasEverConverged || hasFailed) {
                indices.append(index)
            }
            if isBlocked || step.isEssential && !states[index].isPassable { blocked.insert(step.lane) }
        }
        return indices
    }

    /// Makes the steps due that events since the last turn concern.
    private func hear(_ states: inout [StepState], now: Duration) {
        if wakeSignal.takeAlarm() {
            for index in states.indices where states[index].hasConverged { states[index].due = now }
        }
        let woken = wakeSignal.takeWoken()
        for (index, step) in steps.enumerated() where woken.contains(step.name) { states[index].woken(at: now) }
        for event in wakeSignal.take() {
            for (index, step) in steps.enumerated() where step.concerns(event, hasConverged: states[index].hasConverged)
            {
                states[index].heard(at: now)
            }
        }
    }

    private func attempt(
        _ index: Int,
        _ states: inout [StepState],
        _ elapsed: @escaping @Sendable () -> Duration
    ) async throws -> Ending? {
        let step = steps[index]
        states[index].began(at: elapsed())
        await report.began(index, states, steps)
        do {
            try await converge(step, elapsed)
            let isFirst = !states[index].hasEverConverged
            states[index].succeeded(at: elapsed(), cadence: step.cadence)
            if isFirst { await report.ended(step) }
        } catch is OutdatedSteps {
            return .outdated
        } catch {
            if error is CancellationError || Task.isCancelled { throw CancellationError() }
            let failure = Failure(error, during: step.name)
            var pace = pace
            pace.poll = step.poll(after: failure) ?? pace.poll
            pace.slow = step.overduePoll ?? pace.slow
            let isPassable = !step.blocks(after: failure)
            if isPassable { pace = .besideOthers }
            states[index].failed(failure, at: elapsed(), patience: step.patience, pace: pace)
            states[index].isPassable = isPassable
        }
        return nil
    }

    /// Converges a step while feeding the watchdog.
    private func converge(_ step: any Step, _ elapsed: @escaping @Sendable () -> Duration) async throws {
        guard let watchdog else { return try await step.converge(report) }
        let keepalive = WatchdogKeepalive(report, now: elapsed)
        // Ends with the step. Three times per interval, so that one message may be late.
        async let _ = keepalive.keep(every: watchdog / 3, on: clock)
        let listener: LongOperation.Listener = { keepalive.begins(within: $0) }
        try await LongOperation.heard(by: listener) { try await step.converge(keepalive) }
    }

    private func pause(_ states: [StepState], now: Duration) -> Duration {
        let earliest = Self.unblocked(steps, states).map { states[$0].due }.min() ?? now
        return max(min(earliest - now, pace.idle), .milliseconds(1))
    }
}

/// Receives the progress of a pipeline.
protocol PipelineReport: StepObserver {
    /// The pipeline starts with these steps.
    func begin(_ steps: [any Step]) async
    /// The loop is still turning.
    func alive() async
    /// A step is about to run.
    func began(_ index: Int, _ states: [StepState], _ steps: [any Step]) async
    /// A step has converged for the first time.
    func ended(_ step: any Step) async
    /// The states of all steps after one has run.
    func states(_ states: [StepState], _ steps: [any Step], now: Duration) async
}
