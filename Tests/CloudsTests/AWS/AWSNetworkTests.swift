// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

/// Private, highly available and shared networks on AWS, against moto.
struct AWSNetworkTests {
    private static let unchanged = "No changes need to be applied\n"
    private static let zones = "--zones us-east-1a,us-east-1b,us-east-1c"

    @Test("load balancers have the names that kops gives them") func names() {
        #expect(BalancedService.api.targetGroup(of: "privatecalico.example.com") == "tcp-privatecalico-example-lveo5b")
        #expect(
            BalancedService.bastion.targetGroup(of: "privatecalico.example.com") == "bastion-privatecalico-exa-hocohm"
        )
        #expect(BalancedService.bastion.targetGroup(of: "private.kopslite.local") == "bastion-private-kopslite-abbhpi")
    }

    @Test("a private cluster with a bastion takes no more calls than its budget", .tier(.aws)) func budget()
        async throws
    {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a --topology private --bastion")
            try await bench.counted("update cluster --yes", atMost: 164)
            #expect(try await bench.counted("update cluster", atMost: 49) == Self.unchanged)
            #expect(try await bench.server().hasSuffix(".elb.amazonaws.com:443"))
            try await neighbours(of: bench)
            try await bench.succeed("set ig bastions spec.role=Node")
            await bench.run("update cluster").expectRefusal("spec.role cannot be changed from Bastion")
            try await bench.succeed("set ig bastions spec.role=Bastion")
            try await ownResources(of: bench)
            try await tenants(of: bench)
            let address = try #require(await bench.left().first { $0.hasPrefix("eipalloc-") })
            try await bench.succeed("set cluster spec.subnets[0].egress=\(address)")
            await bench.run("update cluster --yes").expectRefusal("but that is the cluster's own")

            try await bench.counted("delete cluster --yes", atMost: 123)
            #expect(try await bench.left() == [])
        }
    }

    @Test("a private hosted zone turns on the VPC's DNS host names, also later", .tier(.aws)) func hostNames()
        async throws
    {
        try await AWSBench.run { bench in
            let (theirs, _, _) = try await bench.createNetwork()
            _ = try await bench.createHostedZone("example.com", privateTo: theirs)
            try await bench.succeed("create cluster --zones us-east-1a --dns private --dns-zone example.com")
            try await bench.succeed("update cluster --yes")
            let account = AWSAccount(client: bench.client, cluster: "demo.example.com")
            let vpc = try #require(try await VPC.all(in: account).first)
            #expect(try await vpc.readingHostNames(in: account).hasHostNames == true)
            let change: JSONValue = ["VpcId": .string(vpc.id), "EnableDnsHostnames": ["Value": false]]
            try await account.ec2("ModifyVpcAttribute", change)
            #expect(try await bench.succeed("update cluster").contains("dns-host-names"))
            try await bench.converge()
        }
    }

    @Test("a private cluster in three zones is created, changed and deleted with exact plans", .tier(.aws)) func life()
        async throws
    {
        try await AWSBench.run { bench in
            let zone = try await bench.createHostedZone("example.com")
            try await bench.succeed(
                "create cluster \(Self.zones) --control-plane-count 3 --topology private --bastion --dns-zone example.com"
            )
            try await bench.succeed("set cluster spec.cloudLabels.team=a")
            try await bench.lintTemplate()
            var plans =
                try await bench.succeed("update cluster --yes").split(separator: "\n").filter {
                    $0.hasPrefix("create ")
                }.sorted().joined(separator: "\n")
                + "\n"
            #expect(try await bench.succeed("update cluster") == Self.unchanged)
            #expect(try await bench.left().filter { $0.hasSuffix(".example.com.") }.count == 2)
            #expect(try await bench.succeed("get instances").matches(of: /running/).count == 5, "no bastion")
            #expect(try await bench.server() == "https://api.demo.example.com:443")

            for (object, old, new) in Self.changes {
                let edit = try await bench.edit(object, old, new)
                try #require(edit.code == 0, "\(edit.text)")
                plans += "\n# \(new)\n" + (try await bench.succeed("update cluster")).aboutTheNetwork
                try await bench.succeed("update cluster --yes")
                #expect(try await bench.succeed("update cluster") == Self.unchanged, "\(new)")
            }
            try expectGolden(plans.replacing(zone, with: "ZONE"), "aws-network-plans.txt")

            try await bench.succeed("unset cluster spec.topology.bastion")
            try await bench.succeed("delete instancegroup bastions --yes")
            #expect(try await !bench.left().contains { $0.contains("bastion") })
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left() == [])
        }
    }

    /// Nothing is deleted while somebody else has an interface in one of the cluster's subnets.
    private func tenants(of bench: AWSBench) async throws {
        let subnet = try #require(await bench.client.tagged("demo.example.com", "subnetSet", "DescribeSubnets").first)
        let parameters: JSONValue = ["SubnetId": .string(subnet["subnetId"]), "Description": "their database"]
        let made = try await bench.client.call(.ec2, "CreateNetworkInterface", parameters)
        let id = made["networkInterface", "networkInterfaceId"]
        _ = bench.wire.takeCalls()
        for command in ["delete cluster", "delete cluster --yes"] {
            let refused = await bench.run(command).exited(1)
            #expect(refused.notes.contains("in its network: \(id) (their database)"), "\(refused.text)")
            #expect(refused.notes.matches(of: /eni-/).count == 1, "\(refused.text)")
        }
        #expect(bench.wire.takeCalls().filter(AWSWire.isWrite) == [])
        try await bench.client.call(.ec2, "DeleteNetworkInterface", ["NetworkInterfaceId": .string(id)])
    }

    /// A group cannot have what the cluster owns as if it were the operator's.
    private func ownResources(of bench: AWSBench) async throws {
        let original = try await bench.succeed("get ig nodes -o yaml")
        let target = try #require(await bench.targetGroups().first)
        let profiles = ["nodes", "masters"].map { "arn:aws:iam::123456789012:instance-profile/\($0).demo.example.com" }
        for field in profiles.map({ "iam: {profile: \"\($0)\"}" }) + [
            "externalLoadBalancers: [{targetGroupArn: \"\(target)\"}]"
        ] {
            try await bench.succeed(
                "replace --force -f a.yaml",
                input: original.replacing("role: Node", with: "role: Node\n  \(field)")
            )
            await bench.run("update cluster").expectRefusal("but that is the cluster's own")
        }
        try await bench.succeed("replace --force -f a.yaml", input: original)
    }

    /// Another cluster plans no change to this one, and cannot have the names of its load balancers.
    private func neighbours(of bench: AWSBench) async throws {
        try await bench.succeed(
            "create cluster --name demo-example.com --zones us-east-1a --set spec.nodeTerminationHandler.enabled=false"
        )
        let plan = try await bench.succeed("update cluster --name demo-example.com")
        #expect(!plan.contains("Will delete") && modifiedResources(in: plan) == ["declaration"], "\(plan)")
        try #require(await bench.edit("cluster --name demo-example.com", "dns: {}", "loadBalancer: {}").code == 0)
        await bench.run("update cluster --name demo-example.com").expectRefusal("belongs to somebody else")

        let vpc = try #require(await bench.left().first { $0.hasPrefix("vpc-") })
        try await bench.succeed(
            "create cluster --name guest.example.com --zones us-east-1a --network-id \(vpc) --network-cidr 172.20.0.0/16"
        )
        await bench.run("update cluster --name guest.example.com").expectRefusal("would lose its gateways")

        let abroad = AWSBench(endpoint: bench.endpoint, store: .init(url: "s3://state/abroad"))
        try await abroad.succeed("create cluster --zones us-east-2a")
        await abroad.run("update cluster").expectRefusal("would need iam-role/")
    }

    private static let changes = [
        (
            "cluster", "- 0.0.0.0/0",
            "- 192.0.2.0/24\n  - ::/0\n  sshAccess: [192.0.2.7/32]\n  nodePortAccess: [10.0.0.0/8]"
        ),
        ("cluster", "masterPublicName: api.demo", "masterPublicName: other.demo"),
        ("cluster", "loadBalancer:\n      type: Public", "loadBalancer:\n      type: Internal"),
        (
            "cluster", "  topology:",
            "  - {name: more, zone: us-east-1d, type: Private}\n  - {name: out, zone: us-east-1d, type: Utility}\n  topology:"
        ),
        ("ig bastions", "  - us-east-1c", "  - more"),
        ("cluster", "name: more", "name: more\n    egress: External"),
        ("cluster", "team: a", "owner: b"),
    ]

    @Test("what others own is checked before anything is created, and never changed", .tier(.aws)) func shared()
        async throws
    {
        try await AWSBench.run { bench in
            let (vpc, subnets, nat) = try await bench.createNetwork()
            let zone = try await bench.createHostedZone("example.com")
            let before = try await bench.networks()
            try await bench.succeed(
                "create cluster --zones us-east-1a --topology private --network-id \(vpc) --network-cidr 10.0.0.0/16"
                    + " --subnets \(subnets[0]) --utility-subnets \(subnets[1]) --dns-zone \(zone)"
            )
            let original = try await bench.succeed("get cluster -o yaml")
            func own(_ subnet: String) -> String { "  - {name: own, zone: us-east-1a, \(subnet)}\n  topology:" }
            for (old, new, field) in [
                (vpc, "vpc-0", "networkID"), ("10.0.0.0/16", "10.0.0.0/17", "networkCIDR"),
                (subnets[0], "subnet-0", "subnets[0].id"),
                (subnets[1], "\(subnets[1])\n    cidr: 10.0.9.0/24", "subnets[1].cidr"),
                ("zone: us-east-1a", "zone: us-east-1b", "subnets[0].zone"), (zone, "example.org", "dnsZone"),
                ("Name: api.demo.example.com", "Name: api.example.org", "masterPublicName"),
                ("  topology:", own("cidr: 10.0.0.0/23"), "subnets[2].cidr"),
                ("  topology:", own("type: Private, egress: nat-0"), "subnets[2].egress"),
            ] {
                try await bench.succeed("replace --force -f a.yaml", input: original.replacing(old, with: new))
                let refused = await bench.run("update cluster --yes").exited(1)
                #expect(refused.notes.contains("spec.\(field): "), "\(refused.text)")
            }
            try await bench.succeed("replace --force -f a.yaml", input: original)
            try await namesakes(in: vpc, subnet: subnets[0], of: bench)
            #expect(try await bench.networks() == before)

            let wider = own("type: Private, egress: \(nat)}\n  - {name: open, zone: us-east-1b")
            try await bench.succeed("replace --force -f a.yaml", input: original.replacing("  topology:", with: wider))
            try await bench.lintTemplate()
            try await bench.converge()
            await bench.run("update cluster --target terraform").expectRefusal("managed by the target direct")
            try await rivals(of: bench, zone: zone)
            try await tenants(of: bench)
            // Outside of the cluster's subnets, it is in nobody's way.
            try await bench.client.call(.ec2, "CreateNetworkInterface", ["SubnetId": .string(subnets[0])])
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.networks() == before)
        }
    }

    /// The plan finds what has the name of a resource, but not the cluster's tag.
    private func namesakes(in vpc: String, subnet: String, of bench: AWSBench) async throws {
        let (client, name) = (bench.client, JSONValue.string("nodes.demo.example.com"))
        func expectRefusal(of kind: String) async {
            let refused = await bench.run("update cluster").exited(1)
            #expect(refused.notes.contains("would need \(kind)/nodes.demo.example.com"), "\(refused.text)")
        }
        let firewall: JSONValue = ["VpcId": .string(vpc), "GroupName": name, "GroupDescription": "theirs"]
        let id = try await client.call(.ec2, "CreateSecurityGroup", firewall)["groupId"]
        await expectRefusal(of: "security-group")
        try await client.call(.ec2, "DeleteSecurityGroup", ["GroupId": .string(id)])

        let data: JSONValue = ["ImageId": "ami-00000000000000001", "InstanceType": "t3.micro"]
        try await client.call(.ec2, "CreateLaunchTemplate", ["LaunchTemplateName": name, "LaunchTemplateData": data])
        await expectRefusal(of: "launch-template")
        let group: JSONValue = [
            "AutoScalingGroupName": name, "MinSize": 0, "MaxSize": 0, "VPCZoneIdentifier": .string(subnet),
            "LaunchTemplate": ["LaunchTemplateName": name],
        ]
        try await client.call(.autoscaling, "CreateAutoScalingGroup", group)
        try await client.call(.ec2, "DeleteLaunchTemplate", ["LaunchTemplateName": name])
        await expectRefusal(of: "autoscaling-group")
        try await client.call(.autoscaling, "DeleteAutoScalingGroup", ["AutoScalingGroupName": name])
    }

    /// Neither a cluster of the same name in another store, nor one with the same DNS name, gets at the resources.
    private func rivals(of bench: AWSBench, zone: String) async throws {
        let other = AWSBench(endpoint: bench.endpoint, store: .init(url: "s3://state/other"))
        try await other.succeed("create cluster --zones us-east-1a")
        for command in ["update cluster --yes", "delete cluster --external --yes"] {
            await other.run(command).expectRefusal("belong to the cluster of that name in s3://state/team")
        }
        let empty = AWSBench(endpoint: bench.endpoint, store: .init(url: "s3://state/empty"))
        let refused = await empty.run("delete cluster --external --region us-east-1 --yes").exited(1)
        #expect(refused.notes.contains("belong to the cluster of that name in s3://state/team"), "\(refused.text)")
        let name = "--name rival.example.com"
        try await other.succeed(
            "create cluster \(name) --zones us-east-1a --dns-zone \(zone) --api-loadbalancer-type public --set spec.masterPublicName=api.demo.example.com"
        )
        await other.run("update cluster \(name) --yes").expectRefusal("already leads to something else")
    }

    @Test("a network that cannot work is refused by the name of its field", .tier(.integration)) func refusals()
        async throws
    {
        let bench = AWSBench(endpoint: "http://127.0.0.1:1")
        var text = ""
        for options in [
            "--bastion", "--topology hidden", "--subnets subnet-1 --network-cidr 10.0.0.0/16",
            "--subnets subnet-1,subnet-2",
            "--control-plane-zones us-east-1a,us-east-1a,us-east-1a",
            "--dns none --dns-zone example.com",
            "--topology private --network-cidr 10.0.0.0/24", "--network-cidr 10.0.0.0/24 --node-count 28",
        ] {
            text +=
                "$ create cluster \(options)\n" + (await bench.run("create cluster --zones us-east-1a \(options)").text)
        }
        try await bench.succeed("create cluster --zones us-east-1a,us-east-1b --topology private --bastion")
        for (object, old, new) in [
            ("cluster", "type: Utility", "type: Private"),
            ("cluster", "type: Private", "type: Private\n    egress: vgw-1"),
            ("cluster", "172.20.64.0/19", "172.20.32.0/20"),
            ("ig control-plane-us-east-1a", "  - us-east-1a", "  - us-east-1a\n  - us-east-1b"),
            ("ig control-plane-us-east-1a", "maxSize: 1", "maxSize: 1\n  maxInstanceLifetime: 48h"),
            ("ig control-plane-us-east-1a", "maxSize: 1", "maxSize: 1\n  mixedInstancesPolicy: {onDemandAboveBase: 0}"),
            ("ig bastions", "role: Bastion", "role: Bastion\n  taints: [a=b:NoSchedule]"),
        ] {
            text += "# \(new)\n" + (try await bench.edit(object, old, new).text)
        }
        try expectGolden(text, "aws-network-refusals.txt")
    }
}

