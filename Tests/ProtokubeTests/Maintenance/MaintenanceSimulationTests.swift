// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI
import NodeTesting
import TestSupport
import Testing

@testable import Protokube

/// Reboots and repairs under seeded faults, crashes and partitions.
@Suite(.tier(.integration)) struct MaintenanceSimulationTests {
    /// Each seed has only some kinds of fault, since all together would let nothing happen.
    private func shake(_ cluster: MaintainedCluster, seed: UInt64) async {
        var random = Seeded(seed)
        func sometimes(oneIn count: Int) -> Bool { Int.random(in: 0..<count, using: &random) == 0 }
        cluster.chance = Seeded(random.next())
        let troubles = MaintainedCluster.Trouble.allCases.filter { _ in sometimes(oneIn: 3) }
        let traits: [MaintainedCluster.Trait] = [.specFault, .localVolume, .detached, .badKernel].filter { _ in
            sometimes(oneIn: 3)
        }
        let lifetime = [4, 10, 40][Int(seed % 3)]
        cluster.installUpdates()
        for _ in 0..<120 where cluster.violations.isEmpty {
            for trouble in troubles where sometimes(oneIn: cluster.troubles.contains(trouble) ? 4 : 10) {
                cluster.troubles.formSymmetricDifference([trouble])
            }
            if sometimes(oneIn: lifetime), let name = cluster.machines.keys.sorted().randomElement(using: &random) {
                cluster.machines[name]?.downFor = Int.random(in: 2...16, using: &random)
                cluster.machines[name]?.traits = Set(traits.filter { _ in sometimes(oneIn: 2) })
            }
            await cluster.run(rounds: 1)
        }
    }

    @Test(arguments: Seeded.seeds(300, sample: 12)) func noLimitIsExceededAndAllComesToRest(seed: UInt64) async {
        let cluster = MaintainedCluster()
        await shake(cluster, seed: seed)
        cluster.troubles = []
        for name in cluster.machines.keys {
            cluster.machines[name]?.downFor = 0
            cluster.machines[name]?.traits = []
        }
        func isAtRest() -> Bool { cluster.cordoned.isEmpty && !cluster.machines.values.contains(where: \.needsReboot) }
        for _ in 0..<400 where !isAtRest() { await cluster.run(rounds: 1) }
        #expect(cluster.violations == [] && isAtRest(), "TEST_SEED=\(seed)")
        #expect(Set(cluster.rebooted).count == cluster.rebooted.count, "TEST_SEED=\(seed)")
    }

    /// `nil` stands for the compare-and-swap of the Lease.
    @Test(.tier(.etcd), arguments: MaintenanceRule.allCases + [nil]) func itFailsWithoutAnyOneRule(
        rule: MaintenanceRule?
    ) async {
        for seed in UInt64(1)...100 {
            let cluster = MaintainedCluster()
            cluster.rules = cluster.rules.filter { $0 != rule }
            cluster.comparesVersions = rule != nil
            await shake(cluster, seed: seed)
            if !cluster.violations.isEmpty { return }
        }
        Issue.record("no seed has missed the rule")
    }
}
