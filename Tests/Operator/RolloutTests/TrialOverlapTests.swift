// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeTesting
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// Drains that run beside the trial of the last worker.
@Suite(.tier(.integration)) struct TrialOverlapTests {
    enum Change: CaseIterable {
        case replacement, surge, drain, reboot
    }

    private static let roll = "rolling-update cluster demo.example.com --yes --instance-group nodes"
    private static let workers = ["nodes-1", "nodes-2", "nodes-3"]

    /// Three workers that need a change, and the command for it.
    private func scene(_ change: Change, _ trials: Fleet.Trials) async throws -> (FleetWorld, String) {
        var world = try await FleetWorld(workers: 3, rollingUpdate: change == .surge ? "maxSurge: 1" : nil)
        var line = Self.roll
        switch change {
        case .replacement, .surge:
            line += " --force"
        case .drain:
            try await world.bench.edit("ig nodes", "  role:", "  kubelet: {cgroupRoot: /pods}\n  role:")
            try await world.succeed("update cluster demo.example.com --yes")
        case .reboot:
            for name in Self.workers { await world.fleet.edit(name) { $0.needsReboot = true } }
            line += " --reboot"
        }
        await world.fleet.pretend(trials: trials)
        return (world, line)
    }

    private func expectSafety(of change: Change, in world: FleetWorld) async throws {
        #expect(await world.fleet.disturbedEarly.isEmpty, "\(change)")
        #expect(await world.fleet.mostCordoned == 1, "\(change)")
        #expect(await world.fleet.peak == (change == .surge ? 7 : 6), "\(change)")
        let changed = await world.fleet.log.filter { $0.contains("nodes-") && !$0.hasPrefix("delete") }
        #expect(changed.count == 3 && Set(changed).count == 3, "\(change): \(changed)")
        try await world.expectTidy(workers: 3, "\(change)")
    }

    @Test(arguments: Change.allCases)
    func drainsOverlapEveryTrialButTheFirst(change: Change) async throws {
        let (world, line) = try await scene(change, Fleet.Trials(ticks: 8))
        try await world.succeed(line)
        // With a surge, a machine is drained during the trial of its own successor.
        let expected = change == .surge ? ["nodes-2", "nodes-3"] : ["nodes-3"]
        #expect(await world.fleet.drainedEarly == expected)
        try await expectSafety(of: change, in: world)
    }

    @Test func aMachineThatDoesNotForwardHoldsUpTheNextDrain() async throws {
        let (world, line) = try await scene(.drain, Fleet.Trials(cutOff: ["nodes-1"]))
        let result = await world.run(line)
        #expect(result.code == 1 && result.text.contains("nodes-1 does not work: [path-broken]"), "\(result.text)")
        #expect(await world.fleet.log.allSatisfy { !$0.contains("nodes-2") })
    }

    @Test func aBrokenPathHoldsUpNoChangeWithoutADrain() async throws {
        var world = try await FleetWorld(workers: 3)
        try await world.bench.edit("ig nodes", "  role:", "  kubelet: {maxPods: 50}\n  role:")
        try await world.succeed("update cluster demo.example.com --yes")
        await world.fleet.pretend(trials: Fleet.Trials(cutOff: ["nodes-1"]))
        try await world.succeed(Self.roll)
    }

    @Test(arguments: Seeded.seeds(120, sample: 4))
    func noMachineIsDisturbedDuringATrialWhereverTheCommandIsKilled(seed: UInt64) async throws {
        var random = Seeded(seed)
        let change = Change.allCases[Int(seed % 4)]
        var (world, line) = try await scene(change, Fleet.Trials(ticks: Int.random(in: 4...12, using: &random)))
        await world.fleet.kill(after: Int.random(in: 15...50, using: &random))
        let first = await world.run(line)
        if await world.fleet.isKilled {
            await world.fleet.kill(after: .max)
            // The trials must not end while the next run waits for the lease.
            world.clock = TestClock { [fleet = world.fleet] number in
                if number > 30 { try? await fleet.tick() }
            }
            line = line.replacing(" --force", with: "")
            try await world.succeed(line)
        } else {
            #expect(first.code == 0, "\(first.text)")
        }
        try await expectSafety(of: change, in: world)
    }

    /// In the long trial, the machine never gets to report its fault.
    @Test(arguments: [(Change.replacement, 44), (.surge, 44), (.replacement, 120)])
    func aSuccessorThatDiesAfterTwentySecondsCostsNoMachine(change: Change, ticks: Int) async throws {
        let successor = change == .surge ? "nodes-2b" : "nodes-2"
        let next = change == .surge ? "nodes-2" : "nodes-3"
        let (world, line) = try await scene(change, Fleet.Trials(ticks: ticks, deaths: [successor: 40]))
        let result = await world.run(line)
        #expect(result.code == 1 && result.notes.contains("\(successor) has failed"), "\(result.text)")
        #expect(await world.fleet.machines[successor]?.trialLeft ?? 0 >= ticks - 44, "the update has waited")
        #expect(await world.fleet.drainedEarly == [next])
        #expect(await world.fleet.log.last == "launch \(successor)")
        let node = try #require(await world.fleet.nodes[next])
        #expect(!node.isCordoned && node.labels.isEmpty)
    }

    @Test(arguments: ["--node-interval 1s", "--post-hook post", "--interactive", ""])
    func waitsHooksQuestionsAndUnprovenMachinesOverlapNothing(options: String) async throws {
        let (world, line) = try await scene(.replacement, Fleet.Trials(ticks: 4, reportsFirstPass: !options.isEmpty))
        try await world.succeed("\(line) \(options)")
        #expect(await world.fleet.drainedEarly.isEmpty)
        try await expectSafety(of: .replacement, in: world)
    }
}
