// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeOS
import Turns

/// Adds a growing pause between runs that keep failing.
///
/// The attempts never stop: the remedy may be a change in the store, and nobody should have to log in for the machine
/// to notice it. During a pause the machine's status says when the next run begins.
struct RetryPause {
    /// The longest pause.
    static let limit = Duration.seconds(300)
    /// The pauses on top of the service's own (`RestartSec`).
    private static let backoff = Backoff(first: .seconds(10), longest: limit)

    let node: any NodeWriter
    let clock: any Clock<Duration>
    let now: @Sendable () -> Date

    /// How long to wait before the n-th restart in a row.
    ///
    /// The first restart does not wait: what was missing at boot is often there a moment later.
    static func length(beforeRestart number: Int) -> Duration {
        number > 1 ? backoff.wait(after: number - 1) : .zero
    }

    /// Reports when the next run begins, and waits for it.
    ///
    /// There is no pause if someone has converged the machine manually since.
    func keep(beforeRestart number: Int, publish: ([UInt8]) -> Void) async throws {
        var length = Self.length(beforeRestart: number)
        // A place in a wave is lost after three minutes, and other machines wait for it until then.
        if await !MachineGateSite.isSettled(on: node) { length = min(length, .seconds(45)) }
        let last = await StatusReporter.last(on: node)
        guard length > .zero, last?.phase != .converged else { return }
        if let last, let report = await StatusReporter.note(status(after: last, length), on: node) { publish(report) }
        try await clock.sleep(for: length)
    }

    private func status(after last: AgentStatus, _ length: Duration) -> AgentStatus {
        var status = last
        status.updated = now()
        let next = status.updated.addingTimeInterval(TimeInterval(length.components.seconds))
        status.activity = "retrying at \(next.formatted(.iso8601))"
        if last.phase != .failed {
            // The previous run was killed, or ended before it could report anything.
            status.phase = .failed
            status.failure =
                last.failure
                ?? AgentFailure(
                    code: "run-interrupted",
                    message: "the last run was interrupted while \(last.phase.rawValue): \(last.activity)",
                    hint: "see what ended it: journalctl -u nodeup.service"
                )
        }
        return status
    }
}
