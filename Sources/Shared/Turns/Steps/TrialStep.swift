// SPDX-License-Identifier: Apache-2.0

/// What nodeup has seen of a trial of settings and agents.
package struct TrialObservation: Sendable {
    /// How a machine has fared with some inputs.
    package struct Outcome: Sendable {
        /// A fault for which the settings may be to blame.
        package enum Fault: Sendable {
            /// The machine no longer reaches the API, or its peers.
            case cutOff
            case other
        }

        package enum Tasks: Sendable {
            /// All have run, apart from some that have failed before the change too.
            case done
            /// Those have kept others from running, or may fail for a new reason.
            case blocked
            case failed
        }

        package enum Health: Sendable {
            case passed, unknown
            /// It has the faults that it had before, with which no settings can be judged.
            case asBefore
            /// It has a new fault, but none that going back would mend.
            case failed
        }

        package var fault: Fault?
        package var tasks = Tasks.done
        package var health = Health.passed
        package var reachesAPI = true
        /// Whether a newer generation has ended the wait.
        package var isSuperseded = false

        package init() {}
    }

    package enum Nodeup: Sendable {
        case current, due
        /// This is a new nodeup that has yet to confirm that it works.
        case unconfirmed
        /// The same, at its second attempt to read the store.
        case retried
        /// The new one has not confirmed in time, although the API answers now.
        case overdue
    }

    package var nodeup = Nodeup.current
    package var hasReadStore = true
    /// Whether going back from this change has brought the API back once before.
    package var isSuspect = false
    /// Whether the change only leads back to the settings that have last worked, which no fault can condemn.
    package var isWayBack = false
    package var attempt: Outcome?
    /// How the machine has fared with its former settings again.
    package var comparison: Outcome?

    package init() {}
}

/// The next thing that nodeup does in a trial.
package enum TrialStep: Sendable, Equatable {
    case attempt
    /// Goes back to see whether the change is why the machine has lost the API.
    case compare
    /// Leaves the change for another trial; an outage may end just as the machine goes back, so it has to happen twice.
    case postpone(isSuspect: Bool)
    /// Goes back for good.
    case rollBack
    /// Leaves the trial, and its way back, to a newer generation.
    case yield
    case upgradeNodeup
    /// Has the former nodeup put back without blame, which tries again once it can read the store.
    case retryNodeup
    /// Looks again in the next run, while other machines wait.
    case stay
    /// Tells the other machines; the way back is dropped only after a pass.
    case conclude(Trial.Phase)

    package static func next(_ seen: TrialObservation) -> TrialStep {
        guard let attempt = seen.attempt else {
            return seen.nodeup == .overdue && seen.hasReadStore ? .rollBack : .attempt
        }
        if attempt.isSuperseded { return .yield }
        if attempt.fault == .cutOff, !attempt.reachesAPI { return afterLosingAPI(seen) }
        let isBlameless = seen.isWayBack && seen.nodeup == .current
        if attempt.fault != nil { return isBlameless ? .conclude(.withdrawn) : .rollBack }
        // The new nodeup may be the mend of whatever still fails.
        if seen.nodeup == .due, seen.hasReadStore, attempt.reachesAPI { return .upgradeNodeup }
        if seen.nodeup == .unconfirmed, !seen.hasReadStore { return .retryNodeup }
        if seen.nodeup == .retried, !seen.hasReadStore { return .stay }
        if attempt.tasks == .failed { return .conclude(isBlameless ? .withdrawn : .failed) }
        if attempt.tasks == .blocked { return .conclude(.withdrawn) }
        switch attempt.health {
        case .passed: return .conclude(.passed)
        case .unknown: return .stay
        case .asBefore: return .conclude(.withdrawn)
        case .failed: return .conclude(isBlameless ? .withdrawn : .failed)
        }
    }

    private static func afterLosingAPI(_ seen: TrialObservation) -> TrialStep {
        guard let comparison = seen.comparison else { return .compare }
        if comparison.isSuperseded { return .yield }
        if comparison.fault == .cutOff { return .postpone(isSuspect: false) }
        guard comparison.fault == nil, comparison.tasks != .failed, !seen.isSuspect else { return .rollBack }
        return .postpone(isSuspect: true)
    }
}
