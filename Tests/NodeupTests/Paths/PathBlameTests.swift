// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeTesting
import Synchronization
import TestSupport
import Testing

@testable import Nodeup

@Suite("who is blamed for lost packets") struct PathBlameTests {
    private func cluster(of count: Int) async throws -> ProbingMachines {
        let cluster = ProbingMachines(of: count)
        try await cluster.pass(seconds: 12)
        try #require(await cluster.isQuiet())
        return cluster
    }

    @Test(arguments: ProbingMachines.Fault.harmful, [3, 7])
    func theMachineWithTheFaultAndNoOther(fault: ProbingMachines.Fault, count: Int) async throws {
        let cluster = try await cluster(of: count)
        cluster.set(fault, on: 1)
        try await cluster.pass(seconds: 60)
        #expect(cluster.blamed == [1] && cluster.paired.isEmpty)
        let words: [ProbingMachines.Fault: String] = [
            .dropsForwarded: "in both directions", .dropsInbound: "connections to its pods from",
            .dropsOutbound: "connections from its pods to", .dropsDatagrams: "UDP",
            .dropsLargePackets: "packets of 1500 bytes",
        ]
        #expect(try await cluster.findings(of: 1).first?.failure.message.contains(#require(words[fault])) == true)
        cluster.set(nil, on: 1)
        try await cluster.pass(seconds: 20)
        #expect(try await cluster.isQuiet() && cluster.blamed == [1])
    }

    @Test(arguments: ProbingMachines.Fault.harmless, [2, 3])
    func nobodyEvenIfAllPeersAreSilent(fault: ProbingMachines.Fault, count: Int) async throws {
        let cluster = try await cluster(of: count)
        for index in 1..<count { cluster.set(fault, on: index) }
        try await cluster.pass(seconds: 90)
        #expect(try await cluster.findings(of: 0).isEmpty)
        for index in 1..<count { cluster.set(nil, on: index) }
        try await cluster.pass(seconds: 30)
        #expect(try await cluster.isQuiet() && cluster.blamed.isEmpty && cluster.paired.isEmpty)
    }

    @Test(arguments: [2, 5]) func aPairIfNeitherIsKnownToBeTheOne(count: Int) async throws {
        let cluster = try await cluster(of: count)
        cluster.world.state.withLock { $0.partition = [0, 1] }
        try await cluster.pass(seconds: 50)
        #expect(cluster.blamed.isEmpty && cluster.paired == [0, 1])
        #expect(try await cluster.findings(of: 1).first?.failure.message.hasPrefix("nodes-0 and nodes-1 ") == true)
    }

    @Test func oneLostPeerIsNoEvidence() async throws {
        let cluster = try await cluster(of: 3)
        cluster.world.state.withLock { $0.partition = [0, 1] }
        try await cluster.pass(seconds: 80)
        cluster.set(.down, on: 2)
        try await cluster.pass(seconds: 60)
        #expect(cluster.blamed.isEmpty && cluster.paired == [0, 1])
    }

    @Test func theNoticeOfAnAgentThatHasGoneStopsCounting() async throws {
        let cluster = try await cluster(of: 2)
        cluster.world.state.withLock { $0.partition = [0, 1] }
        try await cluster.pass(seconds: 200)
        #expect(try await cluster.findings(of: 0).map(\.state) == [.shared])
        cluster.set(.olderAgents, on: 1)
        try await cluster.pass(seconds: 100)
        #expect(try await cluster.findings(of: 0).isEmpty)
    }

    @Test func aMachineThatStartsCutOffNeverPasses() async throws {
        let cluster = ProbingMachines(of: 3)
        cluster.set(.olderAgents, on: 1)
        try await cluster.pass(seconds: 10)
        cluster.set(.dropsInbound, on: 1)
        try await cluster.pass(seconds: 2)
        for _ in 0..<40 {
            try await cluster.pass(seconds: 2)
            #expect(try await !cluster.findings(of: 1).isEmpty)
        }
        #expect(cluster.blamed == [1])
    }

    @Test func notTheOnlyMachineWithoutTheFault() async throws {
        let cluster = try await cluster(of: 3)
        for index in 1...2 { cluster.set(.dropsForwarded, on: index) }
        try await cluster.pass(seconds: 110)
        #expect(try await cluster.findings(of: 0).isEmpty && cluster.blamed == [1, 2])
    }

    @Test func servicesFailOnlyWhileTheAPIServerAnswers() async throws {
        let cluster = try await cluster(of: 2)
        cluster.world.state.withLock { $0.isAPIDown = true }
        try await cluster.pass(seconds: 200)
        #expect(try await cluster.isQuiet())
        cluster.world.state.withLock { ($0.isAPIDown, $0.unserved) = (false, [0, 1]) }
        try await cluster.pass(seconds: 60)
        cluster.world.state.withLock { $0.unserved = [1] }
        try await cluster.pass(seconds: 40)
        #expect(cluster.blamed == [1])
    }

    @Test(.tier(.integration), arguments: Seeded.seeds(200, sample: 8)) func onlyAHarmfulFaultIsEverBlamed(
        seed: UInt64
    ) async throws {
        var random = Seeded(seed)
        let count = Int.random(in: 2...6, using: &random)
        let cluster = try await cluster(of: count)
        let culprit = Int.random(in: 0..<count, using: &random)
        cluster.set(ProbingMachines.Fault.harmful.randomElement(using: &random), on: culprit)
        for _ in 0..<6 {
            let other = (culprit + Int.random(in: 1..<count, using: &random)) % count
            cluster.set([nil, nil, .down, .starved, .dropsPings].randomElement(using: &random) ?? nil, on: other)
            try await cluster.pass(seconds: Int.random(in: 2...40, using: &random))
        }
        #expect(cluster.blamed.isSubset(of: [culprit]))
    }

    @Test func atRestTheAPIServerIsNotAsked() async throws {
        let cluster = try await cluster(of: 3)
        let before = cluster.world.state.withLock(\.requests)
        try await cluster.pass(seconds: 200)
        #expect(cluster.world.state.withLock(\.requests) == before)
    }

    @Test(arguments: [1, 2, 3, 5, 40]) func peersAreFewAndMutual(count: Int) {
        let table = ProbingMachines.table(of: count)
        let peers = Dictionary(
            uniqueKeysWithValues: table.entries.map { ($0.node, PodRoutes(table, of: $0.node).peers.map(\.node)) }
        )
        for (machine, own) in peers {
            #expect(own.count == min(4, count - 1) && own.allSatisfy { peers[$0]?.contains(machine) == true })
        }
    }
}
