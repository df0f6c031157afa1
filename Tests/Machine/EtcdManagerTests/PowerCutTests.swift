// SPDX-License-Identifier: Apache-2.0
import NodeTesting
import TestSupport
import Testing

@testable import EtcdManager
@testable import EtcdRecords
@testable import EtcdSimulation

/// What simulated members do on each other's word, and with data that does not open.
@Suite(.tier(.integration)) struct PowerCutTests {
    private struct Scene {
        var world: World
        let schedule: Schedule

        /// A cluster that has settled, with some writes and a backup.
        init(_ members: Int, seed: UInt64, rules: SafetyRules = .all) async throws {
            schedule = Schedule(seed: seed, rules: rules)
            world = World(seed: seed, traced: false)
            world.isHostile = false
            world.sharesDisks = false
            world.spec.members = Array(World.members.prefix(members))
            try #require(await run(for: 600, until: \.isConverged))
            await run(for: 10)
            for _ in 0..<10 { world.write(at: 0) }
            world.backUp(0)
        }

        @discardableResult
        mutating func run(for seconds: Int, until isDone: (World) -> Bool = { _ in false }) async -> Bool {
            let end = world.now + .seconds(seconds)
            await schedule.run(&world) { $0.now > end || isDone($0) }
            return isDone(world)
        }

        var running: [Int] { world.machines.indices.filter { world.machines[$0].process != nil } }

        mutating func returnStore() {
            for number in world.machines.indices { world.machines[number].reachesStore = true }
        }

        /// b and c are declared lost, a restore replaces their cluster, and then they come back without the store.
        mutating func bringBackLostMembers() async throws {
            for number in [1, 2] { _ = world.crash(number) }
            world.writeOff()
            try #require(await run(for: 600) { $0.record?.epoch == 2 && $0.isAvailable })
            for number in [1, 2] {
                world.machines[number].reachesStore = false
                world.boot(number)
            }
        }
    }

    private static let seeds = Seeded.seeds(3)

    @Test(arguments: [2, 3, 5], seeds) func allMembersStartWithoutTheStore(members: Int, seed: UInt64) async throws {
        var scene = try await Scene(members, seed: seed)
        _ = scene.world.cutPower()
        #expect(await scene.run(for: 20, until: \.isConverged))
        await scene.run(for: 10)
        #expect(scene.world.violations == [])
    }

    @Test(arguments: seeds) func aSilentVoterMakesTheOthersWaitForOneOrder(seed: UInt64) async throws {
        var scene = try await Scene(3, seed: seed)
        _ = scene.world.cutPower() + scene.world.crash(2)
        await scene.run(for: 60)
        #expect(scene.running == [])
        scene.world.machines[0].isForced = true
        #expect(await scene.run(for: 20, until: \.isAvailable))
        scene.returnStore()
        await scene.run(for: 10)
        #expect(!scene.world.machines.contains { $0.isForced } && scene.world.violations == [])
    }

    @Test(arguments: [false, true], seeds) func lostMembersDoNotReviveTheirCluster(
        isSurvivorSilent: Bool,
        seed: UInt64
    ) async throws {
        var scene = try await Scene(3, seed: seed)
        try await scene.bringBackLostMembers()
        if isSurvivorSilent { scene.world.machines[0].group = 1 } else { scene.world.machines[1].isForced = true }
        await scene.run(for: 60)
        #expect(scene.running == [0] && scene.world.violations == [])
    }

    @Test(arguments: ["start-together-only-all", "start-together-never-outdated"])
    func withoutItsRuleTheyWould(rule: String) async throws {
        var scene = try await Scene(3, seed: 1, rules: .all.without(rule))
        try await scene.bringBackLostMembers()
        if rule.hasSuffix("all") { scene.world.machines[0].group = 1 } else { scene.world.machines[1].isForced = true }
        await scene.run(for: 60)
        #expect(scene.world.violations.contains { $0.hasSuffix("a second cluster serves clients") })
    }

    @Test(arguments: seeds) func membersThatWereForcedStopWhenTheStoreShowsANewerEpoch(seed: UInt64) async throws {
        var scene = try await Scene(3, seed: seed)
        try await scene.bringBackLostMembers()
        scene.world.machines[0].group = 1
        scene.world.machines[1].isForced = true
        await scene.run(for: 20)
        try #require(scene.running == [0, 1, 2])
        scene.world.machines[0].group = 0
        scene.returnStore()
        #expect(await scene.run(for: 600, until: \.isConverged))
        #expect((0...2).allSatisfy { scene.world.disk(of: $0)?.cluster == scene.world.etcd.lawful })
        #expect((1...2).allSatisfy { scene.world.volumes[$0].aside.count == 1 })
    }

    @Test func membersThatDisagreeOnTheMembershipWait() async throws {
        var scene = try await Scene(3, seed: 1)
        _ = scene.world.cutPower()
        scene.world.volumes[2].note?.voters?["d"] = .init(incarnation: 9, address: "m3")
        await scene.run(for: 60)
        #expect(scene.running == [])
    }

    @Test(arguments: seeds) func aDamagedMemberIsRebuiltAndItsDataKept(seed: UInt64) async throws {
        var scene = try await Scene(3, seed: seed)
        scene.world.damageData(Int(seed % 3))
        #expect(await scene.run(for: 300, until: \.isConverged))
        #expect(scene.world.volumes[Int(seed % 3)].aside.map(\.isDamaged) == [true] && scene.world.violations == [])
    }

    @Test(arguments: [(1, [0]), (2, [1]), (3, [0, 1])])
    func withoutAMajorityDamagedDataStaysAndIsNamed(members: Int, damaged: [Int]) async throws {
        var scene = try await Scene(members, seed: 1)
        for number in damaged { scene.world.damageData(number) }
        await scene.run(for: 120)
        #expect(scene.world.record?.voters.count == members)
        for number in damaged {
            let report = scene.world.store.slots["reports/\(World.members[number]).json"]?.value as? MemberReport
            #expect(report?.trouble?.message.hasSuffix("invalid database") == true)
            #expect(scene.world.volumes[number].data != nil && scene.world.volumes[number].aside.isEmpty)
        }
    }

    @Test func aMemberThatIsCutOffSaysSoAndSoDoTheOthers() async throws {
        var scene = try await Scene(3, seed: 1)
        scene.world.machines[2].group = 1
        await scene.run(for: 70)
        let reports = ["a", "b", "c"].map { scene.world.store.slots["reports/\($0).json"]?.value as? MemberReport }
        #expect(reports.map { $0?.unhealthyPeers } == [["c"], ["c"], nil])
        #expect(reports.map { $0?.isLeaderless } == [nil, nil, true])
        #expect(reports[2]?.trouble?.message.hasSuffix("has no leader") == true)
    }
}
