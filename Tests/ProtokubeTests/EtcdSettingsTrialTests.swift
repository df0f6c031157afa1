// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import EtcdRecords
import NodeTesting
import StateStore
import SystemPackage
import Testing

@testable import EtcdManager
@testable import Protokube

/// A member keeps the settings that have worked, and goes back to them.
@Suite struct EtcdSettingsTrialTests {
    private struct Service: EtcdSupervisor {
        let settings: EtcdSettings
        let running: SharedValue<EtcdSettings>

        func process() -> MemberObservation.Process {
            running.value.map { .running(isCurrent: $0 == settings) } ?? .stopped
        }
        func ensureRunning(_ start: EtcdStart) { running.value = settings }
        func stop() { running.value = nil }

        func checkStart() {}
        func checkInstalled() {}
    }

    /// A member whose settings are a number, and which exits with the fatal ones.
    private struct Member {
        let node = FakeNode()
        let running = SharedValue<EtcdSettings>()
        let memory = SharedValue<EtcdSettingsTrial.Memory>()
        let clock = SimulatedClock()
        let store: MemoryStore
        var fatal = [2]
        var hasJournal = true

        /// What the agent does in a few passes, and the settings that etcd then has.
        @discardableResult
        func follow(_ number: Int, hasTurn: Bool = true, generation: Int? = nil) async throws -> Int? {
            var etcd = EtcdClusterConfig(name: "main", version: "3.5.30", members: ["a"])
            etcd.milliCPU = number
            let crashes: @Sendable () -> Bool = { [self] in fatal.contains(running.value?.milliCPU ?? 0) }
            let trial = EtcdSettingsTrial(
                etcdCluster: "main",
                member: "a",
                declared: EtcdSettings(etcd),
                generation: generation ?? number,
                node: node,
                path: "/settings.json",
                registers: StoreRegisters(layout: ClusterLayout(clusterName: "c.example.com"), etcdCluster: "main") {
                    store
                },
                memory: memory,
                now: { clock.now.offset },
                service: { Service(settings: $0, running: running) },
                serves: { !crashes() },
                exits: { _ in
                    guard hasJournal else { return nil }
                    return crashes() ? Array(repeating: "refused \(running.value?.milliCPU ?? 0)", count: 3) : []
                }
            )
            for _ in 0..<6 {
                let process = try await trial.process()
                if process == .stopped || hasTurn && process == .running(isCurrent: false) {
                    try await trial.ensureRunning(EtcdStart(state: .existing, token: "", member: "a", peers: [:]))
                }
                clock.advance(by: .seconds(10))
            }
            return running.value?.milliCPU
        }
    }

    private let store = MemoryStore()

    @Test func aMemberBootsWithWhatHasWorkedAndTriesMoreOnlyInItsTurn() async throws {
        let member = Member(store: store)
        for number in [1, 3] { try await member.follow(number) }
        member.running.value = nil
        #expect(try await member.follow(4, hasTurn: false) == 3)
        #expect(try await member.follow(4) == 4)
    }

    @Test func fatalSettingsAreTakenBackAndReachNoOtherMember() async throws {
        let first = Member(store: store)
        let second = Member(store: store, fatal: [])
        for member in [first, second] { try await member.follow(1) }
        for member in [first, second] {
            #expect(try await member.follow(2) == 1)
            #expect(member.memory.value?.rollback?.message.contains("refused 2") == true)
        }
        #expect(try await second.follow(2, generation: 3) == 2, "a later generation is tried again")
        try await first.follow(1, generation: 4)
        #expect(first.memory.value?.rollback == nil)
    }

    @Test func withoutTheJournalNewSettingsHaveToServeLonger() async throws {
        var member = Member(store: store)
        try await member.follow(1)
        member.hasJournal = false
        try await member.follow(3)
        #expect(member.memory.value?.isOnTrial == true)
        for _ in 0..<3 { try await member.follow(3) }
        #expect(member.memory.value?.isOnTrial == false && member.running.value?.milliCPU == 3)
    }

    @Test func withADamagedWayBackAMemberTriesNothingAndSaysSo() async throws {
        let member = Member(store: store)
        try await member.follow(1)
        await member.node.change { $0.put("{", at: "/settings.json") }
        #expect(try await member.follow(2) == 1)
        #expect(member.memory.value?.rollback?.code == "way-back-damaged")
        try await member.follow(1)
        #expect(member.memory.value?.rollback == nil)
        #expect(try await member.follow(2) == 1, "it can go back again")
    }

    @Test func ifTheWayBackFailsTooBothErrorsAreReported() async throws {
        var member = Member(store: store)
        try await member.follow(1)
        member.fatal = [1, 2]
        #expect(try await member.follow(2) == 1)
        let message = member.memory.value?.rollback?.message ?? ""
        #expect(["refused 2", "stopped trying", "refused 1"].allSatisfy(message.contains), "\(message)")
        #expect(try await member.follow(3, hasTurn: false) == 3, "a member that is down needs no turn")
    }
}
