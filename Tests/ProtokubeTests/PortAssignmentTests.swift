// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeTesting
import Testing

@testable import Protokube

/// Which LoadBalancers get the nodes' addresses.
@Suite struct PortAssignmentTests {
    private static let nodes = [
        PortAssignment.Node(name: "a", address: "10.0.0.1", used: ["tcp/2222"]),
        PortAssignment.Node(name: "b", address: "10.0.0.2", used: ["tcp/8099"]),
    ]

    private func service(_ name: String, _ ports: [String], granted: [String] = []) -> BalancedService {
        let declared = ports.map { port -> JSONValue in
            ["protocol": .string(port.prefix(3).uppercased()), "port": .int(Int(port.dropFirst(4)) ?? 0)]
        }
        var object: JSONValue = [
            "metadata": ["name": .string(name), "namespace": "shop"],
            "spec": ["type": "LoadBalancer", "ports": .array(declared)],
        ]
        let condition: JSONValue = [
            "type": .string(BalancedService.conditionType), "status": "True",
            "message": .string(granted.joined(separator: " ")),
        ]
        if !granted.isEmpty { object["status"] = ["conditions": [condition]] }
        return BalancedService(object: object)
    }

    private func verdicts(
        _ services: [BalancedService],
        on nodes: [PortAssignment.Node] = nodes
    ) -> [String: PortAssignment.Verdict] {
        PortAssignment(nodes: nodes, apiPort: 6443).verdicts(for: services)
    }

    @Test(arguments: [
        ("tcp/22", "ssh"), ("tcp/6443", "the API"), ("tcp/2379", "etcd"), ("tcp/2383", "etcd"),
        ("tcp/10250", "kubelet"),
        ("tcp/3980", "store"), ("udp/8472", "tunnel"), ("tcp/3996", "protokube"), ("tcp/30080", "node ports"),
        ("tcp/2222", "on a"), ("tcp/8099", "on b"),
    ])
    func oneTakenPortHoldsUpTheWholeService(port: String, user: String) {
        guard case .waiting(let reason)? = verdicts([service("web", ["tcp/80", port])])["shop/web"] else {
            Issue.record("\(port) was given out")
            return
        }
        #expect(reason.contains(port) && reason.contains(user))
    }

    @Test func aHolderKeepsItsPortAgainstAnOlderService() {
        let found = verdicts([
            service("a", ["tcp/80", "tcp/443"], granted: ["tcp/80"]), service("b", ["tcp/443"], granted: ["tcp/443"]),
            service("c", ["udp/443"]),
        ])
        #expect(found["shop/a"] == .waiting("the Service shop/b has the port tcp/443"))
        #expect(found["shop/b"] == .served(at: ["10.0.0.1", "10.0.0.2"]) && found["shop/c"] == found["shop/b"])
    }

    @Test func aServedServiceLosesOnlyTheNodesThatCannotServeIt() {
        let web = [service("web", ["tcp/8099"], granted: ["tcp/8099"])]
        let others = [
            PortAssignment.Node(name: "silent", address: "10.0.0.3"),
            PortAssignment.Node(name: "off", address: "10.0.0.4", isReady: false, used: []),
        ]
        #expect(verdicts(web, on: Self.nodes + others)["shop/web"] == .served(at: ["10.0.0.1"]))
    }

    @Test(arguments: 0..<50 as Range<UInt64>)
    func noPortIsEverGivenTwiceOrOverAProgram(seed: UInt64) {
        var random = Seeded(seed)
        let pool = ["tcp/22", "tcp/80", "tcp/443", "udp/443", "tcp/2222", "tcp/8099", "tcp/9000"]
        var granted: [String: [String]] = [:]
        for _ in 0..<10 {
            let services = ["a", "b", "c", "d"].map { name in
                let ports = pool.shuffled(using: &random).prefix(.random(in: 1...2, using: &random))
                return service(name, Array(ports), granted: granted[name] ?? [])
            }
            let found = verdicts(services)
            var taken = Set(
                Self.nodes.flatMap { node in (node.used ?? []).union(["tcp/22"]).map { "\(node.address) \($0)" } }
            )
            granted = [:]
            for service in services {
                guard case .served(let addresses)? = found[service.name] else { continue }
                granted[String(service.name.dropFirst("shop/".count))] = service.ports
                for place in addresses.flatMap({ address in service.ports.map { "\(address) \($0)" } }) {
                    #expect(taken.insert(place).inserted, "\(place)")
                }
            }
        }
    }

