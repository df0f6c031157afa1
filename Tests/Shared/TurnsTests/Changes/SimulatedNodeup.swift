// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI
import Turns

/// What nodeup does around `RunStep`, the `ChangeGate` and `TrialStep`, all of which are the real ones.
struct SimulatedNodeup: GateSite, @unchecked Sendable {
    private struct StoreAway: Error {}

    /// One task runs the whole world.
    let world: SimulatedWorld
    let machine: SimulatedMachine

    private var gate: ChangeGate {
        let admission = TrialAdmission(
            of: machine.name,
            at: machine.name,
            role: machine.isControlPlane ? .controlPlane : .node,
            turn: world.turn(of: machine)
        )
        return ChangeGate(admission: admission, site: self)
    }

    private var hasPeers: Bool { machine.isControlPlane && world.controlPlanes.count > 1 }

    private var looksAfresh: Bool { world.safeguards.contains(.freshLook) }

    func pass(isTimerDue: Bool) async throws {
        if machine.attempt != nil {
            if isTimerDue { await gate.sendHeartbeat() }
            try await continueAttempt()
        } else if machine.isStarting || isTimerDue {
            if !machine.isStarting, !machine.lacksStore { look() }
            let isBehind = machine.sealed.number != world.head.number && !machine.lacksStore
            if machine.isStarting || isBehind || machine.isDue || !machine.note.isSettled { try await run() }
        }
        guard machine.attempt == nil, machine.note.urgent != nil else { return }
        if try await gate.endUrgentTrial(settings: machine.standing, pods: pods) {
            machine.server.isReleasedForUrgency = false
        }
    }

    /// With `isAttended`, as a rolling update runs it on a drained machine.
    func run(isAttended: Bool = false) async throws {
        defer { machine.isStarting = false }
        machine.isDue = true
        let offered = machine.lacksStore ? machine.sealed : world.head
        var seen = RunObservation(generation: offered.number)
        seen.hasReadStore = !machine.lacksStore
        seen.isAttended = isAttended
        seen.isEstablished = !machine.hasNeverConverged || world.safeguards.contains(.guardsFromRegistration)
        seen.wayBack = machine.wayBack == nil ? .absent : .open
        if let failed = machine.wayBack?.takenFrom { seen.wayBack = .taken(from: failed.number, isOver: looksAfresh) }
        let mayLookAgain = looksAfresh && machine.note.failure == nil && machine.wayBack?.isConcluded == true
        if RunStep.next(seen) == .consultGate { seen.verdict = try await consultGate(isAttended: isAttended) }
        if seen.verdict != machine.verdict {
            world.log("\(machine.name): \(seen.verdict.map { "\($0)" } ?? "no verdict")")
        }
        machine.verdict = seen.verdict
        await gate.sendHeartbeat()
        if RunStep.next(seen) == .forgetWayBack { (machine.wayBack, seen.wayBack) = (nil, .absent) }
        let step = RunStep.next(seen)
        if step == .beginTrial { keepWayBack() }
        let isChange = [.proceeds(.granted), .proceeds(.forced)].contains(seen.verdict)
        if step == .beginTrial || step == .continueTrial && isChange && mayLookAgain { lookAtMachine() }
        if !seen.isEstablished, seen.hasReadStore {
            seen.verdict = .proceeds(offered.settings == machine.sealed.settings ? .free : .forced)
        }
        let isWaiting = seal(after: seen.verdict, isAttended: isAttended)
        switch step {
        case .consultGate, .forgetWayBack: world.require(false, "\(step) is not over")
        case .stayBack: machine.isDue = try await rollBack(from: machine.wayBack?.takenFrom ?? offered)
        case .apply:
            machine.standing = machine.wayBack == nil ? .passed : .failed
            machine.isDue = try await isWaiting ? true : gate.settle() != nil
        case .beginTrial, .continueTrial:
            machine.wayBack?.takenFrom = nil
            var trial = TrialObservation()
            trial.isSuspect = machine.note.suspect == machine.sealed.settings.digest
            trial.isWayBack = looksAfresh && machine.wayBack?.settings == machine.sealed.settings
            machine.standing = .pending
            machine.attempt = .init(seen: trial, generation: machine.sealed, head: world.head.number, since: world.now)
        }
    }

