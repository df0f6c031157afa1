// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeBuilders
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
        await node.change { $0.putDirectory("/run") }
        let programs = TestPrograms(
            [
                "ip route show": "100.96.1.0/24 via 10.0.0.2 dev eth0\n100.96.9.0/24 via 10.0.0.9 dev eth0\n",
                "ip route replace 100.96.2.0/24": nil,
            ],
            batchesOn: node
        )
        await #expect(throws: Failure.self) {
            try await PodNetwork(node: node, runner: programs, pods: pods).converge(
                PodRoutes(PodRouteTable(nodes: nodes.reversed(), in: pods), of: "n0")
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

    /// The commands that change something on a machine with a route to a node that is gone, and its CNI configuration.
    private func tunnel(beside link: String) async throws -> (changes: [String], bridge: JSONValue?) {
        let nodes = [("100.96.0.0/24", "10.0.0.1"), ("100.96.1.0/24", "10.0.200.2")].map { part, address -> JSONValue in
            let addresses: JSONValue = [["type": "InternalIP", "address": .string(address)]]
            return [
                "metadata": ["name": .string(address)], "spec": ["podCIDR": .string(part)],
                "status": ["addresses": addresses],
            ]
        }
        let (pods, node) = (try #require(IPv4CIDR("100.96.0.0/11")), FakeNode())
        await node.change { $0.putDirectory("/run") }
        let programs = TestPrograms(
            [
                "ip -json": #"[{"ifname": "ens5", "mtu": 9001, "addr_info": [{"local": "10.0.0.1"}]}, \#(link)]"#,
                "ip route show": "100.96.1.0/24 via 10.0.0.9 onlink\n",
            ],
            batchesOn: node
        )
        let tunnel = PodTunnel(runner: programs, address: try #require(IPv4Address("10.0.0.1")))
        try await PodNetwork(node: node, runner: programs, pods: pods, tunnel: tunnel)
            .converge(PodRoutes(PodRouteTable(nodes: nodes, in: pods), of: "10.0.0.1"))
        let file = try JSONValue(parsing: try await node.read("/etc/cni/net.d/10-kopslite.conflist"))
        let changes = programs.lines.filter { line in !["--check", "-json", " show "].contains { line.contains($0) } }
        return (changes, file["plugins"]?[0])
    }

    @Test("a tunnel leaves room for its headers, and follows a pods' network to the machine that replaces another")
    func tunnelled() async throws {
        let (changes, bridge) = try await tunnel(beside: "{}")
        #expect(bridge?["mtu"] == .int(8951))
        #expect(
            changes == [
                "ip link delete kopslite-vxlan",
                "ip link add kopslite-vxlan address 02:57:0a:00:00:01 mtu 8951 up type vxlan id 1 dstport 8472"
                    + " local 10.0.0.1 nolearning",
                "ip address add 100.96.0.0/32 dev kopslite-vxlan",
                "ip route replace 100.96.0.0/11 dev kopslite-vxlan metric 1",
                "bridge fdb replace 02:57:0a:00:c8:02 dev kopslite-vxlan dst 10.0.200.2",
                "ip neighbour replace 10.0.200.2 lladdr 02:57:0a:00:c8:02 dev kopslite-vxlan",
                "ip route replace 100.96.1.0/24 via 10.0.200.2 onlink dev kopslite-vxlan proto 87",
                "ip neighbour delete 10.0.0.9 dev kopslite-vxlan",
                "bridge fdb delete 02:57:0a:00:00:09 dev kopslite-vxlan",
            ]
        )
    }

    @Test(
        "a tunnel is created again only if it differs",
        arguments: [
            (8951, "UNKNOWN", "100.96.0.0", false), (1450, "UNKNOWN", "100.96.0.0", true),
            (8951, "DOWN", "100.96.0.0", true), (8951, "UNKNOWN", "100.96.7.0", true),
        ]
    )
    func replaced(mtu: Int, state: String, address: String, isReplaced: Bool) async throws {
        let link = """
            {"ifname": "kopslite-vxlan", "mtu": \(mtu), "operstate": "\(state)", "addr_info": [{"local": "\(address)"}]}
            """
        #expect(try await tunnel(beside: link).changes.contains { $0.hasPrefix("ip link add") } == isReplaced)
    }

    @Test("whoever has opened the copy of the hosts file sees each later text")
    func hostsCopy() throws {
        let path = FilePath(FileManager.default.temporaryDirectory.path).appending("hosts-\(UUID())")
        defer { try? FileManager.default.removeItem(atPath: path.string) }
        try HostsCopy(path: path).write(Array("10.0.0.1 api\n10.0.0.2 api\n".utf8))
        let file = try FileDescriptor.open(path, .readOnly)
        defer { try? file.close() }
        try HostsCopy(path: path).write(Array("10.0.0.3 api\n".utf8))
        var bytes = [UInt8](repeating: 0, count: 64)
        let count = try bytes.withUnsafeMutableBytes { try file.read(into: $0) }
        #expect(String(decoding: bytes.prefix(count), as: UTF8.self) == "10.0.0.3 api\n")
    }
}
