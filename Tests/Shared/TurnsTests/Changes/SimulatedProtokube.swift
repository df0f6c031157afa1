// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import Turns

/// What protokube does around `PodStep`, `ReadyPodStep` and `TurnlessRestart`, all of which are the real ones.
struct SimulatedProtokube {
    let world: SimulatedWorld
    let machine: SimulatedMachine

    private var server: SimulatedMachine.APIServer { machine.server }
    private var isAlone: Bool { world.controlPlanes.count == 1 }
    private var age: TimeInterval { world.now.timeIntervalSince(server.since) }

    func pass() async throws {
        let isReady = world.isReady(machine)
        machine.server.downSince = isReady ? nil : server.downSince ?? world.time(on: machine)
        if !world.servesEtcd(machine) { machine.server.since = world.now }
        guard let handed = server.handed else { return hand(server.working) }
        if isReady { try await restart(handed) } else { mend(handed) }
    }

    private func hand(_ manifest: SimulatedManifest) {
        world.log("\(machine.name) hands over \(manifest.digest)")
        machine.server.handed = manifest
        machine.server.strayKind = nil
        machine.server.since = world.now
    }

    private func mend(_ handed: SimulatedManifest) {
        var pod = PodObservation(
            handed == server.declared ? .declared : handed == server.working ? .fallback : .superseded
        )
        pod.progress = .started(restarts: server.runningKind == .exits ? Int(age / 10) : 0)
        pod.hasWorked = server.working == server.declared
        pod.isRejected = server.failed == server.declared
        pod.predatesOutage = !isAlone && server.queued == server.declared && !world.reachesAPI(machine)
        pod.isUrgent = server.isReleasedForUrgency
        pod.isDown = server.runningKind == .exits
        pod.mayBeBlamed = world.servesEtcd(machine)
        pod.waited = .seconds(age)
        pod.isAlone = isAlone
        switch PodStep.next(pod) {
        case .wait, .restartKubelet, .renew, .giveUp: break
        case .start: hand(server.working)
        case .handDeclared:
            if handed == server.working { machine.server.hadNoWrites = true }
            hand(server.declared)
        case .reject: reject()
        }
    }

    private func reject() {
        machine.server.failed = server.declared
        hand(server.working)
    }

    private func restart(_ handed: SimulatedManifest) async throws {
        let turn = world.turn(of: machine)
        let change = server.declared.digest
        if server.failed == server.declared {
            guard server.declared.kind == .refusesWrites, !world.takesWrites(machine) else {
                if !isAlone { try await turn.fail(change, for: .apiServer, on: machine.name) }
                return
            }
            machine.server.failed = nil
        }
        let isOver = judge(handed)
        guard server.handed == handed else { return }
        guard handed != server.declared else {
            guard isOver, !isAlone, try await turn.state().isUnfinished(.apiServer, on: machine.name) else { return }
            return try await turn.pass(change, for: .apiServer, on: machine.name)
        }
        guard try await isAlone ? true : takeTurn(turn) else { return }
        if handed == server.working { world.judgeDisturbance(of: machine, isUrgent: server.isReleasedForUrgency) }
        if handed == server.working { machine.server.hadNoWrites = !world.takesWrites(machine) }
        hand(server.declared)
    }

    /// Returns whether the trial of a ready server is over.
    private func judge(_ handed: SimulatedManifest) -> Bool {
        var seen = ReadyPodObservation(readyFor: .seconds(age - SimulatedWorld.startTime))
        seen.isProven = handed == server.working
        if !seen.isProven, !world.takesWrites(machine) { seen.writes = .refused }
        seen.hadNoWrites = server.hadNoWrites
        switch ReadyPodStep.next(seen) {
        case .reject where handed == server.declared: reject()
        case .wait, .reject: break
        case .tolerate:
            machine.server.tolerated = handed
            return true
        case .keep:
            if handed != server.working { machine.server.hadNoWrites = false }
            machine.server.working = handed
            if handed == server.declared { machine.server.failed = nil }
            return true
        }
        return false
    }

    private func takeTurn(_ turn: ControlPlaneTurn) async throws -> Bool {
        do {
            let obstacle = try await turn.take(
                for: .apiServer,
                on: machine.name,
                at: machine.name,
                change: server.declared.digest
            )
            guard obstacle == nil || world.takesWrites(machine) else { return goesAlone() }
            machine.server.unansweredSince = nil
            if obstacle == nil || server.isReleasedForUrgency { return true }
            machine.server.queued = server.declared
            return false
        } catch {
            return goesAlone()
        }
    }

    private func goesAlone() -> Bool {
        let since = server.unansweredSince ?? world.now
        machine.server.unansweredSince = since
        var alone = TurnlessRestart(unansweredFor: .seconds(world.now.timeIntervalSince(since)))
        alone.takesWrites = world.takesWrites(machine)
        alone.wasWaiting = server.queued == server.declared
        return server.isReleasedForUrgency || alone.isDue(at: machine.name, in: world.survey())
    }
}
