// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import Turns

@testable import TurnTesting

/// The machines, the store and the API of a cluster as they really are; one task runs all of it.
final class SimulatedWorld: @unchecked Sendable {
    /// The API as one machine has it.
    private struct Client: TurnAPI {
        let world: SimulatedWorld
        let machine: String

        func object(at path: String) throws -> JSONValue? { try api(toWrite: false).object(at: path) }
        func nodes(at path: String) throws -> [JSONValue] { try api(toWrite: false).nodes(at: path) }
        func patch(_ path: String, with patch: JSONValue) throws { try api(toWrite: true).patch(path, with: patch) }
        func post(_ object: JSONValue, to collection: String) throws {
            try api(toWrite: true).post(object, to: collection)
        }

        private func api(toWrite: Bool) throws -> FakeTurnAPI {
            guard world.machines.contains(where: { $0.name == machine && world.reachesAPI($0) }) else {
                throw FakeTurnAPI.outage
            }
            if toWrite, !world.takesWrites { throw KubeError(code: 403, reason: "Forbidden", message: "denied") }
            return world.api
        }
    }

    /// In seconds.
    static let tick: TimeInterval = 15
    /// How long an API server takes to get ready.
    static let startTime: TimeInterval = 30

    let api = FakeTurnAPI()
    private(set) var now = Date(timeIntervalSince1970: 1_000_000)
    private(set) var machines: [SimulatedMachine] = []
    private(set) var head = SimulatedGeneration()
    /// The settings of each generation, by its number.
    private(set) var published: [Int: Set<SimulatedSetting>] = [1: []]
    var safeguards = Set(Safeguard.allCases)
    var reports: [String: TrialReport] = [:]
    /// The settings that a control plane has last seen while the API took writes; no others can have been waiting.
    var seenWhileServing: Set<SimulatedSetting> = []
    var operatorsClockError: TimeInterval = 0
    private(set) var violations: [String] = []
    private(set) var trace: [String] = []
    private var ticks = 0

    var controlPlanes: [SimulatedMachine] { machines.filter(\.isControlPlane) }

    func add(_ machine: SimulatedMachine, labelled label: String? = nil) {
        machines.append(machine)
        api.add(machine.name, to: label ?? machine.group, isControlPlane: machine.isControlPlane)
    }

    func log(_ text: String) { trace.append("\(ticks * Int(Self.tick)) s: \(text)") }

    func require(_ holds: Bool, _ law: @autoclosure () -> String) {
        guard !holds else { return }
        violations.append(law())
        log("VIOLATED: \(law())")
    }

    // MARK: What serves

    private func hasMember(_ machine: SimulatedMachine) -> Bool {
        let isClosed = controlPlanes.count > 1 && machine.sealed.settings.contains(.closesEtcdPort)
        return machine.isControlPlane && machine.isOn && !machine.isCutOff && !isClosed
    }

    func servesEtcd(_ machine: SimulatedMachine) -> Bool {
        hasMember(machine) && controlPlanes.count(where: hasMember) * 2 > controlPlanes.count
    }

    func isReady(_ machine: SimulatedMachine) -> Bool {
        guard let kind = machine.server.runningKind, kind != .exits, servesEtcd(machine) else { return false }
        return now.timeIntervalSince(machine.server.since) >= Self.startTime
    }

    func takesWrites(_ machine: SimulatedMachine) -> Bool { isReady(machine) && machine.server.runningKind == .good }

    var takesWrites: Bool { machines.contains(where: takesWrites) }

    func reachesAPI(_ machine: SimulatedMachine) -> Bool { !machine.isCutOff && machines.contains(where: isReady) }

    // MARK: What the agents use

    func time(on machine: SimulatedMachine) -> Date { now + machine.clockError }

    func turn(of machine: SimulatedMachine) -> ControlPlaneTurn {
        let error = machine.clockError
        var turn = ControlPlaneTurn(api: Client(world: self, machine: machine.name)) { self.now + error }
        turn.survey = { self.survey() }
        return turn
    }

    func survey() -> ControlPlaneSurvey? {
        guard controlPlanes.count > 1 else { return nil }
        let found = controlPlanes.map { machine in
            var found = ControlPlaneSurvey.Machine(member: machine.name, address: machine.name, serving: [])
            if servesEtcd(machine) { found.serving.insert(.etcd("main")) }
            if isReady(machine) { found.serving.insert(.apiServer) }
            found.isParked = machine.isParked
            return found
        }
        return ControlPlaneSurvey(services: [.etcd("main"), .apiServer], machines: found)
    }

