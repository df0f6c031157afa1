// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import EtcdManager
@testable import EtcdRecords

/// The store has lost the record of the members, but the members still know.
@Suite("a lost record") struct RecallTests {
    private static let names = ["a", "b", "c"]

    /// Member a of three; the others report what they would if all were healthy.
    private func scene(otherEpoch: Int = 1) async throws -> AgentScene {
        let scene = try await AgentScene(
            Self.names,
            data: "3.5.21",
            cluster: "3.5.21",
            process: .running(isCurrent: true)
        )
        try await scene.report(.good, of: "b", incarnation: 7, epoch: 1)
        try await scene.report(.good, of: "c", incarnation: 4, epoch: otherEpoch)
        return scene
    }

    /// What etcd says if this many members respond.
    private func etcd(answering: Int) -> ScriptedMembers {
        var etcd = ScriptedMembers()
        etcd.listed = Self.names.enumerated().map { number, name in
            EtcdMember(
                id: UInt64(number + 1),
                name: name,
                peerURLs: ["https://\(name):2380"],
                clientURLs: [],
                isLearner: false
            )
        }
        for (number, url) in ["https://10.0.0.1:2379", "b", "c"].prefix(answering).enumerated() {
            etcd.statuses[url] = .of(UInt64(number + 1), leader: 1, release: "3.5.21")
        }
        return etcd
    }

    enum Peers: CaseIterable {
        case confirm
        case areNoQuorum
        case haveRemovedIt
        case knowItElsewhere
        case awaitARestore
    }

    @Test("a member starts without the store only if its peers confirm it", arguments: Peers.allCases)
    func withoutStore(peers: Peers) async throws {
        let scene = try await scene()
        var etcd = etcd(answering: 3)
        try await scene.tick("3.5.21", Self.names, etcd: etcd)
        etcd.statuses = ["b": .of(2, leader: 2, release: "3.5.21"), "c": .of(3, leader: 2, release: "3.5.21")]
        switch peers {
        case .confirm: break
        case .areNoQuorum: etcd.statuses["c"] = nil
        case .haveRemovedIt: etcd.listed?.removeFirst()
        case .knowItElsewhere: etcd.listed?[0].clientURLs = ["https://10.0.0.9:2379"]
        case .awaitARestore:
            let restore = LeaderStep.beginRestore(OperatorCommand(id: "1", restore: "b"))
            try await scene.change { $0 = restore.record(after: $0, token: 1) ?? $0 }
            try await scene.tick("3.5.21", Self.names, etcd: etcd)
        }
        scene.stopEtcd()
        scene.loseStore()
        _ = try? await scene.tick("3.5.21", Self.names, etcd: etcd)
        #expect(scene.isRunning == (peers == .confirm))
    }

    private func lose(_ scene: AgentScene, isDamaged: Bool) async throws {
        if isDamaged { try await scene.damage(Slot.record) } else { try await scene.loseRecord() }
    }

    @Test("is rewritten if there is a quorum, while etcd keeps running", arguments: [2, 3], [true, false])
    func recalled(answering: Int, isDamaged: Bool) async throws {
        let scene = try await scene()
        let before = try #require(try await scene.registers.read(.record)?.value)
        let command = OperatorCommand(id: "old", restore: "b")
        try await scene.registers.write(command, to: .command, replacing: nil)
        try await lose(scene, isDamaged: isDamaged)
        try await scene.tick("3.5.21", Self.names, etcd: etcd(answering: answering))
        let record = try #require(try await scene.registers.read(.record)?.value)
        #expect(record.id == before.id && record.epoch == 1 && record.operation == nil)
        #expect(record.members.mapValues(\.etcdID) == before.members.mapValues(\.etcdID))
        #expect(record.members.mapValues(\.incarnation) == ["a": 1, "b": 7, "c": 4])
        #expect(record.incarnations > 7, "no volume may hold data of the next incarnation")
        #expect(record.lastCommand == "old", "earlier commands must not be carried out now")
        try await scene.tick("3.5.21", Self.names, etcd: etcd(answering: answering))
        #expect(scene.isRunning && !scene.acts.contains("stop"))
    }

    @Test("is left to an operator without a quorum, or if a backup was restored since")
    func refused() async throws {
        for (answering, epoch, rule) in [(1, 1, "recall-only-with-quorum"), (3, 2, "recall-never-older")] {
            let scene = try await scene(otherEpoch: epoch)
            try await scene.loseRecord()
            await #expect {
                try await scene.tick("3.5.21", Self.names, etcd: etcd(answering: answering))
            } throws: { error in
                (error as? Failure)?.code == rule
            }
            #expect(try await scene.registers.read(.record) == nil && scene.isRunning)
        }
    }

    @Test("does not affect a single member, even if it has to start first", arguments: [true, false])
    func alone(isDamaged: Bool) async throws {
        let scene = try await AgentScene(data: "3.5.21", cluster: "3.5.21", process: .stopped)
        try await lose(scene, isDamaged: isDamaged)
        var etcd = etcd(answering: 1)
        etcd.listed = [etcd.listed![0]]
        try await scene.tick("3.5.21", etcd: etcd)
        #expect(scene.isRunning)
        #expect(try await scene.registers.read(.record)?.value.members.keys.sorted() == ["a"])
    }

    @Test("does not block the machines if it is any other object that is damaged")
    func others() async throws {
        let scene = try await scene()
        try await scene.damage(Slot.lease)
        try await scene.damage(Slot.command)
        try await scene.damage(Slot.claims)
        try await scene.tick("3.5.21", Self.names, etcd: etcd(answering: 3))
        #expect(try await scene.registers.read(.lease)?.value.holder == "m-1")
    }

    @Test("an old copy of the record that somebody put back stops nobody, and is replaced", arguments: [true, false])
    func oldCopy(knowsMember: Bool) async throws {
        let scene = try await scene()
        try await scene.change { record in
            // From before any of these members had joined.
            record.incarnations = 0
            if !knowsMember { record.members["a"] = nil }
        }
        try await scene.tick("3.5.21", Self.names, etcd: etcd(answering: 3))
        let record = try #require(try await scene.registers.read(.record)?.value)
        #expect(record.members.mapValues(\.incarnation) == ["a": 1, "b": 7, "c": 4])
        #expect(scene.isRunning && !scene.acts.contains("stop"))
    }

    @Test("after all machines were off, members start if the reports show that nothing has taken their place")
    func allOff() async throws {
        for (incarnation, stoppedFor, starts) in [(1, nil, true), (2, nil, false), (1, "restore", false)] {
            let scene = try await AgentScene(Self.names, data: "3.5.21", cluster: "3.5.21", process: .stopped)
            try await scene.report(.good, of: "a", incarnation: incarnation, epoch: 1, stoppedFor: stoppedFor)
            try await scene.loseRecord()
            _ = try? await scene.tick("3.5.21", Self.names, etcd: etcd(answering: 0))
            #expect(scene.isRunning == starts, "\(incarnation) \(stoppedFor ?? "")")
        }
    }
}
