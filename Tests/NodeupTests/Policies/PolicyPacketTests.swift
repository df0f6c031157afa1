// SPDX-License-Identifier: Apache-2.0
import Core
import NodeTesting
import TestSupport
import Testing

/// Real packets between network namespaces, whose bridges filter only by their own switches and not by the sysctls.
@Suite(.tier(.network), .serialized, .timeLimit(.minutes(20))) struct PolicyPacketTests {
    private typealias Probe = PolicyWorld.Probe

    private func world(isolating number: Int, _ types: JSONValue, ingress: JSONValue = []) -> PolicyWorld {
        let selector: JSONValue = ["matchLabels": ["number": "\(number)"]]
        return PolicyWorld(policies: [
            PolicyWorld.policy(["podSelector": selector, "policyTypes": types, "ingress": ingress])
        ])
    }

    /// Every round uses the same source ports, so a connection that has outlived its permission would show too.
    @Test func packetsFareAsTheRulesOfTheAPISay() async throws {
        var probes: [Probe] = []
        for (from, to) in (0..<11).flatMap({ from in (0..<11).map { (from, $0) } }) where min(from, to) < 8 {
            let ways = (from == to ? [] : ["direct"]) + (max(from, to) < 8 ? ["service"] : [])
            for (way, transport) in ways.flatMap({ way in ["tcp", "udp", "sctp"].map { (way, $0) } }) {
                probes += RandomPolicies.ports.map {
                    Probe(from: from, to: to, way: way, transport: transport, port: $0)
                }
            }
        }
        let seeds = Seeded.seeds(500)
        let worlds = seeds.map { seed in
            var maker = RandomPolicies(random: Seeded(seed))
            return maker.world()
        }
        let rounds = try await PolicyWorld.send(probes, under: worlds.map { try $0.tables() })
        try #require(rounds.count == seeds.count)
        var denied = 0
        for (seed, (world, round)) in zip(seeds, zip(worlds, rounds)) {
            let evaluator = PlainEvaluator(world: world)
            let wrong = zip(probes, round).filter { $1 != (evaluator.allows($0) ? "2" : "0") }
            try #require(wrong.isEmpty, "\(Seeded(seed)): \(wrong.prefix(5)) under \(world.policies)")
            denied += round.count { $0 == "0" }
        }
        print("measured: \(denied) of \(probes.count * seeds.count) connections were denied")
        #expect(seeds.count == 1 || denied > probes.count * seeds.count / 10)
    }

    @Test func linkLocalAddressesAndBroadcastsLeadToNoIsolatedPod() async throws {
        let probes = [
            Probe(from: 0, to: 1, way: "link-local"), Probe(from: 2, to: 0, way: "link-local"),
            Probe(from: 2, to: 3, way: "link-local"), Probe(from: 3, to: 0, way: "multicast"),
            Probe(from: 3, to: 0, way: "broadcast"), Probe(from: 4, to: 5, way: "broadcast"),
        ]
        let worlds = [world(isolating: 0, ["Ingress"]), world(isolating: 0, ["Egress"]), PolicyWorld()]
        let rounds = try await PolicyWorld.send(probes, under: worlds.map { try $0.tables() })
        #expect(rounds[0] == "202002")
        #expect(rounds[1].hasPrefix("022"))
        #expect(rounds[2] == "222222")
    }

    @Test func aBlockWithAMachinesAddressAdmitsItThroughTheTunnel() async throws {
        let world = world(isolating: 4, ["Ingress"], ingress: [["from": [["ipBlock": ["cidr": "10.0.0.1/32"]]]]])
        let probes = [Probe(from: 8, to: 4), Probe(from: 0, to: 4), Probe(from: 10, to: 4), Probe(from: 9, to: 4)]
        #expect(try await PolicyWorld.send(probes, under: [world.tables()]) == ["2002"])
    }

    @Test func aNewPodGetsNothingOfTheOneThatHadItsAddress() async throws {
        let world = world(
            isolating: 4,
            ["Ingress"],
            ingress: [["from": [["podSelector": ["matchLabels": ["number": "0"]]]]]]
        )
        var running = world.pods
        // The admitted pod is followed by one of another namespace, and an open one by one of its own name.
        running[0] = PolicyWorld.pod(0, in: "b")
        running[1]["metadata"]?["uid"] = "another"
        running[2] = PolicyWorld.pod(2, in: "b")
        let probes = [Probe(from: 0, to: 4), Probe(from: 5, to: 1), Probe(from: 5, to: 2), Probe(from: 1, to: 5)]
        let rounds = [try world.tables(), try world.tables(running: running)]
        #expect(try await PolicyWorld.send(probes, under: rounds) == ["2222", "0022"])
    }

    @Test func noPacketSlipsThroughWhileTheTableIsReplaced() async throws {
        let world = world(
            isolating: 0,
            ["Ingress", "Egress"],
            ingress: [["ports": [["port": 81, "protocol": "UDP"]]]]
        )
        let probes = [(1, 0, 80), (4, 0, 80), (0, 1, 80), (1, 0, 81)].map {
            Probe(from: $0, to: $1, transport: "udp", port: $2)
        }
        #expect(try await PolicyWorld.send(probes, under: [world.tables()], reloads: 300) == ["0002"])
    }
}
