// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// Reduces the states of all steps to the one phase and the one failure that matter.
struct PhaseSummary: Sendable, Equatable {
    /// A wait is shown as the activity at once, and as a failure only after this long.
    static let grace: Duration = .seconds(30)

    var phase: AgentPhase
    var activity: String
    var failure: AgentFailure?
    var done: Int

    /// Summarises the steps; `subject` is what they maintain.
    init(_ steps: [any Step], _ states: [StepState], now: Duration, subject: String = "control plane") {
        let pairs = Array(zip(steps, states))
        done = states.count(where: \.hasConverged)
        let open = pairs.first { $0.isEssential && !$1.hasConverged }
        guard let (step, state) = open else {
            let warnings = pairs.filter { !$1.hasConverged && $1.failure != nil }
            // What needs a person may be the reason why another step waits.
            let warning = warnings.first { $1.failure?.kind == .permanent } ?? warnings.first
            phase = .converged
            activity = warning.map { "\(subject) is up; \($0.0.activity)" } ?? "\(subject) is up"
            failure = warning.flatMap { $0.1.failure }.map(AgentFailure.init)
            return
        }
        activity = step.activity
        guard let cause = state.failure else {
            phase = .converging
            failure = nil
            return
        }
        phase = state.hasFailed ? .failed : .waiting
        let matters = state.hasFailed || cause.kind == .transient || state.waited(at: now) >= Self.grace
        failure = matters ? AgentFailure(Self.timed(cause, state, now)) : nil
    }

    /// Adds how long a step has been failing, once that is beyond the grace period.
    private static func timed(_ failure: Failure, _ state: StepState, _ now: Duration) -> Failure {
        guard failure.kind != .permanent, state.waited(at: now) >= Self.grace else { return failure }
        var failure = failure
        failure.message = "still failing after \(state.waited(at: now).components.seconds) s: " + failure.message
        return failure
    }
}
