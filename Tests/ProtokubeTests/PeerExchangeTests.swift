// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import Core
import EtcdManager
import EtcdRecords
import FoundationEssentials
import HTTP
import NodeOS
import NodeTesting
import StateStore
import SystemPackage
import Testing

@testable import Protokube

/// Control planes ask each other over a real socket.
@Suite struct PeerExchangeTests {
    private static let note = VolumeNote(
        clusterName: Bench.boot.clusterName,
        etcdCluster: "main",
        id: "0123",
        epoch: 2,
        member: "b",
        incarnation: 3
    )

    private func exchange(_ key: ReaderKey, of etcdCluster: String = "main", port: UInt16) async throws -> PeerExchange
    {
        let fixture = Fixture()
        try await fixture.seal()
        let text = String(decoding: try key.encoded(), as: UTF8.self)
        await fixture.node.change {
            $0.put(text, at: FilePath(ReaderKey.path), mode: 0o600)
            $0.putDirectory("/run")
        }
        return PeerExchange(
            etcdCluster: etcdCluster,
            nodeState: fixture.nodeState,
            http: CurlClient(),
            note: { Self.note },
            port: port
        )
    }

    @Test func onlyAFreshAnswerWithTheClustersKeyCounts() async throws {
        let key = ReaderKey(reader: .controlPlane)
        let listener = try RequestListener(address: "127.0.0.1", port: 0)
        let peer = try await exchange(key, port: listener.port)
        let replayed = SharedValue<[UInt8]>()
        let serving = Task {
            try await listener.run { path in
                if let old = replayed.value { old } else { try? await peer.answer(to: path) }
            }
        }
        defer { serving.cancel() }
        let asker = try await exchange(key, port: listener.port)
        #expect(await asker.answers(from: ["127.0.0.1"]) == [PeerAnswer(note: Self.note, isForced: false)])
        try await peer.setForced(true)
        #expect(await asker.answers(from: ["127.0.0.1"]).map(\.isForced) == [true])
        let stranger = try await exchange(ReaderKey(reader: .controlPlane), port: listener.port)
        #expect(await stranger.answers(from: ["127.0.0.1"]) == [])
        #expect(try await exchange(key, of: "events", port: listener.port).answers(from: ["127.0.0.1"]) == [])
        replayed.value = try await peer.answer(to: "/demo.example.com/etcd/main/answers/old.json")
        try #require(replayed.value != nil)
        #expect(await asker.answers(from: ["127.0.0.1"]) == [])
    }

    @Test(arguments: [false, true]) func anOrderWithoutEffectIsWithdrawn(yes: Bool) async throws {
        let fixture = Fixture()
        try await fixture.seal()
        await fixture.node.change { $0.putDirectory("/run") }
        let command = try EtcdStartCommand.parse(["--without-store"] + (yes ? ["--yes"] : []))
        var said = ""
        do {
            try await command.start(on: fixture.node, clock: SimulatedClock()) { said += $0 }
            #expect(!yes && said.contains("is lost when the store returns"))
        } catch let failure as Failure {
            #expect(yes && failure.code == "etcd-not-started")
        }
        #expect(await fixture.node.effects.contains { $0.contains("forced-etcd-main") } == yes)
        #expect(try await fixture.node.status(of: PeerExchange.order(for: "main")) == nil)
    }
}
