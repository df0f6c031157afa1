// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders
import NodeTesting
import SystemPackage
import Testing

@testable import Nodeup

@Suite("the pods' bridge") struct PodBridgeTests {
    private func routes() throws -> PodRoutes {
        let node: JSONValue = ["metadata": ["name": "n"], "spec": ["podCIDR": "100.96.1.0/24"]]
        return PodRoutes(PodRouteTable(nodes: [node], in: try #require(IPv4CIDR("100.96.0.0/11"))), of: "n")
    }

    private func bridge(_ address: String, state: String = "UP") -> String {
        """
        [{"ifname": "cni0", "mtu": 1500, "operstate": "\(state)", "addr_info": [{"local": "\(address)", "prefixlen": 24}]}]
        """
    }

    /// The pods' MTU on a machine whose default route has another link than its own network.
    private func mtu(link: Int, declared: Int? = nil, state: String = "DOWN") async throws -> JSONValue? {
        var machine = FakeMachine()
        let table = """
            Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask
            eth0\t00000000\t010200C0\t0003\t0\t0\t0\t00000000
            eth1\t0000000A\t00000000\t0001\t0\t0\t0\t00FFFFFF
            eth2\t0001000A\t00000000\t0001\t0\t0\t0\t80FFFFFF
            """
        machine.put(table, at: "/proc/net/route")
        machine.put("1280\n", at: "/sys/class/net/eth0/mtu")
        machine.put("\(link)\n", at: "/sys/class/net/eth1/mtu")
        // The probe is no pod.
        for (port, mtu) in [(ProbePort.link, 1300)] + (state == "UP" ? [("veth1", 1500)] : []) {
            machine.put("", at: FilePath("/sys/class/net/cni0/brif/\(port)"))
            machine.put("\(mtu)\n", at: FilePath("/sys/class/net/\(port)/mtu"))
        }
        let node = FakeNode(machine)
        let programs = TestPrograms(["ip -json": bridge("100.96.1.1", state: state)])
        var network = PodNetwork(node: node, runner: programs, pods: try #require(IPv4CIDR("100.96.0.0/11")))
        network.linkMTU = try await LinkMTU.of("10.0.0.7", on: node)
        network.declaredMTU = declared
        try await network.converge(try routes())
        return try JSONValue(parsing: try await node.read(CNIConfiguration.path))["plugins"]?[0]?["mtu"]
    }

    @Test(
        "the MTU is the declared one, or else the link's as far as running pods allow",
        arguments: [1400, 1500, 9000]
    )
    func mtuFollows(link: Int) async throws {
        #expect(try await mtu(link: link) == .int(link))
        #expect(try await mtu(link: link, state: "UP") == .int(min(link, 1500)))
        #expect(try await mtu(link: link, declared: 1600, state: "UP") == .int(1600))
    }

    private func changes(_ answers: [String: String?]) async throws -> [String] {
        var machine = FakeMachine()
        for (name, sandbox) in ["100.96.0.5": "old", "100.96.1.5": "new", "last_reserved_ip.0": "100.96.0.5"] {
            machine.put("\(sandbox)\r\neth0", at: FilePath("\(CNIConfiguration.leases)/\(name)"))
        }
        let (programs, pods) = (TestPrograms(answers), try #require(IPv4CIDR("100.96.0.0/11")))
        try await PodNetwork(node: FakeNode(machine), runner: programs, pods: pods).converge(try routes())
        return programs.lines.filter { line in !["--check", "-json", " show ", " -S "].contains { line.contains($0) } }
    }

    @Test("a node with a new range gives up all of the old one, and any other changes nothing")
    func newRange() async throws {
        #expect(try await changes(["ip -json": bridge("100.96.1.1")]).isEmpty)
        let rest = "! -d 100.96.0.0/11 -m comment --comment kopslite pod-network -j MASQUERADE"
        let found = try await changes([
            "ip -json": bridge("100.96.0.1"), "iptables --wait=5 -t nat --check": nil,
            "iptables --wait=5 -t nat -S": "-P POSTROUTING ACCEPT\n-A POSTROUTING -s 100.96.0.0/24 \(rest)\n",
        ])
        let expected: [String] = [
            "iptables --wait=5 -t nat --delete POSTROUTING -s 100.96.0.0/24 \(rest)",
            "iptables --wait=5 -t nat --append POSTROUTING -s 100.96.1.0/24 \(rest)",
            "ctr --namespace=k8s.io tasks kill --signal=SIGKILL old", "ip address delete 100.96.0.1/24 dev cni0",
        ]
        #expect(found == expected)
    }
}
