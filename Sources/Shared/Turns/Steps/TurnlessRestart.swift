// SPDX-License-Identifier: Apache-2.0

/// Decides whether an API server restarts without its turn, which no server writes: new flags may be the mend of that.
package struct TurnlessRestart: Sendable {
    /// For how long the requests for the turn have failed.
    package var unansweredFor: Duration
    /// Whether its own server takes writes, so that the turn is only delayed.
    package var takesWrites = false
    /// Whether the manifest has waited for its turn before the writes failed.
    package var wasWaiting = false

    package init(unansweredFor: Duration) { self.unansweredFor = unansweredFor }

    /// Each control plane waits longer than the one before it, and then for the live check.
    package func isDue(at address: String, in survey: ControlPlaneSurvey?) -> Bool {
        guard !takesWrites, !wasWaiting else { return false }
        let rank = survey?.machines.firstIndex { $0.address == address } ?? 0
        guard unansweredFor >= .seconds(60) * (rank + 1) else { return false }
        return survey?.objection(toLosing: address, for: .apiServer, rules: Set(TurnRule.allCases)) == nil
    }
}
