// SPDX-License-Identifier: Apache-2.0
import Core

/// What the pipeline knows about one step.
///
/// All instants count from the start of the pipeline.
struct StepState: Sendable, Equatable {
    /// Whether it had converged when it last ran.
    var hasConverged = false
    /// Whether it has ever converged.
    var hasEverConverged = false
    /// Whether later steps may run: it has converged, or only waits for what they do not need.
    var isPassable = false
    /// When it runs next.
    var due: Duration = .zero
    /// When it first ran since it last converged; `nil` before that.
    var since: Duration?
    /// How many runs in a row have failed.
    var attempts = 0
    /// Why it has not converged.
    var failure: Failure?
    /// Whether it ran out of patience or failed permanently.
    var hasFailed = false
    /// When its last run began.
    private var lastRun: Duration?

    static func == (left: Self, right: Self) -> Bool {
        left.hasConverged == right.hasConverged && left.hasEverConverged == right.hasEverConverged
            && left.due == right.due
            && left.since == right.since && left.attempts == right.attempts && left.hasFailed == right.hasFailed
            && left.failure?.chain == right.failure?.chain
    }

    mutating func began(at now: Duration) {
        since = since ?? now
        lastRun = now
    }

    mutating func succeeded(at now: Duration, cadence: Duration) {
        hasConverged = true
        isPassable = true
        hasEverConverged = true
        due = now + cadence
        since = nil
        attempts = 0
        failure = nil
        hasFailed = false
    }

    mutating func failed(_ failure: Failure, at now: Duration, patience: Duration, pace: RetryTiming) {
        let waited = now - (since ?? now)
        let isOverdue = waited >= patience
        hasConverged = false
        isPassable = false
        attempts += 1
        hasFailed = failure.kind == .permanent || isOverdue
        self.failure = failure
        due = now + pace.delay(after: failure, attempt: attempts, isOverdue: isOverdue)
    }

    /// Makes a converged or waiting step due at once, but not a failed one: its own repairs may have caused the event.
    mutating func heard(at now: Duration) {
        if hasConverged || failure?.kind == .waiting { due = min(due, now) }
    }

    /// Makes it due because what it watches has changed, but at most twice a second, so that later steps get their turn.
    mutating func woken(at now: Duration) {
        heard(at: max(now, lastRun.map { $0 + .milliseconds(500) } ?? now))
    }

    /// How long it has not been converged.
    func waited(at now: Duration) -> Duration { now - (since ?? now) }
}
