// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import NodeTesting
import TestSupport
import Testing

@testable import AWSMachine
@testable import CommandTesting

/// Clusters of many shapes and sizes on AWS, against moto; one at a time, since each has a server of its own.
@Suite(.serialized, .tier(.soak))
struct AWSShapeTests {
    struct Shape: Sendable, CustomTestStringConvertible {
        let testDescription: String
        /// Those of `create cluster`. Here and in the field, a word in capitals stands for something in the account.
        var options = "--zones us-east-1a"
        /// A field of the workers' group.
        var field: String?
    }

    private static let unchanged = "No changes need to be applied\n"
    private static let theirVPC = "--zones us-east-1a --network-id VPC --network-cidr 10.0.0.0/16"
    private static let threeZones = "--zones us-east-1a,us-east-1b,us-east-1c --control-plane-count 3"

    static let shapes = [
        Shape(testDescription: "shared VPC", options: theirVPC),
        Shape(
            testDescription: "shared subnets",
            options: "\(theirVPC) --topology private --subnets INNER --utility-subnets OUTER"
        ),
        Shape(
            testDescription: "shared NAT gateway",
            options: "\(theirVPC) --topology private --utility-subnets OUTER --set spec.subnets[0].egress=NAT"
        ),
        Shape(testDescription: "spot", field: #"maxPrice: "0.1""#),
        Shape(
            testDescription: "mixed instances",
            field: "mixedInstancesPolicy: {instances: [m5.large, c5.large], onDemandAboveBase: 50}"
        ),
        Shape(
            testDescription: "extra volumes",
            field: "volumes: [{device: /dev/xvdd, size: 20}, {device: /dev/xvde, size: 125, type: st1}]"
        ),
        Shape(testDescription: "existing IAM", field: #"iam: {profile: "PROFILE"}"#),
        Shape(
            testDescription: "public DNS",
            options: "--zones us-east-1a --dns-zone example.com --api-loadbalancer-type public"
        ),
        Shape(
            testDescription: "private DNS",
            options:
                "--zones us-east-1a --topology private --api-loadbalancer-type internal --dns private --dns-zone example.com"
        ),
        Shape(testDescription: "highly available and public", options: threeZones),
        Shape(
            testDescription: "private with a bastion",
            options: "--zones us-east-1a,us-east-1b --topology private --bastion"
        ),
        Shape(
            testDescription: "IPv6",
            options: "--zones us-east-1a --topology private --bastion"
                + " --set spec.subnets[0].ipv6CIDR=/64#1 --set spec.subnets[1].ipv6CIDR=/64#2"
        ),
    ]

    @Test("a cluster is created, changed and deleted, and leaves the account as it was", arguments: shapes)
    func life(of shape: Shape) async throws {
        try await AWSBench.run { bench in
            let others = try await Self.furnish(bench)
            func filled(_ text: String) -> String { others.reduce(text) { $0.replacing($1.key, with: $1.value) } }
            let before = try await bench.networks()
            try await bench.succeed("create cluster \(filled(shape.options))")
            if let field = shape.field {
                let edit = try await bench.edit("ig nodes", "role: Node", "role: Node\n  \(filled(field))")
                try #require(edit.code == 0, "\(edit.text)")
            }
            try await Self.converge(bench)
            try await bench.succeed("set cluster spec.cloudLabels.team=a")
            try await bench.succeed("set ig nodes spec.maxSize=5")
            try await Self.converge(bench)
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.networks() == before)
        }
    }

    @Test("a plan without changes takes the same calls for 200 instance groups, pages aside") func groups() async throws
    {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a")
            let few = try await Self.converge(bench)
            let empty = try await bench.succeed("get ig nodes -o yaml").replacing("minSize: 2", with: "minSize: 0")
            let more = (3...200).map { empty.replacing(": nodes\n", with: ": nodes-\($0)\n") }
            try await bench.succeed("create -f groups.yaml", input: more.joined(separator: "---\n"))
            let many = try await Self.converge(bench)
            // A page has 50 groups.
            let pages = [String](repeating: "DescribeAutoScalingGroups", count: 3)
            #expect(many.sorted() == (few + pages).sorted())
        }
    }

    /// Returns the calls of the plan that follows.
    @discardableResult
    private static func converge(_ bench: AWSBench) async throws -> [String] {
        try await bench.succeed("update cluster --yes")
        _ = bench.wire.takeCalls()
        #expect(try await bench.succeed("update cluster") == unchanged)
        return bench.wire.takeCalls()
    }

    /// Creates what shapes may use, and returns it by the words that stand for it.
    private static func furnish(_ bench: AWSBench) async throws -> [String: String] {
        let (vpc, subnets, nat) = try await bench.createNetwork()
        _ = try await bench.createHostedZone("example.com")
        _ = try await bench.createHostedZone("example.com", privateTo: vpc)
        let profile = try await bench.client.call(.iam, "CreateInstanceProfile", ["InstanceProfileName": "theirs"])
        return [
            "VPC": vpc, "INNER": subnets[0], "OUTER": subnets[1], "NAT": nat,
            "PROFILE": profile["InstanceProfile", "Arn"],
        ]
    }
}
