// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

/// What belongs to a cluster's own VPC, against moto.
struct AWSOwnNetworkTests {
    @Test("DHCP options are associated again, and deleted even if their VPC has gone", .tier(.aws)) func dhcp()
        async throws
    {
        #expect(DHCPOptions.domain(in: "eu-west-1") == "eu-west-1.compute.internal")
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a")
            try await bench.succeed("update cluster --yes")
            let account = AWSAccount(client: bench.client, cluster: "demo.example.com")
            let vpc = try #require(try await VPC.all(in: account).first)
            #expect(try await DHCPOptions.all(in: account).map(\.id) == [vpc.dhcpOptionsID])

            try await account.ec2("AssociateDhcpOptions", ["VpcId": .string(vpc.id), "DhcpOptionsId": "default"])
            #expect(try await bench.succeed("update cluster").contains("dhcp-options-association/"))
            try await bench.converge()

            bench.wire.inject(AWSWire.Faults(denied: "DeleteDhcpOptions"))
            #expect(await bench.run("delete cluster --yes").code != 0)
            #expect(try await bench.left() == [vpc.dhcpOptionsID])
            bench.wire.inject(AWSWire.Faults())
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left() == [])
        }
    }

    @Test("a plan names the DHCP options that the cluster's replace") func replacedOptions() {
        func notes(kind: String = DHCPAssociation.kind, over options: String) -> [String] {
            let vpc = VPC(name: "a", cidr: "10.0.0.0/16", tags: Tags([:]), dhcpOptionsID: options)
            return DHCPAssociation.explained(PlanEntry(.create, kind, "a"), among: [vpc]).notes
        }
        #expect(notes(over: "dopt-1") == ["replaces dopt-1, which is not deleted"])
        #expect(notes(over: "default").isEmpty)
        #expect(notes(kind: DHCPOptions.kind, over: "dopt-1").isEmpty)
    }

    @Test("additional networks come and go with their subnets, and an operator's own stays", .tier(.aws)) func blocks()
        async throws
    {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a")
            let plain = try await bench.succeed("get cluster -o yaml")
            let wide = Self.adding("172.21.0.0/16, 172.22.0.0/16", to: plain)
                .replacing("  subnets:\n", with: "  subnets:\n  - {name: far, zone: us-east-1b, cidr: 172.21.1.0/24}\n")
            try await bench.succeed("replace --force -f a.yaml", input: wide)
            try await bench.lintTemplate()
            try await bench.converge()
            let account = AWSAccount(client: bench.client, cluster: "demo.example.com")
            #expect(try await CIDRBlock.all(in: account).map(\.name) == ["172.21.0.0/16", "172.22.0.0/16"])

            let vpc = try #require(try await VPC.all(in: account).first)
            try await account.ec2("AssociateVpcCidrBlock", ["VpcId": .string(vpc.id), "CidrBlock": "172.23.0.0/16"])
            for (network, reason) in [
                ("172.23.0.0/17", "overlaps 172.23.0.0/16"), ("10.1.0.0/16", "AWS adds no part"),
                ("172.31.0.0/20", "AWS adds no part of 172.31.0.0/16"),
            ] {
                try await bench.succeed("replace --force -f a.yaml", input: Self.adding(network, to: plain))
                await bench.run("update cluster").expectRefusal(reason)
            }
            try await bench.succeed("replace --force -f a.yaml", input: plain)
            try await bench.converge()
            #expect(try await CIDRBlock.all(in: account).map(\.name) == ["172.23.0.0/16"])
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left() == [])
        }
    }

    @Test("an additional network that cannot work is refused by its field") func refusals() async throws {
        let bench = AWSBench(endpoint: "http://127.0.0.1:1")
        try await bench.succeed("create cluster --zones us-east-1a")
        let plain = try await bench.succeed("get cluster -o yaml")
        for (networks, reason) in [
            ("far", "[0]: must be an IPv4 network"), ("172.24.0.0/15", "[0]: 172.24.0.0/15 cannot be"),
            ("172.20.1.0/24", "[0]: 172.20.1.0/24 overlaps"), ("100.64.0.0/16", "[0]: 100.64.0.0/16 overlaps"),
            ("172.21.0.0/16, 172.21.0.0/24", "[1]: 172.21.0.0/24 overlaps"),
        ] {
            let refused = await bench.run("replace --force -f a.yaml", input: Self.adding(networks, to: plain)).exited(
                1
            )
            #expect(refused.notes.contains("spec.additionalNetworkCIDRs\(reason)"), "\(refused.text)")
        }
        // The example has to be one that AWS adds to the default network.
        await bench.run("set cluster spec.additionalNetworkCIDRs=far").expectRefusal("such as 172.21.0.0/16")
        let outside = await bench.run("set cluster spec.subnets[0].cidr=172.25.0.0/20").exited(1)
        #expect(outside.notes.contains("or of one of additionalNetworkCIDRs"), "\(outside.text)")
    }

    @Test("an egress-only gateway is deleted although the VPC has no IPv6 block", .tier(.aws)) func gateway()
        async throws
    {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a")
            try await bench.succeed("update cluster --yes")
            let account = AWSAccount(client: bench.client, cluster: "demo.example.com")
            let vpc = try #require(try await VPC.all(in: account).first)
            try await EgressOnlyGateway(name: vpc.name, vpc: vpc.name, tags: vpc.tags).put([], over: nil, in: account)
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left() == [])
        }
    }

    private static func adding(_ networks: String, to cluster: String) -> String {
        cluster.replacing("  networkCIDR:", with: "  additionalNetworkCIDRs: [\(networks)]\n  networkCIDR:")
    }
}
