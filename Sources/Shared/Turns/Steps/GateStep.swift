// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI

/// What becomes of a generation on one machine, for now.
package enum GateVerdict: Sendable, Equatable {
    package enum Passage: Sendable {
        /// Nothing in it needs a turn.
        case free
        case granted
        /// It goes ahead without the turn that it would need.
        case forced
    }

    case proceeds(Passage)
    case waits(Obstacle)
    /// The machine keeps its settings and agents but takes the rest, since new keys may be its way back to the API.
    case takesKeys(Obstacle)
    /// It costs a drain or a new machine.
    case needsOperator
    /// A download or a pull has failed.
    case unprepared
}

/// The next thing that a machine does about a generation; ``next(_:_:)`` is the whole rule.
package enum GateStep: Sendable, Equatable {
    /// Downloads and pulls, so that neither happens in a turn.
    case prepare
    case ask
    case probeAPI
    case probeOwnServer
    case readReports
    /// Reports that it begins, and then reads again, so that of two at the same time at least one sees the other.
    case announce
    /// Waits for a second, and forgets the answers.
    case pause
    case end(GateVerdict)

    /// Longer than an API server takes to restart, in seconds.
    private static let outage: TimeInterval = 120

    package static func next(_ seen: GateObservation, _ note: GateNote) -> GateStep {
        let offer = seen.offer
        if offer.disruption == .replacement { return .end(.needsOperator) }
        if seen.isAttended { return prepared(seen) ?? unasked(offer) }
        let mayJump = offer.urgency != nil && !offer.breaksVersionOrder
        if mayJump { return prepared(seen) ?? inOrder(seen, note) ?? unasked(offer) }
        if !offer.needsTurn { return prepared(seen) ?? .end(.proceeds(.free)) }
        if offer.disruption == .drain, let step = withoutDrain(seen, note) { return step }
        return prepared(seen) ?? inTurn(seen, note)
    }

    private static func prepared(_ seen: GateObservation) -> GateStep? {
        guard seen.offer.isNew || seen.offer.needsTurn else { return nil }
        guard let isPrepared = seen.isPrepared else { return .prepare }
        return isPrepared ? nil : .end(.unprepared)
    }

    private static func unasked(_ offer: Offer) -> GateStep { .end(.proceeds(offer.needsTurn ? .forced : .free)) }

    /// Keeps a control plane that serves behind its predecessors in an urgent generation.
    private static func inOrder(_ seen: GateObservation, _ note: GateNote) -> GateStep? {
        guard case .controlPlane(let own) = seen.position, seen.offer.isNew || seen.offer.needsTurn else { return nil }
        guard let reports = seen.reports else { return .readReports }
        if let failure = failure(among: reports) { return .end(.waits(failure)) }
        guard let serves = seen.serves else { return .probeOwnServer }
        let heard = (seen.offer.urgency?.order ?? []).filter { $0 == own || !note.isSilent($0, at: seen.now) }
        let predecessor = serves ? heard.prefix { $0 != own }.first { reports[$0]?.phase != .passed } : nil
        // Its trial may be the very reason why this one does not serve.
        let busy = heard.first { reports[$0]?.phase == .trying && reports[$0]?.served == true }
        if let group = predecessor ?? busy { return .end(.waits(.predecessor(reports[group]?.machine ?? group))) }
        return seen.hasAnnounced || !serves ? nil : .announce
    }

    /// Decides on a change that costs a drain; `nil` if the machine may ask for its turn all the same.
    private static func withoutDrain(_ seen: GateObservation, _ note: GateNote) -> GateStep? {
        let isAlone = seen.position == .onlyControlPlane
        if isAlone, seen.isAtBoot { return nil }
        if seen.offer.breaksVersionOrder { return .end(.needsOperator) }
        if seen.isAtBoot || seen.trial?.coversDrain == true { return nil }
        guard isAlone else { return .end(.needsOperator) }
        guard let reachesAPI = seen.reachesAPI else { return .probeAPI }
        if reachesAPI { return .end(.needsOperator) }
        return prepared(seen) ?? alone(seen, note, obstacle: .noAnswer("it does not answer"))
    }

    private static func inTurn(_ seen: GateObservation, _ note: GateNote) -> GateStep {
        if seen.trial?.wayBack == seen.offer.settings.offered { return .end(.proceeds(.forced)) }
        guard let answer = seen.answer else { return .ask }
        // A boot is the one chance of such a change, and an only control plane has no API to ask then.
        let needsDrain = seen.offer.disruption == .drain && seen.trial?.coversDrain != true
        let isAlone = seen.position == .onlyControlPlane
        switch answer {
        case .granted: return .end(.proceeds(.granted))
        // A control plane answers a worker's request within seconds.
        case .refused(.unanswered) where seen.pauses < 10, .refused(.contended) where seen.pauses < 10: return .pause
        case .refused(.failed) where needsDrain: return .end(.needsOperator)
        case _ where needsDrain: return .end(isAlone ? .proceeds(.forced) : .needsOperator)
        case .refused(let obstacle): return .end(.waits(obstacle))
        case .missing(let error): return withoutAPI(seen, note, obstacle: .noAnswer(error))
        }
    }

    private static func withoutAPI(_ seen: GateObservation, _ note: GateNote, obstacle: Obstacle) -> GateStep {
        // A machine that is cut off in its trial has nothing to lose.
        if seen.trial != nil { return .end(.proceeds(.forced)) }
        let isLong = isLongOutage(seen, note)
        let isReturn = note.isReturn(seen.offer)
        let mayBeMend = !note.wasWaiting(seen.offer) && seen.wasPublishedDuringOutage
        // A machine that its own settings have cut off at a boot cannot tell that from an outage.
        let isDueReturn = isReturn && isLongOutage(seen, note, lasting: note.wasWaiting(seen.offer) ? 600 : outage)
        switch seen.position {
        case .onlyControlPlane:
            return isReturn && mayBeMend ? .end(.proceeds(.forced)) : alone(seen, note, obstacle: obstacle)
        case .worker:
            if isDueReturn { return .end(.proceeds(.forced)) }
            guard isLong else { return .end(.waits(obstacle)) }
            guard let reachesAPI = seen.reachesAPI else { return .probeAPI }
            return .end(reachesAPI ? .waits(obstacle) : .takesKeys(obstacle))
        case .controlPlane:
            // Its other settings may be the remedy even if the API only refuses writes.
            let held = GateStep.end(isLong ? .takesKeys(obstacle) : .waits(obstacle))
            // The others wait for this one, which is out anyway.
            if isDueReturn, seen.server.downSince != nil { return .end(.proceeds(.forced)) }
            guard mayBeMend, isLong || isReturn else { return held }
            guard let reports = seen.reports else { return .readReports }
            if let failure = failure(among: reports) { return .end(.waits(failure)) }
            let isOlder = reports.values.contains(where: \.wasAnswered) && !seen.wasDownBeforePublication
            return isOlder ? held : .end(.proceeds(.forced))
        }
    }

    /// An only control plane without its API has nothing to protect, once that is more than a restart.
    private static func alone(_ seen: GateObservation, _ note: GateNote, obstacle: Obstacle) -> GateStep {
        if seen.server.isBroken || isLongOutage(seen, note) { return .end(.proceeds(.forced)) }
        // Its API server may need the rest of this run in order to start.
        return seen.isStarting || seen.pauses >= Int(outage) ? .end(.waits(obstacle)) : .pause
    }

    private static func isLongOutage(
        _ seen: GateObservation,
        _ note: GateNote,
        lasting time: TimeInterval = outage
    ) -> Bool {
        guard let start = [note.unansweredSince, seen.server.downSince].compactMap(\.self).min() else { return false }
        return seen.now.timeIntervalSince(max(start, seen.bootTime)) >= time
    }

    private static func failure(among reports: [String: TrialReport]) -> Obstacle? {
        reports.values.filter { $0.phase == .failed }.map(\.machine).min().map { .failed(on: $0) }
    }
}
