// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI

/// What a ``ChangeGate`` needs of its machine.
package protocol GateSite: Sendable {
    func note() async -> GateNote
    func keep(_ note: GateNote) async throws
    func localServer() async -> GateObservation.LocalServer
    /// Whether the machine's own API server is ready.
    func serves() async -> Bool
    /// What the other control planes have reported last, by instance group.
    func reports() async throws -> [String: TrialReport]
    /// Does nothing unless the machine is one of several control planes.
    func publish(_ report: TrialReport) async throws
    /// Waits for a second.
    func pause() async throws
    func warn(_ message: String)
}

/// Keeps a change from a machine until ``GateStep`` lets it pass, and tells other machines what has become of it.
package struct ChangeGate: Sendable {
    package let admission: TrialAdmission
    package let site: any GateSite

    package init(admission: TrialAdmission, site: any GateSite) {
        self.admission = admission
        self.site = site
    }

    private var now: Date { admission.turn.now() }

    /// Takes steps until there is a verdict; `prepare` downloads and pulls, and returns whether that has succeeded.
    package func admit(_ observation: GateObservation, prepare: () async throws -> Bool) async throws -> GateVerdict {
        var seen = observation
        while true {
            seen.now = now
            if seen.offer.needsTurn { seen.server = await site.localServer() }
            switch GateStep.next(seen, await site.note()) {
            case .prepare: seen.isPrepared = try await prepare()
            case .ask: seen.answer = try await ask(seen)
            case .probeAPI: seen.reachesAPI = try await probe(seen)
            case .probeOwnServer: seen.serves = await site.serves()
            case .readReports: seen.reports = try await readReports(of: seen.offer)
            case .announce:
                try await publish(.trying, of: seen.offer.request.generation)
                seen.hasAnnounced = true
                seen.reports = nil
            case .pause:
                try await site.pause()
                seen.pauses += 1
                seen.answer = nil
                seen.reachesAPI = nil
            case .end(let verdict):
                try await record(verdict, after: seen)
                return verdict
            }
        }
    }

    /// Tells other machines how a trial has ended.
    ///
    /// - Returns: Why they could not be told; the next run then tries again.
    @discardableResult
    package func finish(_ trial: Trial) async throws -> (any Error)? {
        let isKnown = await site.note().failure?.change == trial.change && trial.phase == .failed
        try await edit { note in
            note.owed = isKnown ? note.failure : trial
            note.failure = trial.phase == .failed ? note.owed : nil
            note.suspect = nil
            if trial.phase == .passed { note.queued = nil }
        }
        let error = try await settle()
        if trial.phase == .failed, !isKnown { await inform(.failed, of: trial.generation) }
        return error
    }

    /// Tells other machines what an earlier run could not, or withdraws a request that is no longer needed.
    package func settle() async throws -> (any Error)? {
        guard let owed = await site.note().owed else { return nil }
        do {
            try await admission.finish(owed)
        } catch {
            return error
        }
        try await edit { $0.owed = nil }
        return nil
    }

    /// Notes that going back from a change has brought the API back.
    package func suspect(_ change: String) async throws { try await edit { $0.suspect = change } }

    package func reachesAPI() async -> Bool { await admission.turn.api.answers(about: admission.machine) }

    /// Shows the other control planes that this one is still at its urgent trial, if they wait for that.
    package func sendHeartbeat() async {
        guard let urgent = await site.note().urgent, urgent.served else { return }
        await inform(.trying, of: urgent.generation)
    }

    /// Reports the verdict of this machine's urgent trial, if there is one by now; returns whether it is over.
    package func endUrgentTrial(settings: UrgentStep.Standing, pods: UrgentStep.Standing) async throws -> Bool {
        guard let urgent = await site.note().urgent else { return true }
        var step = UrgentStep.next(settings: settings, pods: pods, after: abs(now.timeIntervalSince(urgent.since)))
        if step == .giveUp { step = .report(await site.serves() || !urgent.served ? .withdrawn : .failed) }
        guard case .report(let phase) = step else { return false }
        try await publish(phase, of: urgent.generation, served: urgent.served)
        try await edit { $0.urgent = nil }
        return true
    }

    private func ask(_ seen: GateObservation) async throws -> TurnAnswer {
        var request = seen.offer.request
        if await site.note().isReturn(seen.offer) { request.isReturn = true }
        // A running trial still owes its own verdict.
        try await edit { $0.owed = seen.trial == nil ? request.entering(.withdrawn, at: request.since) : $0.owed }
        let obstacle: Obstacle?
        do {
            obstacle = try await admission.ask(for: request, isOnTrial: seen.trial != nil)
        } catch let error where !(error is CancellationError) {
            try await noteSilence(since: seen.now)
            return .missing("\(error)")
        }
        try await edit { $0.unansweredSince = nil }
        return obstacle.map(TurnAnswer.refused) ?? .granted
    }

    private func probe(_ seen: GateObservation) async throws -> Bool {
        guard await !reachesAPI() else { return true }
        try await noteSilence(since: seen.now)
        return false
    }

    private func noteSilence(since time: Date) async throws {
        try await edit { $0.unansweredSince = $0.unansweredSince ?? time }
    }

    private func readReports(of offer: Offer) async throws -> [String: TrialReport] {
        let reports = try await site.reports().filter { $1.generation == offer.request.generation }
        if offer.urgency != nil { try await edit { $0.hear(reports, of: offer, at: now) } }
        return reports
    }

    private func record(_ verdict: GateVerdict, after seen: GateObservation) async throws {
        let offer = seen.offer
        let note = await site.note()
        switch verdict {
        case .proceeds(let passage): try await depart(by: passage, after: seen)
        case .waits(.predecessor): await inform(.waiting, of: offer.request.generation)
        case .waits, .needsOperator, .takesKeys, .unprepared:
            let isOutage = seen.server.downSince != nil || note.unansweredSince != nil && verdict != .needsOperator
            let predatesOutage = !seen.wasPublishedDuringOutage
            var wasAnswered = false
            if case .refused = seen.answer { wasAnswered = true }
            guard offer.needsTurn, wasAnswered || !isOutage || predatesOutage else { return }
            try await edit {
                $0.noteWaiting(offer)
                if !isOutage { $0.unansweredSince = nil }
            }
            let isNews = note.queued?.change != offer.request.change
            if wasAnswered, isNews { await inform(.waiting, of: offer.request.generation, wasAnswered: true) }
        }
    }

    private func depart(by passage: GateVerdict.Passage, after seen: GateObservation) async throws {
        let offer = seen.offer
        let request = offer.request
        // An operator's run tries a generation again, whose failure has stopped the other control planes.
        let isRetry = await site.note().urgent == nil && seen.isAttended
        let isInOrder = offer.urgency != nil && seen.position != .worker && (offer.isNew || offer.needsTurn || isRetry)
        try await edit { note in
            note.unansweredSince = nil
            if seen.trial == nil { note.queued = nil }
            // If the trial does not pass, a later outage must not make a mend of it.
            if passage == .granted || passage == .forced && offer.urgency != nil { note.noteTrial(of: offer) }
            note.sightings = nil
            if offer.isNew { note.urgent = nil }
            if isInOrder {
                note.urgent = .init(generation: request.generation, served: seen.serves ?? true, since: now)
            }
            // A generation without the settings that have failed also ends that failure.
            guard passage != .free || note.failure?.change ?? request.change != request.change else { return }
            note.owed = request.entering(.withdrawn, at: request.since)
            note.noteDeparture(from: offer.settings.present, haveWorked: seen.trial == nil)
        }
        if passage == .forced {
            do { try await admission.force(request) } catch let error where !(error is CancellationError) {
                site.warn("cannot tell other machines of this trial: \(error)")
            }
        }
        guard passage != .free || isInOrder, !seen.hasAnnounced else { return }
        await inform(.trying, of: request.generation, wasAnswered: passage == .granted, served: seen.serves ?? true)
    }

    /// For what the other control planes can do without.
    private func inform(_ phase: Trial.Phase, of generation: Int, wasAnswered: Bool = false, served: Bool = true) async
    {
        do {
            try await publish(phase, of: generation, wasAnswered: wasAnswered, served: served)
        } catch {
            site.warn("cannot tell the other control planes of this trial: \(error)")
        }
    }

    private func publish(
        _ phase: Trial.Phase,
        of generation: Int,
        wasAnswered: Bool = false,
        served: Bool = true
    ) async throws {
        try await site.publish(
            TrialReport(
                machine: admission.machine,
                generation: generation,
                phase: phase,
                wasAnswered: wasAnswered,
                served: served,
                heartbeat: now
            )
        )
    }

    private func edit(_ change: (inout GateNote) -> Void) async throws {
        let old = await site.note()
        var new = old
        change(&new)
        if new != old { try await site.keep(new) }
    }
}
