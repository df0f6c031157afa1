// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import NodeTesting
import Testing

@testable import Nodeup

@Suite("what explains lost packets") struct PathCauseTests {
    private let inputs = Fixture.inputs("nodes-0", "10.0.0.0")

    private func causes(_ answers: [String: String?], chains: [FilterChain] = []) -> PathCauses {
        PathCauses(of: inputs, node: FakeNode(), runner: TestPrograms(answers)) { chains }
    }

    @Test func onlyRulesThatHaveDroppedSomethingOnThatWay() async {
        let saved = """
            *filter
            :INPUT DROP [3:180]
            :FORWARD DROP [0:0]
            [9:540] -A INPUT -j ts-input
            [9:540] -A FORWARD -m comment --comment "kubernetes forwarding rules" -j KUBE-FORWARD
            [0:0] -A FORWARD -p tcp -m tcp --dport 25 -j REJECT
            [2:120] -A KUBE-FORWARD -m conntrack --ctstate INVALID -j DROP
            [6:360] -A ts-input -s 100.64.0.0/10 ! -i tailscale0 -j DROP
            COMMIT
            """
        let chains = ["ip filter", "inet site"].map {
            FilterChain(table: $0, name: "FORWARD", hook: .forward, drops: true)
        }
        var causes = causes(["iptables-save": saved], chains: chains)
        #expect(
            await causes.filters(at: [.forward])?.sign
                == "the chain FORWARD of nftables' table inet site has the policy drop"
        )
        #expect(
            await causes.filters(at: [.input])?.sign
                == "iptables has dropped packets by the rule -A ts-input -s 100.64.0.0/10 ! -i tailscale0 -j DROP;"
                + " iptables has the policy DROP for INPUT"
        )
    }

    @Test(arguments: [true, false]) func aRouteIntoANodesRangeCountsIfItWins(wins: Bool) async throws {
        let routes = PodRoutes(ProbingMachines.table(of: 2), of: "nodes-0")
        let range = try #require(routes.own)
        var causes = causes([
            "ip -4 route show": "100.96.1.0/24 via 10.0.0.1 dev eth0 proto 87 \n100.96.1.0/25 dev lan0 proto kernel \n",
            "ip route get 100.96.1.2 ":
                "100.96.1.2 from 100.96.0.254 \(wins ? "dev lan0" : "via 10.0.0.1 dev eth0") \n",
        ])
        let place = ProbePlace(range: range, address: try #require(range.lastUsable), mtu: 1500)
        let stray = try await causes.strayRoute(among: routes, from: place)
        #expect(stray?.node == (wins ? "nodes-1" : nil) && (stray?.cause.sign.contains("dev lan0") == true) == wins)
    }

    @Test func routesThatCannotBeListedAreNotAbsent() async throws {
        let routes = PodRoutes(ProbingMachines.table(of: 2), of: "nodes-0")
        let range = try #require(routes.own)
        let place = ProbePlace(range: range, address: try #require(range.lastUsable), mtu: 1500)
        var causes = causes(["ip -4 route show": nil])
        await #expect(throws: Failure.self) { try await causes.strayRoute(among: routes, from: place) }
    }

    @Test func aRefusalIsNoAnswerAndNoPacketIsTooShort() {
        let peer: [UInt8] = [100, 96, 1, 254]
        func unreachable(from source: [UInt8]) -> [UInt8] {
            let header: [UInt8] = [0x45, 0, 0, 56, 0, 0, 0, 0, 64, 1, 0, 0] + source + [100, 96, 0, 254]
            return header + [3, 3] + [UInt8](repeating: 0, count: 22) + peer
        }
        #expect(Sighting(unreachable(from: peer)) == .answer(to: .datagram, from: IPv4Address(number: 0x6460_01FE)))
        #expect(Sighting(unreachable(from: [10, 0, 0, 1])) == nil)
        for length in 0..<48 { #expect(Sighting(Array(unreachable(from: peer).prefix(length))) == nil) }
    }
}
