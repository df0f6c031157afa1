// SPDX-License-Identifier: Apache-2.0
import Clouds
import Core
import Platform
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// What common clusters leave to be found in the account, against moto.
@Suite(.tier(.aws))
struct AWSCommonClusterTests {
    private static func create(_ fields: [String: JSONValue], on bench: AWSBench) async throws {
        let shown = try await bench.succeed("create cluster --zones us-east-1a --dry-run -o yaml")
        var documents = try YamlDocument.all(in: shown, file: "f").map(\.value)
        documents[0]["spec"]?["networkCIDR"] = .none
        documents[0]["spec"]?["addonOverrides"] = DefaultAddons.overrides(for: "--zones us-east-1a")
        documents[0] = CloudSurface.setting(fields, in: documents[0])
        try await bench.succeed("create -f f", input: try YamlText.documents(documents))
    }

    @Test func aControlPlaneOnXenGetsItsImageFromAParameter() async throws {
        try await AWSBench.run { bench in
            try await bench.succeed(
                "create cluster --zones us-east-1a --control-plane-size t2.medium --image ssm:/shop/image"
            )
            await bench.run("update cluster").expectRefusal("has no parameter /shop/image")
            let parameter: JSONValue = ["Name": "/shop/image", "Type": "String", "Value": "ami-00000000000000003"]
            try await bench.client.json(.parameters, "PutParameter", parameter)
            try await bench.converge()
            let machines = try await AWSCloud { _ in bench.client }.machines(of: "demo.example.com")
            #expect(machines.contains { $0.machineType == "t2.medium" })
        }
    }

    @Test func nothingIsLaunchedFromAnImageThatCannotWork() async throws {
        try await AWSBench.run { bench in
            let result = await bench.run("create cluster --zones us-east-1a --node-image amazon/al2023-ami --yes")
            #expect(result.code == 1 && result.notes.contains("kopslite.io/accept-image"), "\(result.text)")
            let left = try await bench.left()
            #expect(left.isEmpty)
        }
    }

    @Test func anExistingVPCGivesItsRanges() async throws {
        try await AWSBench.run { bench in
            let network: JSONValue = ["CidrBlock": "10.44.0.0/16", "AmazonProvidedIpv6CidrBlock": true]
            let vpc = try await bench.client.call(.ec2, "CreateVpc", network)["vpc", "vpcId"]
            let gateway = try await bench.client.call(.ec2, "CreateInternetGateway", [:])[
                "internetGateway",
                "internetGatewayId"
            ]
            try await bench.client.call(
                .ec2,
                "AttachInternetGateway",
                ["VpcId": .string(vpc), "InternetGatewayId": .string(gateway)]
            )
            let subnet: JSONValue = [
                "name": "us-east-1a", "zone": "us-east-1a", "type": "Public", "cidr": "10.44.8.0/22",
                "ipv6CIDR": "/64#7",
            ]
            try await Self.create(["networkID": .string(vpc), "subnets": [subnet]], on: bench)
            try await bench.converge()
            #expect(try await bench.succeed("get cluster -o yaml").contains("networkCIDR: 10.44.0.0/16"))

            let listed = try await bench.client.list(
                "subnetSet",
                .ec2,
                "DescribeSubnets",
                .ec2Filters(["vpc-id": [vpc]])
            )
            let made = try #require(listed.first)
            #expect(IPv6Block.association(of: made)?["ipv6CidrBlock"].hasSuffix("7::/64") == true)
            let found = try await AWSCloud { _ in bench.client }.network(nil, subnets: [made["subnetId"]], for: "a.b")
            #expect(found.id == vpc && found.subnets.map(\.zone) == ["us-east-1a"])
            try await bench.succeed("delete cluster --yes")
        }
    }

    @Test func aNewClusterDoesWithoutATakenNameAndDeclaresItsRetention() async throws {
        try await AWSBench.run { bench in
            let zone = Route53Zone(
                id: try await bench.createHostedZone("example.com"),
                name: "example.com",
                client: bench.client
            )
            try await zone.replace(
                [],
                with: [RecordSet(name: "api.demo.example.com", type: "A", values: ["192.0.2.1"])]
            )
            let variables: JSONValue = [["name": "ETCD_MANAGER_DAILY_BACKUPS_RETENTION", "value": "30d"]]
            try await Self.create(["topology.dns.type": "Public", "etcdClusters.[].manager.env": variables], on: bench)
            let result = await bench.run("update cluster --yes")
            #expect(result.code == 0 && result.notes.contains("api.demo.example.com is taken"), "\(result.text)")
            let spec = try await bench.succeed("get cluster -o yaml")
            #expect(!spec.contains("dnsZone") && spec.contains("backupRetentionDays: 30"))
        }
    }
}