extension String {
    /// A plan without the generation and the launch templates, which change every time.
    fileprivate var aboutTheNetwork: String {
        var isShown = true
        return split(separator: "\n").filter { line in
            if line.prefix(while: \.isWhitespace).count <= 2 {
                isShown = !line.contains(/generation|launch-template|declaration/)
            }
            return isShown
        }.map { "\($0)\n" }.joined()
    }
}

extension AWSBench {
    var client: AWSClient {
        AWSClient(region: "us-east-1", context: StoreContext(http: CurlClient(), environment: environment))
    }

    /// Runs a command that may make a limited number of calls, and prints their number.
    @discardableResult
    func counted(_ line: String, atMost limit: Int) async throws -> String {
        _ = wire.takeCalls()
        let output = try await succeed(line)
        let calls = wire.takeCalls()
        print("AWS: \(line): \(calls.count) calls of \(limit), \(calls.count(where: AWSWire.isWrite)) of them writes")
        #expect(calls.count <= limit, "\(calls)")
        return output
    }

    fileprivate func targetGroups() async throws -> [String] {
        try await client.list("TargetGroups", .balancing, "DescribeTargetGroups", [:]).map { $0["TargetGroupArn"] }
    }

    /// The server in an exported kubeconfig.
    fileprivate func server() async throws -> String {
        let file = NSTemporaryDirectory() + "kubeconfig-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: file) }
        try await succeed("export kubeconfig --admin --kubeconfig \(file)")
        return String(try #require(String(contentsOfFile: file, encoding: .utf8).firstMatch(of: /https:[\w.\/:-]+/)).0)
    }

    func createHostedZone(_ name: String, privateTo vpc: String? = nil) async throws -> String {
        let network = vpc.map { "<VPC><VPCRegion>us-east-1</VPCRegion><VPCId>\($0)</VPCId></VPC>" } ?? ""
        let config = "<HostedZoneConfig><PrivateZone>\(vpc != nil)</PrivateZone></HostedZoneConfig>"
        let fields = "<Name>\(name)</Name>\(network)<CallerReference>\(vpc ?? "a")</CallerReference>\(config)"
        let xml =
            #"<CreateHostedZoneRequest xmlns="https://route53.amazonaws.com/doc/2013-04-01/">\#(fields)</CreateHostedZoneRequest>"#
        let headers = [
            ("Authorization", "AWS4-HMAC-SHA256 Credential=a/1/us-east-1/route53/aws4_request"),
            ("Content-Type", "text/xml"),
        ]
        let response = try await CurlClient().send(
            HTTPRequest(
                method: "POST",
                url: "\(endpoint)/2013-04-01/hostedzone",
                headers: headers,
                body: Array(xml.utf8)
            )
        )
        return String(try #require(AWSAnswer(parsing: response.body)["HostedZone", "Id"].split(separator: "/").last))
    }

    /// A VPC with an internet gateway, a NAT gateway and two subnets, one of which kops has borrowed before.
    func createNetwork() async throws -> (vpc: String, subnets: [String], nat: String) {
        let vpc = try await client.call(.ec2, "CreateVpc", ["CidrBlock": "10.0.0.0/16"])["vpc", "vpcId"]
        let gateway = try await client.call(.ec2, "CreateInternetGateway", [:])["internetGateway", "internetGatewayId"]
        try await client.call(
            .ec2,
            "AttachInternetGateway",
            ["InternetGatewayId": .string(gateway), "VpcId": .string(vpc)]
        )
        var subnets: [String] = []
        for number in 1...2 {
            let subnet: JSONValue = [
                "VpcId": .string(vpc), "CidrBlock": "10.0.\(number).0/24", "AvailabilityZone": "us-east-1a",
            ]
            subnets.append(try await client.call(.ec2, "CreateSubnet", subnet)["subnet", "subnetId"])
        }
        let tags = Tags([AWSNames.clusterTag: "demo.example.com", "kubernetes.io/cluster/demo.example.com": "shared"])
        try await client.call(.ec2, "CreateTags", ["ResourceId": [.string(subnets[0])], "Tag": tags.list()])
        let nat = try await client.call(.ec2, "CreateNatGateway", ["SubnetId": .string(subnets[1])])
        return (vpc, subnets, nat["natGateway", "natGatewayId"])
    }

    /// The IDs and tags of everything in the account's networks.
    func networks() async throws -> [String] {
        var all = try await left()
        for (set, action, id) in [
            ("vpcSet", "DescribeVpcs", "vpcId"), ("subnetSet", "DescribeSubnets", "subnetId"),
            ("routeTableSet", "DescribeRouteTables", "routeTableId"),
            ("securityGroupInfo", "DescribeSecurityGroups", "groupId"),
            ("internetGatewaySet", "DescribeInternetGateways", "internetGatewayId"),
        ] {
            all += try await client.list(set, .ec2, action, [:]).map {
                "\($0[id]) \($0.tags.sorted { $0.key < $1.key })"
            }
        }
        return all
    }

    func lintTemplate() async throws {
        let out = NSTemporaryDirectory() + "templates-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: out) }
        try await succeed("update cluster --target cloudformation --out \(out) --yes")
        try await Self.lint(templateIn: out)
    }
}
