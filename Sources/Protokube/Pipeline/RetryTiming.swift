// SPDX-License-Identifier: Apache-2.0
import Core

/// How long the pipeline waits: briefly while it polls for something specific, longer once only a person can help.
struct RetryTiming: Sendable, Equatable {
    /// Between two checks of something that is awaited.
    var poll: Duration = .milliseconds(250)
    /// After the first transient failure; doubles with each.
    var firstRetry: Duration = .milliseconds(500)
    /// After a permanent failure or a missed deadline, and the upper limit after a transient failure.
    var slow: Duration = .seconds(15)
    /// The longest sleep, so that the loop can feed the watchdog.
    var idle: Duration = .seconds(5)

    /// For a step that blocks no other: it leaves them time, and a leader of etcd still renews its lease.
    static let besideOthers = RetryTiming(poll: .seconds(1), slow: .seconds(8))

    /// The pause after the n-th failure in a row, counting from 1.
    func delay(after failure: Failure, attempt: Int, isOverdue: Bool) -> Duration {
        switch failure.kind {
        case .permanent: slow
        case .waiting: isOverdue ? slow : poll
        case .transient: isOverdue ? slow : Backoff(first: firstRetry, longest: slow).wait(after: attempt)
        }
    }
}
