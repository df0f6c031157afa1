// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeOS

/// Follows the first run of nodeup.service by its report on the machine.
struct FirstRun {
    let node: any NodeReader
    let clock: any Clock<Duration>

    /// In seconds, as the unit's `TimeoutStartSec`.
    private static let limit = 900

    /// Shows each phase, and returns once the run has converged.
    ///
    /// - Throws: The run's ``Failure``, or `join-timeout`.
    func wait(show: (String) -> Void) async throws {
        let retry = "nodeup.service keeps trying, see `nodeup status`; `nodeup reset` gives up"
        var shown: AgentPhase?
        for _ in 0..<Self.limit {
            try await clock.sleep(for: .seconds(1))
            guard let status = await StatusReporter.last(on: node) else { continue }
            if status.phase == .converged { return }
            if status.phase == .failed, let failure = status.failure {
                let hint = [failure.hint, retry].filter { !$0.isEmpty }.joined(separator: "; ")
                throw Failure(.transient, code: failure.code, failure.message, hint: hint)
            }
            if status.phase != shown { show("\(status.phase.rawValue): \(status.activity)") }
            shown = status.phase
        }
        throw Failure(.waiting, code: "join-timeout", "this machine is not set up after \(Self.limit) s", hint: retry)
    }
}
