// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
import NodeBuilders
import Turns

/// How a run for a cluster has ended.
struct RunResult: Sendable {
    /// `nil` if no task has run.
    var report: ConvergeReport?
    var activity = ""
    var failure: Failure?
    var warning: Failure?
    /// `nil` leaves the last verdict as it is.
    var health: HealthReport?
    /// Whether the machine has gone back to its former settings, so that nothing is left to try.
    var isRolledBack = false
    /// Whether the machine has neither passed nor failed what the run has waited for.
    var isUndecided = false
    /// How the machine has fared with its settings.
    var standing = UrgentStep.Standing.pending
    /// The newer generation that has come meanwhile.
    var successor: Int?

    /// Why the command fails, besides the tasks in its report.
    ///
    /// systemd repeats an unattended run that fails, which would help neither after a rollback nor against a fault.
    func error(isAttended: Bool) -> Failure? {
        if let failure {
            return report?.rootFailures.first?.id.name == activity || isRolledBack && !isAttended ? nil : failure
        }
        guard isAttended, health?.verdict == .failed || isUndecided, let reason = health?.reasons.first else {
            return nil
        }
        return Failure(.transient, code: reason.code, reason.message, hint: reason.hint.isEmpty ? nil : reason.hint)
    }
}

extension RunResult {
    init(_ report: ConvergeReport, of inputs: NodeInputs) {
        let root = report.rootFailures.first
        self.init(
            report: report,
            activity: root?.id.name ?? (report.changedCount == 0 ? "nothing to do" : "done"),
            failure: root.flatMap { inputs.config.attributing($0.failure, to: $0.id) }
        )
    }
}
