// SPDX-License-Identifier: Apache-2.0
public import EtcdManager
import NodeTesting

/// One run of the manager on five machines that suffer every kind of fault.
///
/// The seed determines the whole run, so the same seed gives the same trace.
public struct Schedule: Sendable {
    /// The result of a run.
    public struct Outcome: Sendable, Equatable {
        /// The run's seed.
        public var seed: UInt64
        /// The violated invariants, each with its turn.
        public var violations: [String]
        /// The trace, one event per line; empty unless requested.
        public var trace: [String]
        /// How much happened, to show that the run was not trivial.
        public var tally: Tally
    }

    /// How much happened in a run.
    public struct Tally: Sendable, Equatable {
        /// The number of writes acknowledged to clients.
        public var acknowledged = 0
        /// The number of clusters created, by the manager or from backups.
        public var clusters = 0
        /// The number of member incarnations.
        public var incarnations = 0
        /// Whether everything ended as declared.
        public var isConverged = false
    }

    /// Determines the whole run.
    public let seed: UInt64
    private let rules: SafetyRules
    private let traced: Bool

    /// Creates a run.
    public init(seed: UInt64, rules: SafetyRules = .all, traced: Bool = false) {
        self.seed = seed
        self.rules = rules
        self.traced = traced
    }

    /// The number of turns with faults, then with none, and how many of those to wait for a hopeless cluster.
    private static let hostile = 900
    private static let peaceful = 6000
    private static let watched = 1000

    /// Runs it.
    public func run() async -> Outcome {
        var world = World(seed: seed, traced: traced)
        await withPrograms(in: &world) { await drive(&$0, $1) }
        return outcome(world)
    }

    /// Runs the manager in a prepared world, which `isDone` sees, and may change, before each turn.
    func run(_ world: inout World, until isDone: (inout World) -> Bool) async {
        await withPrograms(in: &world) { world, turns in
            while !isDone(&world) {
                let waiting = await turns.settled()
                step(&world, turns, waiting)
            }
        }
    }

    private func withPrograms(in world: inout World, _ drive: (inout World, Turns) async -> Void) async {
        let turns = Turns()
        await withTaskGroup(of: Void.self) { group in
            turns.began(world.machines.count)
            for machine in world.machines.indices {
                group.addTask { [rules] in
                    await Program(turns: turns, machine: machine, rules: rules).run()
                    turns.ended()
                }
            }
            await drive(&world, turns)
            _ = await turns.settled()
            turns.finish()
            await group.waitForAll()
        }
    }

    private func drive(_ world: inout World, _ turns: Turns) async {
        while world.turn < Self.hostile, world.violations.isEmpty {
            let waiting = await turns.settled()
            step(&world, turns, waiting)
        }
        makePeace(&world, turns)
        var calm = 0
        while world.turn < Self.hostile + Self.peaceful, world.violations.isEmpty, calm < 40 {
            let waiting = await turns.settled()
            step(&world, turns, waiting)
            calm = world.isConverged ? calm + 1 : 0
            // Operators correct a refused declaration, but a machine that read it earlier may still have noted it.
            if world.turn % 100 == 0, let newest = world.newestMinor, newest > world.release.minor {
                world.declare(minor: newest)
            }
            // A cluster that only an operator can repair is observed for a while; waiting longer would not help.
            if world.turn == Self.hostile + Self.watched, !world.canConverge { break }
        }
        let mustConverge = world.violations.isEmpty && calm < 40 && world.canConverge
        if mustConverge { world.violate("it is not as declared long after the last fault") }
    }

    /// Runs one turn: either an event or a request.
    private func step(_ world: inout World, _ turns: Turns, _ waiting: [Turns.Waiting]) {
        world.turn += 1
        world.now += .milliseconds(5 + world.pick(60))
        world.recover()
        let ready = waiting.filter { request in
            let machine = world.machines[request.program]
            return machine.isUp && !machine.isPaused && request.due <= world.now
        }
        if ready.isEmpty || world.chance(world.isHostile ? 22 : 12) {
            if ready.isEmpty, let next = waiting.map(\.due).filter({ $0 > world.now }).min() { world.now = next }
            let event = world.isHostile ? world.pickEvent() : [.write, .replicate][world.pick(2)]
            for program in world.happen(event) { turns.kill(program) }
            return
        }
        let request = ready[world.pick(ready.count)]
        let fate = fate(of: request, &world)
        world.note("m\(request.program) \(fate == .answered ? "" : fate.rawValue + " ")\(request.label)")
        turns.give(request, in: &world, fate)
        if fate == .repeated { request.again(&world) }
    }

    private func fate(of request: Turns.Waiting, _ world: inout World) -> Fate {
        guard !request.fates.isEmpty, world.isHostile, world.chance(6) else { return .answered }
        return request.fates[world.pick(request.fates.count)]
    }

    private func makePeace(_ world: inout World, _ turns: Turns) {
        world.isHostile = false
        world.note("peace")
        for program in world.correct() { turns.kill(program) }
        for number in world.machines.indices {
            world.boot(number)
            world.machines[number].isPaused = false
            world.machines[number].reachesStore = true
            world.machines[number].hears = true
            world.machines[number].group = 0
        }
        if let newest = world.newestMinor { world.declare(minor: newest) }
    }

    private func outcome(_ world: World) -> Outcome {
        let record = world.store.slots[Slot.record.path]?.value as? ClusterRecord
        return Outcome(
            seed: seed,
            violations: world.violations,
            trace: world.trace ?? [],
            tally: Tally(
                acknowledged: world.etcd.acknowledged.count,
                clusters: world.etcd.logs.count,
                incarnations: record?.incarnations ?? 0,
                isConverged: world.isConverged
            )
        )
    }
}

extension World {
    var record: ClusterRecord? { store.slots[Slot.record.path]?.value as? ClusterRecord }

    /// Whether etcd is running as declared.
    var isConverged: Bool {
        guard let record, record.operation == nil, record.voters == spec.members.sorted(),
            record.members.count == spec.members.count, isAvailable
        else { return false }
        return machines.allSatisfy { machine in
            guard let volume = machine.volume, spec.members.contains(volumes[volume].member) else { return true }
            return machine.process?.release == release
        }
    }

    /// Whether the manager can get there by itself: no voter has lost its data for good, except one out of three or
    /// more.
    var canConverge: Bool {
        guard let record else { return etcd.lawful == nil && backups.isEmpty && !volumes.contains { $0.data != nil } }
        if case .restore(let restore)? = record.operation { return restore.founder == nil && restore.lost.isEmpty }
        guard record.members.allSatisfy({ $0.value.state != .founding }) else { return false }
        guard let lawful = etcd.lawful,
            let configuration = etcd.logs[lawful].configuration(at: etcd.logs[lawful].entries.count)
        else { return false }
        let good = volumes.filter { volume in
            guard let data = volume.data, data.cluster == lawful, configuration.voters.contains(data.memberID),
                !data.isDamaged
            else { return false }
            return volume.note?.isOf(volume.member, in: record) == true
        }
        let missing = configuration.voters.count - good.count
        return missing == 0 || (missing == 1 && configuration.voters.count >= 3)
    }
}
