// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import HTTP
import Synchronization
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

/// What the cloud controller and the AWS Load Balancer Controller leave in a cluster's network.
@Suite(.tier(.aws))
struct AWSControllerTests {
    private static let workers = "nodes.demo.example.com"
    private static let subnet = "us-east-1a.demo.example.com"

    /// Lets AWS remove a network interface just before one of the listings.
    private final class Release: HTTPClient {
        let interface: String
        let client: AWSClient
        private let listings = Mutex(0)

        init(of interface: String, by client: AWSClient) {
            self.interface = interface
            self.client = client
        }

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            if AWSWire.action(of: request) == "DescribeNetworkInterfaces" {
                let number = listings.withLock { (count: inout Int) -> Int in
                    count += 1
                    return count
                }
                if number == 4 {
                    try await client.call(.ec2, "DeleteNetworkInterface", ["NetworkInterfaceId": .string(interface)])
                }
            }
            return try await CurlClient().send(request)
        }
    }

    private static func firewall(_ name: String, in bench: AWSBench) async throws -> String {
        let vpc = try await bench.id("Vpc", "demo.example.com")
        let group: JSONValue = ["GroupName": .string(name), "GroupDescription": "theirs", "VpcId": .string(vpc)]
        return try await bench.client.call(.ec2, "CreateSecurityGroup", group)["groupId"]
    }

    private static func balancer(
        _ name: String,
        behind firewall: String,
        tags: [String: String],
        isClassic: Bool = true,
        in bench: AWSBench
    ) async throws {
        let place = try await bench.id("Subnet", subnet)
        var balancer: JSONValue = [
            "Subnets": [.string(place)], "SecurityGroups": [.string(firewall)], "Tags": Tags(tags).list(),
        ]
        balancer[isClassic ? "LoadBalancerName" : "Name"] = JSONValue.string(name)
        if isClassic {
            let listener: JSONValue = ["Protocol": "tcp", "LoadBalancerPort": 80, "InstancePort": 30080]
            balancer["Listeners"] = JSONValue.array([listener])
        }
        try await bench.client.call(isClassic ? .classicBalancing : .balancing, "CreateLoadBalancer", balancer)
    }

    private static func admit(_ rule: JSONValue, in bench: AWSBench) async throws {
        let group = try await bench.id("SecurityGroup", workers)
        let parameters: JSONValue = ["GroupId": .string(group), "IpPermissions": [rule]]
        try await bench.client.call(.ec2, "AuthorizeSecurityGroupIngress", parameters)
    }

    /// The groups that the workers admit, and the descriptions of the networks that they admit.
    private static func admitted(in bench: AWSBench) async throws -> Set<String> {
        let found = try await bench.find("SecurityGroup", workers)
        var all: Set<String> = []
        for rule in found.flatMap({ $0.list("ipPermissions") }) {
            all.formUnion(rule.list("groups").map { $0["groupId"] })
            all.formUnion(rule.list("ipRanges").map { $0["description"] })
        }
        return all
    }

    @Test func rulesForTheClustersBalancersStayAndNoOthers() async throws {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a --yes")
            var groups: [String: String] = [:]
            for name in ["classic", "application", "configured", "backend", "neighbor", "unused"] {
                groups[name] = try await Self.firewall(name, in: bench)
            }
            let ids = groups
            func id(_ name: String) -> String { ids[name] ?? name }
            func everything(from name: String) -> JSONValue {
                ["IpProtocol": "-1", "Groups": [["GroupId": .string(id(name))]]]
            }
            try await bench.succeed("set cluster spec.cloudConfig.elbSecurityGroup=\(id("configured"))")
            try await bench.converge()

            try await Self.balancer("a1", behind: id("classic"), tags: AWSBench.owned, in: bench)
            let marked = ["elbv2.k8s.aws/cluster": "demo.example.com"]
            try await Self.balancer("k8s-shop", behind: id("application"), tags: marked, isClassic: false, in: bench)
            for name in ["classic", "application", "configured"] {
                try await Self.admit(everything(from: name), in: bench)
            }
            let binding: JSONValue = [
                "GroupId": .string(id("backend")), "Description": "elbv2.k8s.aws/targetGroupBinding=shared",
            ]
            try await Self.admit(["IpProtocol": "tcp", "FromPort": 80, "ToPort": 90, "Groups": [binding]], in: bench)
            let described: [(String, Int, Int, String)] = [
                ("tcp", 30080, 30080, "client=a2"), ("tcp", 30081, 30081, "health=a2"), ("icmp", 3, 4, "mtu"),
            ]
            for (transport, from, to, purpose) in described {
                let range: JSONValue = [
                    "CidrIp": "0.0.0.0/0", "Description": .string("kubernetes.io/rule/nlb/\(purpose)"),
                ]
                let rule: JSONValue = [
                    "IpProtocol": .string(transport), "FromPort": .int(from), "ToPort": .int(to), "IpRanges": [range],
                ]
                try await Self.admit(rule, in: bench)
            }
            let written = try await Self.admitted(in: bench)
            #expect(try await bench.succeed("update cluster") == AWSBench.unchanged)

            let foreign = ["kubernetes.io/cluster/other.example.com": "owned"]
            try await Self.balancer("a3", behind: id("neighbor"), tags: foreign, in: bench)
            for name in ["neighbor", "unused"] { try await Self.admit(everything(from: name), in: bench) }
            try await bench.converge()
            #expect(try await Self.admitted(in: bench) == written)

            try await bench.client.call(.classicBalancing, "DeleteLoadBalancer", ["LoadBalancerName": "a1"])
            try await bench.converge()
            let rest = written.subtracting([id("classic")])
            #expect(try await Self.admitted(in: bench) == rest)
        }
    }

    @Test func aDeletionWaitsForTheInterfacesOfDeletedBalancersOnly() async throws {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a --yes")
            let place = try await bench.id("Subnet", Self.subnet)
            let parameters: JSONValue = ["SubnetId": .string(place), "Description": "ELB a1"]
            let made = try await bench.client.call(.ec2, "CreateNetworkInterface", parameters)
            let interface = made["networkInterface", "networkInterfaceId"]
            let firewall = try await bench.id("SecurityGroup", Self.workers)
            try await Self.balancer("a1", behind: firewall, tags: ["team": "theirs"], in: bench)
            let theirs = await bench.run("delete cluster")
            #expect(theirs.code == 1 && theirs.notes.contains("\(interface) (ELB a1)"), "\(theirs.text)")

            try await bench.client.call(.classicBalancing, "DeleteLoadBalancer", ["LoadBalancerName": "a1"])
            try await bench.succeed("delete cluster")
            _ = bench.wire.takeCalls()
            let stuck = await bench.run("delete cluster --yes")
            #expect(stuck.code == 1 && stuck.notes.contains("in its network: \(interface)"), "\(stuck.text)")
            #expect(bench.wire.takeCalls().filter(AWSWire.isWrite) == [])

            bench.wire.reroute(through: Release(of: interface, by: bench.client))
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left() == [])
        }
    }
}
