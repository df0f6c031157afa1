// SPDX-License-Identifier: Apache-2.0
import Discovery
import NodeTesting
import SystemPackage
import Testing

@Suite("Serf's snapshot") struct GossipSnapshotTests {
    @Test("a machine forgets its own former addresses, and nothing else")
    func formerAddresses() async throws {
        let node = FakeNode()
        try await Gossip.forgetFormerAddresses(of: "m1", in: "/peers", on: node)
        #expect(await node.effects.isEmpty)

        let others = "alive: m10@10.0.0.10 10.0.0.10:4000\nclock: 7\nevent-clock: 9\n"
        await node.change { $0.put("alive: m1@10.0.0.1 10.0.0.1:4000\n" + others, at: "/peers") }
        try await Gossip.forgetFormerAddresses(of: "m1", in: "/peers", on: node)
        #expect(try await node.read("/peers") == Array(others.utf8))
    }
}
