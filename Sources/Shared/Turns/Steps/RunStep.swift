// SPDX-License-Identifier: Apache-2.0

/// What a run of nodeup knows once it has looked at the store.
package struct RunObservation: Sendable {
    /// The state of the record of the last settings that have worked.
    package enum WayBack: Sendable, Equatable {
        case absent
        /// The machine has newer settings, which have not passed.
        case open
        /// The machine has gone back from this generation; once that is over, for good or ill, it has the former settings.
        case taken(from: Int, isOver: Bool)
    }

    /// The current generation, or the machine's own if the store cannot be read.
    package var generation: Int
    package var hasReadStore = true
    /// Whether the machine has been a node, so that there is something to protect.
    package var isEstablished = true
    package var isAttended = false
    package var wayBack = WayBack.absent
    /// Whether this is a new nodeup that has yet to confirm that it works.
    package var isUnconfirmed = false
    package var verdict: GateVerdict?

    package init(generation: Int) { self.generation = generation }
}

/// The next thing that a run of nodeup does.
package enum RunStep: Sendable, Equatable {
    /// The generation has failed here, so the machine keeps its former settings.
    case stayBack
    case consultGate
    /// Deletes the record of a rollback that is over, so that nothing is judged by it.
    case forgetWayBack
    /// Runs the tasks, without a trial.
    case apply
    /// Records the way back, and tries the inputs.
    case beginTrial
    /// Tries the inputs with the way back that it has, which stays the last settings that have passed.
    case continueTrial

    package static func next(_ seen: RunObservation) -> RunStep {
        if case .taken(seen.generation, _) = seen.wayBack, !seen.isAttended || !seen.hasReadStore { return .stayBack }
        if seen.isEstablished, seen.hasReadStore, seen.verdict == nil { return .consultGate }
        var passage: GateVerdict.Passage?
        if case .proceeds(let found) = seen.verdict { passage = found }
        switch seen.wayBack {
        case .open: return .continueTrial
        case .taken where passage == nil && (seen.isEstablished || !seen.hasReadStore): return .apply
        case .taken(_, let isOver): return isOver ? .forgetWayBack : .continueTrial
        case .absent:
            let isChange = passage != nil && passage != .free
            return seen.isEstablished && (isChange || seen.isUnconfirmed) ? .beginTrial : .apply
        }
    }
}