    private func look() {
        let last = machine.lastLook
        let before = last.flatMap { $0.head == world.head.number ? $0.timeBefore : $0.time }
        machine.lastLook = (world.head.number, world.time(on: machine), before)
    }

    private func request(_ phase: Trial.Phase, of generation: SimulatedGeneration) -> Trial {
        let digest = machine.group + generation.settings.digest
        var trial = Trial(
            phase,
            of: digest,
            generation: generation.number,
            since: world.time(on: machine)
        )
        trial.group = machine.group
        trial.settingsGeneration =
            machine.wayBack?.takenFrom != nil && phase == .failed ? nil : machine.settingsGeneration
        return trial
    }

    private func consultGate(isAttended: Bool) async throws -> GateVerdict {
        let head = world.head
        let present = machine.sealed.settings
        if machine.isControlPlane, world.takesWrites { world.seenWhileServing = head.settings }
        var offer = Offer(
            request(.waiting, of: head),
            created: head.created,
            settings: (head.settings.digest, present.digest)
        )
        offer.urgency = head.urgency
        offer.isNew = head.number != machine.sealed.number
        offer.needsTrial = head.settings != present
        offer.additions = Set(head.settings.subtracting(present).map { "\($0)" })
        if head.settings.contains(.costsDrain) != present.contains(.costsDrain) { offer.disruption = .drain }
        let position: GateObservation.Position =
            hasPeers ? .controlPlane(machine.group) : machine.isControlPlane ? .onlyControlPlane : .worker
        var seen = GateObservation(of: offer, at: position, bootTime: machine.bootTime)
        seen.isStarting = machine.isStarting
        seen.isAtBoot = machine.isStarting
        seen.isAttended = isAttended
        if hasPeers {
            seen.previousLook = machine.lastLook.flatMap { $0.head == head.number ? $0.timeBefore : $0.time }
        }
        if let wayBack = machine.wayBack, machine.isOnTrial {
            let coversDrain = wayBack.settings.contains(.costsDrain) == head.settings.contains(.costsDrain)
            seen.trial = .init(wayBack: wayBack.settings.digest, coversDrain: coversDrain)
        }
        return try await gate.admit(seen) {
            machine.slowRuns -= 1
            return !offer.needsTrial || !machine.hasFullDisk && machine.slowRuns < 0
        }
    }

    private func keepWayBack() {
        machine.wayBack = .init(
            settings: machine.sealed.settings,
            generation: world.safeguards.contains(.settingsGeneration)
                ? machine.settingsGeneration : machine.sealed.number,
            // Until the settings have been judged as those of a machine that is not on trial.
            isConcluded: true
        )
    }

    private func lookAtMachine() {
        let others = world.controlPlanes.filter { $0 !== machine }
        guard var wayBack = machine.wayBack else { return }
        wayBack.hadAPI = world.reachesAPI(machine)
        wayBack.hadPeers = hasPeers && !machine.isCutOff && others.contains(where: world.servesEtcd)
        wayBack.hadKubelet = machine.hasKubelet
        wayBack.hadHooks = !machine.sealed.settings.contains(.breaksHook)
        machine.wayBack = wayBack
    }

    /// Applies what the gate has let pass, and returns whether the machine waits for more.
    private func seal(after verdict: GateVerdict?, isAttended: Bool) -> Bool {
        let present = machine.sealed.settings
        switch verdict {
        case .proceeds(let passage):
            if passage != .free, !isAttended {
                world.judgeDisturbance(of: machine, isUrgent: world.head.urgency != nil)
            }
            if passage == .forced, !isAttended { world.judgeJump(of: machine) }
            if passage != .free { machine.wayBack?.isConcluded = false }
            if machine.sealed.number != world.head.number { machine.server.isReleasedForUrgency = false }
            machine.take(world.head.settings)
            machine.sealed = world.head
            machine.settingsGeneration = world.head.number
        case .takesKeys:
            machine.sealed = world.head
            machine.sealed.settings = present
        case .waits: return true
        case .needsOperator, .unprepared, nil: break
        }
        machine.server.declared = machine.sealed.manifest
        if machine.note.urgent?.generation == machine.sealed.number { machine.server.isReleasedForUrgency = true }
        if case .takesKeys = verdict { return true }
        return false
    }

