// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

/// Subnets with IPv6 on AWS, against moto.
struct AWSDualStackTests {
    private static let create = "create cluster --zones us-east-1a --topology private"

    @Test("an existing cluster gains IPv6 with every target, and cannot change it", .tier(.aws)) func gaining()
        async throws
    {
        try await AWSBench.run { bench in
            try await bench.succeed(Self.create)
            let plain = try await bench.succeed("get cluster -o yaml")
            try await bench.succeed("set cluster spec.subnets[0].ipv6CIDR=/64#1a")
            try await bench.succeed("set cluster spec.subnets[1].ipv6CIDR=/64#0")
            let dual = try await bench.succeed("get cluster -o yaml")
            try await bench.lintTemplate()
            try await Self.terraform(bench)

            try await Self.converge(bench, to: plain)
            #expect(!bench.wire.takeCalls().contains("DescribeEgressOnlyInternetGateways"))
            try await Self.converge(bench, to: dual)
            #expect(try await Self.exits(bench) == ["eigw", "igw"])
            let account = AWSAccount(client: bench.client, cluster: "demo.example.com")
            let templates = try await LaunchTemplate.all(in: account)
            #expect(templates.map(\.hasIPv6Address) == [true, true])

            try await bench.succeed("set cluster spec.subnets[0].ipv6CIDR=/64#1b")
            await bench.run("update cluster").expectRefusal("ipv6CIDR in spec.subnets cannot be changed")
            try await Self.converge(bench, to: plain)
            #expect(try await LaunchTemplate.all(in: account).map(\.hasIPv6Address) == [false, false])
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left() == [])
        }
    }

    @Test("IPv6 that the spec lacks may be an operator's, so it stays as long as the VPC", .tier(.aws)) func losing()
        async throws
    {
        try await AWSBench.run { bench in
            try await bench.succeed(Self.create)
            let plain = try await bench.succeed("get cluster -o yaml")
            let spare = "  - {name: spare, zone: us-east-1a, type: Private, ipv6CIDR: \"/64#1\"}\n  topology:"
            try await Self.converge(bench, to: plain.replacing("  topology:", with: spare))
            #expect(try await Self.exits(bench) == ["eigw"])

            try await Self.converge(bench, to: plain)
            #expect(try await Self.exits(bench) == ["eigw"])
            let blocks = try await IPv6Block.all(in: AWSAccount(client: bench.client, cluster: "demo.example.com"))
            #expect(blocks.count == 1)
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left() == [])
        }
    }

    @Test("IPv6 that cannot work is refused by the name of its field") func refusals() async {
        let bench = AWSBench(endpoint: "http://127.0.0.1:1")
        let first = "\(Self.create) --set spec.subnets[0].ipv6CIDR=/64#1"
        let rows: [(option: String, reason: String)] = [
            ("--set spec.subnets[1].ipv6CIDR=/64#01", "spec.subnets[1].ipv6CIDR: /64#1 is used twice"),
            ("--zones us-east-1a,us-east-1b", "spec.subnets: us-east-1b has no ipv6CIDR"),
            ("--set spec.nonMasqueradeCIDR=::/0", "spec.nonMasqueradeCIDR"),
        ]
        for row in rows {
            let refused = await bench.run("\(first) \(row.option)")
            #expect(refused.code != 0 && refused.text.contains(row.reason), "\(refused.text)")
        }
    }

    private static func converge(_ bench: AWSBench, to cluster: String) async throws {
        try await bench.succeed("replace --force -f a.yaml", input: cluster)
        try await bench.succeed("update cluster --yes")
        _ = bench.wire.takeCalls()
        #expect(try await bench.succeed("update cluster") == "No changes need to be applied\n")
    }

    /// The kinds of gateway that the routes for `::/0` lead to.
    private static func exits(_ bench: AWSBench) async throws -> [String] {
        let tables = try await bench.client.list("routeTableSet", .ec2, "DescribeRouteTables", [:])
        let routes = tables.flatMap { $0.list("routeSet") }.filter { $0["destinationIpv6CidrBlock"] == "::/0" }
        let ids: [String] = routes.map { $0["gatewayId"] + $0["egressOnlyInternetGatewayId"] }
        return ids.map { id in String(id.prefix { $0 != "-" }) }.sorted()
    }

    private static func terraform(_ bench: AWSBench) async throws {
        let out = NSTemporaryDirectory() + "templates-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: out) }
        try await bench.succeed("update cluster --target terraform --out \(out) --yes")
        let text = try String(contentsOfFile: "\(out)/kubernetes.tf", encoding: .utf8)
        for part in [
            "assign_generated_ipv6_cidr_block", "cidrsubnet(aws_vpc.demo-example-com.ipv6_cidr_block, 8, 26)",
            "aws_egress_only_internet_gateway.demo-example-com.id", "ipv6_address_count", "-egress-ipv6",
        ] {
            #expect(text.contains(part))
        }
    }
}
