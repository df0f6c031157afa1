// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import NodeTesting
import Turns

@testable import TurnTesting

/// Machines that get one generation, and note each limit that an action exceeds.
///
/// One task runs all of it. Before any request, an actor may crash, or the others may overtake it.
final class SimulatedCluster: @unchecked Sendable {
    struct Machine {
        let group: String
        var isControlPlane = false
        /// The tick of each minute at which its timer fires.
        var offset = 0
        var hasSettings = false
        var hasManifests = false
        var hasRestartedEtcd = false
        /// What we do to it, and when that has begun.
        var actions: [Turn.Purpose: Date] = [:]
        var accident: (kind: Accident, since: Date)?
        /// The end of its trial, until the others have been told.
        var verdict: Trial.Phase?
        var failedAt: Date?
        var lastObstacle: Obstacle?
    }

    enum Accident: CaseIterable { case dead, partitioned, apiServerDown, etcdDown }

    enum Change: CaseIterable {
        case good, bad, lethal
        /// It fails on some workers after the first of each group.
        case flaky
        /// It is good, but the first worker that tries it dies for good.
        case unlucky
    }

    private struct Crash: Error {}

    /// The API as one machine's agent, or the CLI, has it.
    private struct Client: TurnAPI {
        let cluster: SimulatedCluster
        let machine: String?

        func object(at path: String) async throws -> JSONValue? { try await request { try $0.object(at: path) } }
        func nodes(at path: String) async throws -> [JSONValue] { try await request { try $0.nodes(at: path) } }
        func patch(_ path: String, with patch: JSONValue) async throws {
            try await request { try $0.patch(path, with: patch) }
        }
        func post(_ object: JSONValue, to collection: String) async throws {
            try await request { try $0.post(object, to: collection) }
        }

        /// The answer may be lost or late too.
        private func request<Value>(_ body: (FakeTurnAPI) throws -> Value) async throws -> Value {
            try await cluster.admit(machine)
            let value = try body(cluster.api)
            try await cluster.admit(machine)
            return value
        }
    }

    /// In seconds.
    static let tick: TimeInterval = 20
    static let services: [ControlPlaneSurvey.Service] = [.etcd("main"), .apiServer]

    let api = FakeTurnAPI()
    var now = Date(timeIntervalSince1970: 1_000_000)
    var machines: [String: Machine] = [:]
    /// By group.
    var limits: [String: Int] = [:]
    var rules = Set(TurnRule.allCases)
    var change = Change.good
    var hasBadManifests = false
    /// What the CLI, unattended reboots and etcd's leader want to do next.
    var orders: [(purpose: Turn.Purpose, machine: String)] = []
    /// Without it, nobody crashes or overtakes.
    var chance: Seeded?
    /// The times at which trials have begun.
    var waves: Set<Date> = []
    var passed: [String] = []
    var killed: [String] = []
    var keepers: [String: WaveKeeper] = [:]
    var triedManifests: Set<String> = []
    private(set) var violations: [String] = []
    private var ticks = 0
    /// The machines that the running actors concern.
    private var running: [String] = []

    var controlPlanes: [String] { machines.filter(\.value.isControlPlane).keys.sorted() }

    func add(_ name: String, _ machine: Machine) {
        machines[name] = machine
        api.add(name, to: machine.group, isControlPlane: machine.isControlPlane)
    }

    func require(_ holds: Bool, _ limit: String) {
        guard !holds else { return }
        let states = machines.sorted { $0.key < $1.key }.map { name, machine in
            let trial = api.trial(of: name)?.phase.rawValue ?? "-"
            let accident = machine.accident.map { "\($0.kind) for \(now.timeIntervalSince($0.since))" } ?? "well"
            return
                "\(name): \(trial), \(accident), \(machine.actions.keys.map(\.rawValue))"
        }
        violations.append("\(limit); \(change) change; \(states.joined(separator: "; "))")
    }

    func strike(_ name: String, with accident: Accident?) {
        machines[name]?.accident = accident.map { ($0, now) }
        let isReady = accident != .dead && accident != .partitioned
        if api.stored(name)?.isReady != isReady { api.set(name, isReady: isReady, at: now) }
    }

    /// What serves on a control plane; a restart shows only from the next tick on, and a trial not at all.
    func serving(on name: String) -> Set<ControlPlaneSurvey.Service> {
        guard let machine = machines[name] else { return [] }
        let begun = Set(machine.actions.filter { $0.value < now }.keys)
        if machine.accident.map({ $0.kind != .apiServerDown }) == true { return [] }
        if !begun.isDisjoint(with: [.etcd, .defragmentation, .reboot, .rollingUpdate, .deletion]) { return [] }
        return machine.accident != nil || begun.contains(.apiServer) ? [.etcd("main")] : Set(Self.services)
    }

    func client(of machine: String?) -> any TurnAPI { Client(cluster: self, machine: machine) }

    func turn(of machine: String?) -> ControlPlaneTurn {
        var turn = ControlPlaneTurn(api: client(of: machine)) { self.now }
        turn.rules = rules
        turn.survey = {
            ControlPlaneSurvey(
                services: Self.services,
                machines: self.controlPlanes.map { .init(member: $0, address: $0, serving: self.serving(on: $0)) }
            )
        }
        return turn
    }

    func run(ticks count: Int) async {
        for _ in 0..<count {
            ticks += 1
            now += Self.tick
            await act(isOvertaking: false)
        }
    }

    private func act(isOvertaking: Bool) async {
        let keepers = controlPlanes.filter { machines[$0]?.accident == nil }
        if !keepers.isEmpty {
            let keeper = keepers[(ticks + (isOvertaking ? 1 : 0)) % keepers.count]
            await acting(on: "the waves of \(keeper)") { try await keepWaves(on: keeper) }
        }
        for (name, machine) in machines.sorted(by: { $0.key < $1.key }) where machine.accident?.kind != .dead {
            if machine.isControlPlane { await acting(on: name) { try await runProtokube(on: name) } }
            let isDue = ticks % 3 == machine.offset || isOvertaking && machine.isControlPlane
            await acting(on: name) { try await runNodeup(on: name, isDue: isDue) }
        }
        if let order = orders.first { await acting(on: order.machine) { try await follow(order) } }
        for name in controlPlanes { await acting(on: name) { try await endOrders(on: name) } }
    }

    private func acting(on subject: String, _ body: () async throws -> Void) async {
        guard !running.contains(subject) else { return }
        running.append(subject)
        defer { running.removeLast() }
        // An actor that has crashed, or has got no answer, starts over at its next pass.
        try? await body()
    }

    /// Every request passes here.
    private func admit(_ machine: String?) async throws {
        let all = controlPlanes.map(serving)
        let isUp = all.count { $0.contains(.etcd("main")) } * 2 > all.count && all.contains { $0.contains(.apiServer) }
        if !isUp || machine.flatMap({ machines[$0]?.accident?.kind }) == .partitioned { throw FakeTurnAPI.outage }
        guard let dice = chance?.next() else { return }
        if dice % 200 < 1 { throw Crash() }
        if dice % 200 < 6, running.count == 1 { await act(isOvertaking: true) }
    }
}