    /// How the machine fares with the settings that it has; `nil` while the health check would go on looking.
    private func outcome(
        of attempt: SimulatedMachine.Attempt,
        _ wayBack: SimulatedMachine.WayBack
    ) -> TrialObservation.Outcome? {
        let elapsed = world.now.timeIntervalSince(attempt.since)
        let settings = machine.sealed.settings
        var outcome = TrialObservation.Outcome()
        outcome.reachesAPI = world.reachesAPI(machine)
        var due: TimeInterval = 30
        if settings.contains(.breaksHook), wayBack.hadHooks { outcome.tasks = .failed }
        if !machine.hasKubelet {
            outcome.fault = wayBack.hadKubelet ? .other : nil
            outcome.health = wayBack.hadKubelet ? .failed : .asBefore
        } else if wayBack.hadPeers, settings.contains(.closesEtcdPort) {
            outcome.fault = .cutOff
            due = 60
        } else if !outcome.reachesAPI {
            outcome.health = .unknown
            outcome.fault = wayBack.hadAPI ? .cutOff : nil
            due = wayBack.hadAPI ? 150 : 120
        }
        if elapsed >= due { return outcome }
        guard world.head.number > attempt.head, !machine.lacksStore else { return nil }
        outcome.fault = nil
        outcome.isSuperseded = true
        return outcome
    }

    private func continueAttempt() async throws {
        guard var attempt = machine.attempt, let wayBack = machine.wayBack, let outcome = outcome(of: attempt, wayBack)
        else { return }
        if attempt.isComparison { attempt.seen.comparison = outcome } else { attempt.seen.attempt = outcome }
        machine.attempt = nil
        let step = TrialStep.next(attempt.seen)
        world.log("\(machine.name): \(step) with generation \(attempt.generation.number)")
        switch step {
        case .attempt, .upgradeNodeup, .retryNodeup: world.require(false, "\(step) follows no attempt")
        case .compare:
            goBack(to: wayBack)
            attempt.isComparison = true
            attempt.since = world.now
            machine.attempt = attempt
        case .postpone(let isSuspect):
            if isSuspect { try await gate.suspect(attempt.generation.settings.digest) }
            machine.wayBack = nil
        case .rollBack: machine.isDue = try await rollBack(from: attempt.generation)
        case .yield: try await run()
        case .stay: break
        case .conclude(let phase):
            if phase == .failed { world.judgeBlame(by: machine, of: attempt.generation) }
            machine.wayBack?.isConcluded = true
            if phase == .passed {
                machine.wayBack = nil
                machine.history.insert(machine.sealed.settings)
            }
            machine.standing = phase == .passed ? .passed : phase == .failed ? .failed : .pending
            let error = try await gate.finish(request(phase, of: attempt.generation))
            machine.isDue = error != nil || phase != .passed || machine.sealed.settings != world.head.settings
        }
    }

    private func goBack(to wayBack: SimulatedMachine.WayBack) {
        machine.take(wayBack.settings)
        machine.settingsGeneration = wayBack.generation
    }

    /// Returns whether the other machines have yet to be told.
    private func rollBack(from generation: SimulatedGeneration) async throws -> Bool {
        guard let wayBack = machine.wayBack else { return false }
        world.judgeBlame(by: machine, of: generation)
        world.judgeAdvice(of: machine, toRevertTo: wayBack.generation)
        goBack(to: wayBack)
        machine.wayBack?.takenFrom = generation
        machine.standing = .failed
        return try await gate.finish(request(.failed, of: generation)) != nil
    }

    private var pods: UrgentStep.Standing {
        let server = machine.server
        if server.failed == server.declared { return .failed }
        return server.handed == server.declared && [server.working, server.tolerated].contains(server.declared)
            ? .passed : .pending
    }

    // MARK: GateSite

    func note() -> GateNote { machine.note }

    func keep(_ note: GateNote) { machine.note = note }

    func localServer() -> GateObservation.LocalServer {
        .init(downSince: machine.isControlPlane ? machine.server.downSince : nil)
    }

    func serves() -> Bool { world.isReady(machine) }

    func reports() throws -> [String: TrialReport] {
        if machine.lacksStore { throw StoreAway() }
        return world.reports.filter { $0.key != machine.group }
    }

    func publish(_ report: TrialReport) throws {
        guard hasPeers else { return }
        if machine.lacksStore { throw StoreAway() }
        world.reports[machine.group] = report
    }

    func pause() async { await world.keepWaves() }

    func warn(_ message: String) {}
}
