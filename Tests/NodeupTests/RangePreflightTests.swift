// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeBuilders
import NodeTesting
import Testing

@testable import Nodeup

/// The cluster's pods have 100.96.0.0/11, and its Services 100.64.0.0/13.
struct RangePreflightTests {
    private func finding(links: String? = "[]", routes: String? = "[]") async -> Finding? {
        var network = Fixture.inputs("nodes-1", "10.0.0.20").config.network
        (network.podCIDR, network.serviceCIDR) = ("100.96.0.0/11", "100.64.0.0/13")
        let runner = TestPrograms(["ip -json -4 address": links, "ip -json -4 route show table all": routes])
        return await MachinePreflight(node: FakeNode(), runner: runner, role: .node).ranges(network)
    }

    @Test(arguments: [
        ("tailscale0", "100.101.102.103", 32, true), ("eth1", "100.127.0.5", 8, true), ("lo", "100.64.0.1", 32, true),
        ("tailscale0", "100.80.0.1", 32, false), (CNIConfiguration.bridge, "100.96.1.1", 24, false),
        (PodTunnel.link, "100.96.1.0", 32, false), ("kube-ipvs0", "100.64.0.1", 32, false),
    ])
    func anotherLinksAddressWarns(link: String, address: String, prefix: Int, warns: Bool) async {
        let entry = #"{"local": "\#(address)", "prefixlen": \#(prefix)}"#
        let found = await finding(links: #"[{"ifname": "\#(link)", "addr_info": [\#(entry)]}]"#)
        #expect(found?.severity == (warns ? .warning : nil))
        #expect((found?.message.contains("\(address)/\(prefix) of the link \(link)") == true) == warns)
    }

    @Test(arguments: [
        (#""dst": "100.96.0.0/11", "dev": "wg0""#, true), (#""dst": "100.100.100.100", "table": "52""#, true),
        (#""dst": "100.65.0.0/16", "type": "blackhole""#, true), (#""dst": "default", "table": "52""#, false),
        (#""dst": "100.64.0.0/10", "dev": "wg0""#, false), (#""dst": "0.0.0.0/1", "dev": "tun0""#, false),
        (#""dst": "100.96.2.0/24", "type": "throw""#, false), (#""dst": "100.96.1.0/24", "dev": "cni0""#, false),
        (#""dst": "100.96.2.0/24", "dev": "eth0", "protocol": "\#(PodNetwork.routeProtocol)""#, false),
    ])
    func aRouteThatIsAtLeastAsNarrowWarns(route: String, warns: Bool) async {
        let found = await finding(routes: "[{\(route)}]")
        #expect(found?.code == (warns ? "range-overlap" : nil) && found?.severity != .error)
    }

    @Test func aListThatCannotBeReadIsReported() async {
        for found in [await finding(links: nil), await finding(routes: nil), await finding(routes: "{}")] {
            #expect(found?.code == "check-failed" && found?.severity == .warning)
        }
    }
}
