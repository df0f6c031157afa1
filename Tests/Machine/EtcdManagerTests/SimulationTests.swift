// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import EtcdSimulation
import NodeTesting
import TestSupport
import Testing

/// Runs the manager on simulated machines with faults.
///
/// `make rules` runs thousands of schedules in an optimised build, and leaves out each safety rule in turn.
@Suite(.tier(.integration)) struct SimulationTests {
    @Test func noPromiseIsBroken() async throws {
        let seeds = Seeded.seeds(40)
        let first = try #require(seeds.first)
        let report = await Campaign(seeds: first..<first + UInt64(seeds.count)).run()
        #expect(report.schedules == seeds.count)
        for outcome in report.failures { Issue.record("TEST_SEED=\(outcome.seed): \(outcome.violations)") }
        #expect(seeds.count == 1 || report.converged > seeds.count / 4, "many end as declared: \(report.summary)")
        #expect(seeds.count == 1 || report.acknowledged > seeds.count, "clients should have written: \(report.summary)")
    }

    @Test func aSeedIsOneRunByteForByte() async {
        for seed: UInt64 in [3, 14, 15] {
            let first = await Schedule(seed: seed, traced: true).run()
            let second = await Schedule(seed: seed, traced: true).run()
            #expect(first == second)
            #expect(first.trace.count > 300)
        }
    }
}
