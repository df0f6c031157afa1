// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeTesting
import TestSupport
import Testing
import Turns

@testable import TurnTesting

/// Changes, power cuts, crashes, unfinished rolling updates and reverts in a cluster that has up to two old faults.
///
/// The laws that hold at every moment are in `SimulatedWorld+Laws.swift`. At the end, a revert has to reach every sound machine.
@Suite struct ChangeSimulationTests {
    private enum OldFault: CaseIterable {
        case deadWorkers, deadControlPlane, parkedControlPlane, fullDisk, slowDownloads, wrongClock
        case operatorsWrongClock, storeAway, serverRefusesWrites, copiedGroup
        case failingWayBack, neverConverged
    }

    private struct Schedule {
        let world = SimulatedWorld()
        var random: Seeded
        var faults: Set<OldFault> = []

        mutating func number(below limit: Int) -> Int { Int.random(in: 0..<limit, using: &random) }

        mutating func pick<Value>(_ values: [Value]) -> Value { values[number(below: values.count)] }

        var workers: [SimulatedMachine] { world.machines.filter { !$0.isControlPlane && !$0.isDead } }

        mutating func build() async throws {
            faults = Set((0..<number(below: 3)).map { _ in pick(OldFault.allCases) })
            let planes = number(below: 6) == 0 ? 1 : 3
            for index in 0..<planes { world.add(SimulatedMachine("c\(index)", in: "c\(index)", isControlPlane: true)) }
            for index in 0..<3 { world.add(SimulatedMachine("a\(index)", in: "a")) }
            world.add(SimulatedMachine("b0", in: "b"), labelled: faults.contains(.copiedGroup) ? "a" : nil)
            for machine in world.machines { machine.offset = number(below: 4) }
            for fault in OldFault.allCases where faults.contains(fault) { try await inflict(fault) }
            world.log("old faults: \(faults)")
        }

        private mutating func inflict(_ fault: OldFault) async throws {
            let machine = pick(world.machines)
            let plane = pick(world.controlPlanes)
            let worker = pick(workers)
            let isSpare = world.controlPlanes.count(where: \.isOn) == 3
            switch fault {
            case .deadWorkers:
                for name in ["a8", "a9"] {
                    let dead = SimulatedMachine(name, in: "a")
                    world.add(dead)
                    let phase = pick([Trial.Phase.passed, .trying])
                    let said = Trial(
                        phase,
                        of: "a" + Set<SimulatedSetting>().digest,
                        generation: 1,
                        since: world.now
                    )
                    try await world.api.annotate(name, with: [Trial.annotation: said.encoded])
                    dead.isDead = true
                }
            case .deadControlPlane: plane.isDead = isSpare
            case .parkedControlPlane: plane.isParked = isSpare
            case .fullDisk: machine.hasFullDisk = true
            case .slowDownloads: machine.slowRuns = 8
            case .wrongClock: machine.clockError = pick([-600, 600])
            case .operatorsWrongClock: world.operatorsClockError = pick([-600, 600])
            case .storeAway: machine.lacksStore = true
            case .failingWayBack: worker.hasDamagedCheckpoint = true
            case .neverConverged: machine.hasNeverConverged = true
            case .serverRefusesWrites where isSpare:
                plane.server.working = SimulatedManifest(kind: .refusesWrites)
                plane.server.handed = plane.server.working
            case .serverRefusesWrites, .copiedGroup: break
            }
        }

