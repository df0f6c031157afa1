// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeTesting
import TestSupport
import Testing
import Turns

/// Turns and waves under seeded accidents, crashes and partitions.
@Suite struct TurnSimulationTests {
    private typealias Cluster = SimulatedCluster

    /// Each seed has only some kinds of fault, since all together would let nothing happen.
    private func life(seed: UInt64, rules: Set<TurnRule> = Set(TurnRule.allCases)) async throws -> Cluster {
        var random = Seeded(seed)
        func sometimes(oneIn count: Int) -> Bool { Int.random(in: 0..<count, using: &random) == 0 }
        let cluster = Cluster()
        cluster.rules = rules
        cluster.change = Cluster.Change.allCases[Int(seed % 5)]
        cluster.hasBadManifests = sometimes(oneIn: 4)
        cluster.limits = ["a": 2]
        for (group, size) in [("c0", 1), ("c1", 1), ("c2", 1), ("a", 7), ("b", 3)] {
            for number in 0..<size {
                var machine = Cluster.Machine(group: group, isControlPlane: size == 1)
                machine.offset = Int.random(in: 0..<3, using: &random)
                cluster.add("\(group)-\(number)", machine)
            }
        }
        cluster.chance = Seeded(random.next())
        let lifetime = [3, 8, 40].randomElement(using: &random) ?? 3
        let purposes: [Turn.Purpose] = [.defragmentation, .reboot, .rollingUpdate, .deletion]
        for _ in 0..<70 where cluster.violations.isEmpty {
            for (name, machine) in cluster.machines.sorted(by: { $0.key < $1.key }) where !cluster.killed.contains(name)
            {
                if machine.accident != nil {
                    if sometimes(oneIn: 14) { cluster.strike(name, with: nil) }
                } else if sometimes(oneIn: lifetime * 10) {
                    let kinds = machine.isControlPlane ? Cluster.Accident.allCases : [.dead, .partitioned]
                    cluster.strike(name, with: kinds.randomElement(using: &random))
                }
            }
            if cluster.orders.isEmpty, sometimes(oneIn: 10), let purpose = purposes.randomElement(using: &random),
                let name = cluster.controlPlanes.randomElement(using: &random)
            {
                cluster.orders.append((purpose, name))
            }
            await cluster.run(ticks: 1)
        }
        for name in cluster.machines.keys where !cluster.killed.contains(name) { cluster.strike(name, with: nil) }
        cluster.chance = nil
        let mayStop = ![.good, .unlucky].contains(cluster.change)
        for _ in 0..<(mayStop ? 15 : 40) where cluster.violations.isEmpty && !unfinished(cluster).isEmpty {
            await cluster.run(ticks: 10)
        }
        for name in unfinished(cluster) {
            let obstacle = cluster.machines[name]?.lastObstacle
            cluster.require(
                mayStop && obstacle != .unanswered,
                "\(name) ends or names its obstacle: \(obstacle as Any)"
            )
        }
        return cluster
    }

    private func unfinished(_ cluster: Cluster) -> [String] {
        cluster.machines.filter { !$1.hasSettings && $1.failedAt == nil && !cluster.killed.contains($0) }.keys.sorted()
    }

    @Test(.tier(.integration), arguments: Seeded.seeds(300, sample: 5)) func noLimitIsExceededAndEveryChangeEnds(
        seed: UInt64
    ) async throws {
        let violations = try await life(seed: seed).violations
        #expect(violations.first == nil, "TEST_SEED=\(seed)")
    }

    @Test(.tier(.etcd), arguments: TurnRule.allCases) func itFailsWithoutAnyOneRule(rule: TurnRule) async throws {
        for seed in UInt64(1)...300 {
            if try await !life(seed: seed, rules: Set(TurnRule.allCases).subtracting([rule])).violations.isEmpty {
                return
            }
        }
        Issue.record("no seed has missed the rule")
    }

    /// All timers fire together here, so that the waves can be counted.
    @Test(.tier(.etcd)) func fiveHundredWorkersTakeAtMostFifteenWaves() async {
        let cluster = Cluster()
        for number in 0..<3 { cluster.add("c\(number)", Cluster.Machine(group: "c\(number)", isControlPlane: true)) }
        for number in 0..<500 { cluster.add("w\(number)", Cluster.Machine(group: "nodes")) }
        for _ in 0..<40 where !unfinished(cluster).isEmpty { await cluster.run(ticks: 3) }
        #expect(unfinished(cluster) == [] && cluster.violations == [])
        #expect(cluster.waves.count <= 15, "\(cluster.waves.count) waves")
    }
}