    private func web(_ spec: JSONValue, at addresses: [String] = []) -> BalancedService {
        let object = service("web", ["tcp/80"], granted: addresses.isEmpty ? [] : ["tcp/80"]).object
        let ingress = JSONValue.array(addresses.map { ["ip": .string($0)] })
        return BalancedService(
            object: object.overlaid(with: ["spec": spec, "status": ["loadBalancer": ["ingress": ingress]]])
        )
    }

    @Test func aLocalServiceListsTheNodesOfItsPodsAndKeepsItsPortsWithoutAny() throws {
        let local = web(["externalTrafficPolicy": "Local"])
        let assignment = PortAssignment(nodes: Self.nodes, apiPort: 6443, hosts: ["shop/web": ["b"]])
        #expect(assignment.verdicts(for: [local])["shop/web"] == .served(at: ["10.0.0.2"]))
        let status = BalancerStatus(try #require(verdicts([local])["shop/web"]), of: local, unmetWish: nil)
        #expect(status.addresses.isEmpty && status.warning?.reason == "NoAddress")
        let idle = BalancedService(object: local.object.overlaid(with: ["status": status.document(at: Date())]))
        #expect(
            verdicts([service("a", ["tcp/80"]), idle])["shop/a"] == .waiting("the Service shop/web has the port tcp/80")
        )
    }

    @Test func anAddressOutlastsAMomentWithoutAReadyPod() {
        let both = ["10.0.0.1", "10.0.0.2"]
        let local = web(["externalTrafficPolicy": "Local"], at: both)
        var grace = AddressGrace()
        let steps: [(second: Double, hosts: [String], count: Int)] = [
            (0, ["a"], 2), (14, ["a", "b"], 2), (20, ["a"], 2), (34, ["a"], 2), (35, ["a"], 1),
        ]
        for (second, hosts, count) in steps {
            let assignment = PortAssignment(nodes: Self.nodes, apiPort: 6443, hosts: ["shop/web": hosts])
            let found = grace.verdicts(of: assignment, for: [local], at: Date(timeIntervalSince1970: second))
            #expect(found["shop/web"] == .served(at: Array(both.prefix(count))), "\(second)")
        }
    }

    @Test(
        arguments: [
            ("10.0.0.2", [], ["10.0.0.2"], nil), ("10.0.0.9", [], [], "NoAddress"),
            ("10.0.0.9", ["10.0.0.9"], [], "NoAddress"),
            ("10.0.0.9", ["10.0.0.1"], ["10.0.0.1", "10.0.0.2"], "OtherAddress"),
        ] as [(String, [String], [String], String?)]
    )
    func aLoadBalancerIPIsMetOrGetsAnEvent(wish: String, before: [String], after: [String], reason: String?) throws {
        let service = web(["loadBalancerIP": .string(wish)], at: before)
        let assignment = PortAssignment(nodes: Self.nodes, apiPort: 6443)
        let verdict = try #require(assignment.verdicts(for: [service])["shop/web"])
        let status = BalancerStatus(verdict, of: service, unmetWish: assignment.unmetWish(of: service))
        #expect(status.addresses == after && status.warning?.reason == reason)
        #expect(status.warning?.message.contains(wish) != false)
    }

    @Test func anotherControllersServiceIsLeftAlone() {
        var classed = service("web", ["tcp/80"]).object
        var addressed = classed
        classed["spec"]?["loadBalancerClass"] = "example.com/own"
        addressed["status"] = ["loadBalancer": ["ingress": [["ip": "10.0.0.200"]]]]
        #expect(!BalancedService(object: classed).isOurs && !BalancedService(object: addressed).isOurs)
    }

    @Test func onlySocketsThatOthersCanReachAreListed() {
        let table = """
              sl  local_address rem_address   st
               0: 00000000:0016 00000000:0000 0A
               1: 0100007F:1F90 00000000:0000 0A
               2: 0A004B0A:0050 00000000:0000 0A
               3: 0A004B0A:D431 0B004B0A:01BB 01
            """
        #expect(ListeningPorts.parse(table, of: "tcp") == ["tcp/22", "tcp/80"])
    }
}