        mutating func happen() async throws {
            switch number(below: 14) {
            case 0..<4:
                let setting = pick(SimulatedSetting.allCases)
                world.publish { $0.settings.formSymmetricDifference([setting]) }
            case 4:
                let kind = pick(SimulatedManifest.Kind.allCases)
                world.publish { $0.manifest = SimulatedManifest(kind: kind, version: $0.number) }
            case 5: revert(isUrgent: number(below: 3) == 0)
            case 6: world.publish { [world] in $0.urgency = world.urgency }
            case 7, 8:
                let kind = pick(SimulatedManifest.Kind.allCases)
                world.publish { $0.manifest = SimulatedManifest(kind: kind, version: $0.number, isInFile: true) }
                await world.run(for: pick([0, 60, 120, 300]))
                fallthrough
            case 9: world.crashServer(of: pick(world.controlPlanes))
            case 10: try await world.abandonRollingUpdate(before: pick(workers))
            default:
                let isWhole = number(below: 2) == 0
                for machine in world.machines where isWhole || number(below: 2) == 0 {
                    world.cutPower(of: machine, for: pick([15, 30, 60, 300]))
                }
            }
            if faults.contains(.storeAway) { pick(world.machines).lacksStore.toggle() }
            await world.run(for: pick([0, 15, 45, 120, 300, 600]))
        }

        func revert(isUrgent: Bool) {
            world.publish { generation in
                generation.settings = []
                generation.manifest = SimulatedManifest()
                if isUrgent { generation.urgency = world.urgency }
            }
        }

        var unreverted: [SimulatedMachine] {
            world.machines.filter { machine in
                let server = machine.server
                let hasManifest =
                    !machine.isControlPlane || server.handed == SimulatedManifest() && server.runningKind == .good
                let isSound = !machine.isDead && !machine.isParked && !machine.hasFullDisk
                return isSound && !(machine.sealed.settings.isEmpty && hasManifest)
            }
        }

        /// Waits for the revert, and rolls the machines for which it costs a drain.
        func settle() async {
            for _ in 0..<12 where !unreverted.isEmpty {
                await world.run(for: 300) { unreverted.isEmpty }
                guard let machine = world.machines.first(where: { $0.verdict == .needsOperator && $0.isOn }) else {
                    continue
                }
                // It waits for the lock of a run that is under way.
                await world.run(for: 300) { machine.attempt == nil }
                if machine.attempt == nil {
                    try? await SimulatedNodeup(world: world, machine: machine).run(isAttended: true)
                }
            }
        }

        /// Whether the operator may have to use the last word, because some control plane is out for good.
        var mayNeedUrgency: Bool {
            world.controlPlanes.contains { $0.isDead || $0.hasFullDisk }
        }
    }

    private func life(seed: UInt64, without safeguard: Safeguard? = nil) async throws -> SimulatedWorld {
        var schedule = Schedule(random: Seeded(seed))
        let world = schedule.world
        if let safeguard { world.safeguards.remove(safeguard) }
        try await schedule.build()
        for _ in 0..<(3 + schedule.number(below: 6)) { try await schedule.happen() }
        for machine in world.machines { machine.lacksStore = false }
        await world.run(for: 600)
        schedule.revert(isUrgent: false)
        await schedule.settle()
        if !schedule.unreverted.isEmpty, schedule.mayNeedUrgency {
            schedule.revert(isUrgent: true)
            await schedule.settle()
        }
        world.require(schedule.unreverted.isEmpty, "the revert has not reached \(schedule.unreverted.map(\.name))")
        return world
    }

    private func check(_ seeds: some Sequence<UInt64>) async throws {
        for seed in seeds {
            let world = try await life(seed: seed)
            guard let violation = world.violations.first else { continue }
            let trace = ProcessInfo.processInfo.environment["TEST_SEED"] == nil ? [] : world.trace
            Issue.record("TEST_SEED=\(seed): \(([violation] + trace).joined(separator: "\n"))")
        }
    }

    @Test(.tier(.integration)) func theLawsHoldInASample() async throws { try await check(Seeded.seeds(30)) }

    @Test(.tier(.etcd), arguments: Safeguard.allCases)
    func withoutASafeguardSomeLawBreaks(safeguard: Safeguard) async throws {
        for seed in UInt64(1)...300 where try await !life(seed: seed, without: safeguard).violations.isEmpty { return }
        Issue.record("no life has missed \(safeguard)")
    }

    @Test(.tier(.etcd)) func theLawsHold() async throws { try await check(Seeded.seeds(2000, sample: 300)) }
}
