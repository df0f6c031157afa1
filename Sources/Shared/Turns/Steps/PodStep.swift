// SPDX-License-Identifier: Apache-2.0

/// What protokube has seen of a static pod that is not known to work.
package struct PodObservation: Sendable {
    /// Which manifest kubelet has.
    package enum Handed: Sendable {
        case declared
        /// The last one that has worked, with the files that it has worked with.
        case fallback
        /// One that neither is declared any more nor has a claim to have worked.
        case superseded
    }

    package enum Progress: Sendable, Equatable {
        /// kubelet has not taken the manifest.
        case ignored
        /// It has, but there is no container yet.
        case preparing
        case started(restarts: Int)

        package var restarts: Int { if case .started(let restarts) = self { restarts } else { 0 } }
    }

    package var handed: Handed
    /// `nil` for a pod of an earlier release, which has no logs to judge it by.
    package var progress: Progress?
    /// Whether the declared manifest has worked on this machine.
    package var hasWorked = false
    /// Whether it has failed here.
    package var isRejected = false
    /// Whether it has waited for its turn before all API servers went down, so that only the operator can call it a mend.
    package var predatesOutage = false
    /// Whether nodeup has applied an urgent generation, and waits for this pod.
    package var isUrgent = false
    /// Whether it is known not to run.
    package var isDown = false
    /// Whether kubelet is known to wait before it starts the pod again.
    package var isInBackOff = false
    /// Whether everything that it needs serves.
    package var mayBeBlamed = true
    /// For how long that has been so.
    package var waited = Duration.zero
    /// The restarts from before that.
    package var excused = 0
    /// How many exits prove it to fail.
    package var exitLimit = 2
    /// Whether a pod that runs fails by not getting ready in time.
    package var awaitsReadiness = true
    package var isReady = false
    /// Whether no other control plane serves in the meantime.
    package var isAlone = false
    /// Whether kubelet has had the time to take the manifest, and has not been restarted for it yet.
    package var isKubeletOverdue = false

    package init(_ handed: Handed) { self.handed = handed }
}

/// The next thing that protokube does about a static pod that is not known to work.
package enum PodStep: Sendable, Equatable {
    package enum Fault: Sendable, Equatable {
        case exits
        case notStarted(within: Duration)
        case notReady(within: Duration)
    }

    case wait
    /// Hands kubelet the last manifest that has worked, or else the declared one.
    case start
    case handDeclared
    /// Hands kubelet the same pod again, which ends its back-off.
    case renew
    case restartKubelet
    /// Goes back from the declared manifest.
    case reject(Fault)
    /// Reports that the way back has failed too.
    case giveUp(Fault)

    package static func next(_ seen: PodObservation) -> PodStep {
        if seen.isUrgent, seen.handed != .declared, !seen.isRejected { return .handDeclared }
        // It has nothing to interrupt, so it need not wait for its turn, unless it may be about to serve.
        let isStalled = seen.awaitsReadiness && seen.waited >= .seconds(15)
        if seen.handed == .superseded, seen.isDown || isStalled { return .start }
        guard let progress = seen.progress else {
            return seen.isDown && seen.mayBeBlamed && seen.handed != .declared ? .start : .wait
        }
        if progress == .ignored, !seen.isReady, seen.isKubeletOverdue { return .restartKubelet }
        guard seen.mayBeBlamed else { return .wait }
        // It has exited for want of what serves again now, and kubelet would wait for up to five minutes.
        if seen.isInBackOff, progress.restarts >= 2, progress.restarts <= seen.excused { return .renew }
        guard let fault = fault(of: seen, at: progress) else { return .wait }
        switch seen.handed {
        case .declared: return .reject(fault)
        case .superseded: return .start
        case .fallback:
            if seen.isRejected { return .giveUp(fault) }
            // What worked does so no longer, and the declared manifest may be the remedy.
            return seen.predatesOutage ? .wait : .handDeclared
        }
    }

    private static func fault(of seen: PodObservation, at progress: PodObservation.Progress) -> Fault? {
        if progress.restarts - seen.excused >= seen.exitLimit { return .exits }
        let timeout = Duration.seconds(seen.isAlone ? 120 : 300)
        guard seen.waited >= timeout, !seen.isReady else { return nil }
        guard case .started = progress else { return .notStarted(within: timeout) }
        // A pod that runs is merely slow, unless it is on trial or there are other settings to try.
        let isSettled = seen.handed == .declared ? seen.hasWorked : seen.isRejected
        return seen.awaitsReadiness && !isSettled ? .notReady(within: timeout) : nil
    }
}