    /// The control planes take turns at it, each by its own clock.
    func keepWaves() async {
        let keepers = controlPlanes.filter { isReady($0) }
        guard !keepers.isEmpty else { return }
        let machine = keepers[ticks % keepers.count]
        let turn = turn(of: machine)
        let keeper = machine.keeper ?? WaveKeeper(turn: turn) { Set($0) }
        machine.keeper = keeper
        // A pass that fails is repeated.
        _ = try? await keeper.pass { try await turn.api.nodes(at: "/api/v1/nodes") }
    }

    // MARK: What happens

    func publish(_ edit: (inout SimulatedGeneration) -> Void) {
        var next = head
        next.number += 1
        next.created = now + operatorsClockError
        next.urgency = nil
        edit(&next)
        let added = next.settings.subtracting(head.settings)
        next.mends =
            takesWrites ? nil : added.union(head.mends ?? []).union(next.settings.subtracting(seenWhileServing))
        head = next
        published[next.number] = next.settings
        log("published \(next.number): \(next.settings.digest) \(next.manifest.digest), urgent: \(next.urgency != nil)")
    }

    var urgency: Urgency { Urgency(order: controlPlanes.filter { !$0.isParked }.map(\.group)) }

    /// kubelet starts the API server again, without protokube.
    func crashServer(of machine: SimulatedMachine) {
        guard machine.isOn, let handed = machine.server.handed else { return }
        log("the API server of \(machine.name) crashes")
        machine.server.since = now
        let declared = machine.server.declared
        let readsDeclaredFile = !safeguards.contains(.copiedFiles) && declared.isInFile && declared != handed
        machine.server.strayKind = readsDeclaredFile ? declared.kind : nil
    }

    /// A rolling update holds a worker, and stops before that has had its turn.
    func abandonRollingUpdate(before machine: SimulatedMachine) async throws {
        guard takesWrites else { return }
        log("a rolling update holds \(machine.name), and stops")
        var hold = [TrialNode.holdAnnotation: JSONValue.string(machine.group + head.settings.digest)]
        if safeguards.contains(.endingHolds) { hold[TrialNode.holdEndAnnotation] = .string("\(head.number)") }
        try await api.annotate(machine.name, with: hold)
    }

    func cutPower(of machine: SimulatedMachine, for seconds: TimeInterval) {
        guard machine.isOn else { return }
        log("power cut of \(machine.name) for \(seconds) s")
        machine.poweredOffUntil = now + seconds
        machine.attempt = nil
        machine.keeper = nil
        machine.lastLook = nil
        machine.server.handed = nil
        machine.server.unansweredSince = nil
        machine.server.isReleasedForUrgency = false
        // protokube's last report may be a heartbeat old.
        let lastLife = time(on: machine) + min(seconds, 90)
        machine.server.downSince = machine.server.downSince ?? lastLife
    }

    func run(for seconds: TimeInterval, until isOver: () -> Bool = { false }) async {
        let end = now + seconds
        while now < end, violations.isEmpty, !isOver() {
            ticks += 1
            now += Self.tick
            for machine in machines { boot(machine) }
            for machine in machines where takesWrites { noteReadiness(of: machine) }
            for machine in controlPlanes { judgeServer(of: machine) }
            await keepWaves()
            for machine in machines where machine.isOn {
                // An agent that gets no answer starts over at its next pass.
                if machine.isControlPlane { try? await SimulatedProtokube(world: self, machine: machine).pass() }
                try? await SimulatedNodeup(world: self, machine: machine).pass(isTimerDue: ticks % 4 == machine.offset)
            }
        }
    }

    private func boot(_ machine: SimulatedMachine) {
        guard let end = machine.poweredOffUntil, end <= now else { return }
        machine.poweredOffUntil = nil
        machine.bootTime = time(on: machine)
        machine.isStarting = true
        machine.isCutOff = machine.sealed.settings.contains(.latent)
    }

    private func noteReadiness(of machine: SimulatedMachine) {
        let isReady = machine.isOn && !machine.isCutOff && machine.hasKubelet
        if api.stored(machine.name)?.isReady != isReady { api.set(machine.name, isReady: isReady, at: now) }
    }
}
