// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

/// Additional routes, and prefix lists and IPv6 networks as sources, against moto.
struct AWSRouteTests {
    private static let create = "create cluster --zones us-east-1a --topology private"

    @Test("routes and sources are created, changed and removed, and others' routes stay", .tier(.aws)) func life()
        async throws
    {
        try await AWSBench.run { bench in
            try await bench.succeed(Self.create)
            let plain = try await bench.succeed("get cluster -o yaml")
            let (first, second) = (try await Self.gateway(bench), try await Self.gateway(bench))
            func declare(_ routes: String, from sources: String) async throws {
                let text = plain.replacing("type: Private", with: "type: Private\n    additionalRoutes: [\(routes)]")
                    .replacing("  topology:", with: "  sshAccess: [\(sources)]\n  topology:")
                try await bench.succeed("replace --force -f a.yaml", input: text)
            }
            let route = "{cidr: 10.1.0.0/16, target: \(first)}"
            try await declare("\(route), {cidr: 10.3.0.0/16, target: i-1}", from: "pl-1, '2001:db8::/32'")
            try await Self.templates(bench)

            try await declare(route, from: "pl-1, '2001:db8::/32'")
            try await bench.converge()
            #expect(try await Self.state(bench) == ["10.1.0.0/16 \(first)", "2001:db8::/32", "pl-1"])

            let tables = try await RouteTable.all(in: AWSAccount(client: bench.client, cluster: "demo.example.com"))
            let table = try #require(tables.first { $0.name.hasPrefix("private-") })
            let theirs = AdditionalRoute(table: table.name, destination: "10.2.0.0/16", target: first)
            _ = try await bench.client.call(.ec2, "CreateRoute", theirs.parameters(in: .string(table.id)))
            try await declare("{cidr: 10.2.0.0/16, target: \(second)}", from: "")
            await bench.run("update cluster").expectRefusal("somebody else's route to 10.2.0.0/16")

            try await declare("{cidr: 10.1.0.0/16, target: \(second)}", from: "pl-2")
            try await bench.succeed("update cluster --yes")
            #expect(try await Self.state(bench) == ["10.1.0.0/16 \(second)", "10.2.0.0/16 \(first)", "pl-2"])

            try await declare("", from: "")
            try await bench.converge()
            #expect(try await Self.state(bench) == ["10.2.0.0/16 \(first)"])
        }
    }

    @Test("a route that cannot work is refused by the name of its field") func refusals() async throws {
        let bench = AWSBench(endpoint: "http://127.0.0.1:1")
        try await bench.succeed(Self.create)
        let rows: [(type: String, routes: String, reason: String)] = [
            ("Utility", "{cidr: 10.0.0.0/8, target: tgw-1}", "additionalRoutes: is only for a private subnet"),
            ("Private", "{cidr: 0.0.0.0/0, target: tgw-1}", "[0].cidr: 0.0.0.0/0 is the default route"),
            ("Private", "{cidr: 172.20.1.0/24, target: pcx-1}", "[0].cidr: 172.20.1.0/24 is within"),
            ("Private", "{cidr: '2001:db8::/32', target: tgw-1}", "[0].cidr: cannot be reached without IPv6"),
            ("Private", "{cidr: '2001:DB8::/32', target: tgw-1}", "is not a network"),
            ("Private", "{cidr: 10.0.0.0/8, target: vgw-1}", "is not the target of a route"),
            ("Private", "{cidr: 10.0.0.0/8, target: eigw-1}", "[0].target: eigw-1 only carries IPv6"),
            ("Private", "{cidr: 10.0.0.0/8, target: i-1}, {cidr: 10.0.0.0/8, target: i-2}", "already leads to i-1"),
        ]
        for row in rows {
            let line = "type: \(row.type)"
            let refused = try await bench.edit("cluster", line, "\(line)\n    additionalRoutes: [\(row.routes)]")
            #expect(refused.code != 0 && refused.text.contains(row.reason), "\(refused.text)")
        }
    }

    private static func gateway(_ bench: AWSBench) async throws -> String {
        let made = try await bench.client.call(.ec2, "CreateTransitGateway", [:])
        return made["transitGateway", "transitGatewayId"]
    }

    /// The routes to transit gateways, and the prefix lists and IPv6 networks that are let in.
    private static func state(_ bench: AWSBench) async throws -> Set<String> {
        var all: Set<String> = []
        for table in try await bench.client.list("routeTableSet", .ec2, "DescribeRouteTables", [:]) {
            for route in table.list("routeSet") where !route["transitGatewayId"].isEmpty {
                all.insert(route["destinationCidrBlock"] + " " + route["transitGatewayId"])
            }
        }
        for group in try await bench.client.list("securityGroupInfo", .ec2, "DescribeSecurityGroups", [:]) {
            for rule in group.list("ipPermissions") where rule["fromPort"] == "22" {
                for list in rule.list("prefixListIds") { all.insert(list["prefixListId"]) }
                for range in rule.list("ipv6Ranges") { all.insert(range["cidrIpv6"]) }
            }
        }
        return all
    }

    private static func templates(_ bench: AWSBench) async throws {
        let rows: [(target: String, file: String, parts: [String])] = [
            ("terraform", "kubernetes.tf", ["prefix_list_ids", "transit_gateway_id", "data \"aws_instance\""]),
            ("cloudformation", "kubernetes.json", ["SourcePrefixListId", "TransitGatewayId", "\"InstanceId\""]),
        ]
        for row in rows {
            let out = NSTemporaryDirectory() + "templates-\(UUID())"
            defer { try? FileManager.default.removeItem(atPath: out) }
            try await bench.succeed("update cluster --target \(row.target) --out \(out) --yes")
            let text = try String(contentsOfFile: "\(out)/\(row.file)", encoding: .utf8)
            for part in row.parts + ["2001:db8::"] { #expect(text.contains(part)) }
            if row.target == "cloudformation" { try await AWSBench.lint(templateIn: out) }
        }
    }
}
