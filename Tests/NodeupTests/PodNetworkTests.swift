// SPDX-License-Identifier: Apache-2.0
import Core
import NodeTesting
import SystemPackage
import Testing

@testable import Nodeup

@Suite("the pod network") struct PodNetworkTests {
    @Test("routes follow the nodes; a node cannot claim another's network, nor hold up the others")
    func routes() async throws {
        let claims = [
            ("100.96.0.0/24", "10.0.0.1"), ("100.96.1.0/24", "10.0.0.2"), ("100.96.2.0/24", "10.9.9.9"),
            ("100.96.3.0/24", "10.0.0.4"), ("100.96.1.0/25", "10.0.0.5"), ("0.0.0.0/0", "10.0.0.6"),
            ("100.96.6.0/24", "dev lo"),
        ]
        let nodes = claims.enumerated().map { number, claim -> JSONValue in
            let address: JSONValue = ["type": "InternalIP", "address": .string(claim.1)]
            let metadata: JSONValue = ["name": .string("n\(number)"), "creationTimestamp": .string("202\(number)")]
            return ["metadata": metadata, "spec": ["podCIDR": .string(claim.0)], "status": ["addresses": [address]]]
        }
        let (pods, node) = (try #require(IPv4CIDR("100.96.0.0/11")), FakeNode())
        let programs = TestPrograms([
            "ip route show": "100.96.1.0/24 via 10.0.0.2 dev eth0\n100.96.9.0/24 via 10.0.0.9 dev eth0\n",
            "ip route replace 100.96.2.0/24": nil,
        ])
        await #expect(throws: Failure.self) {
            try await PodNetwork(node: node, runner: programs, pods: pods).converge(
                PodRoutes(nodes.reversed(), of: "n0", in: pods)
            )
        }
        #expect(
            programs.lines.filter { $0.contains(" via ") } == [
                "ip route delete 100.96.9.0/24 via 10.0.0.9 proto 87",
                "ip route replace 100.96.2.0/24 via 10.9.9.9 proto 87",
                "ip route replace 100.96.3.0/24 via 10.0.0.4 proto 87",
            ]
        )
        #expect(await node.machine.text(at: "/etc/cni/net.d/10-kopslite.conflist")?.contains("100.96.0.0/24") == true)
    }
}
