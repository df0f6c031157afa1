// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import HTTP
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

/// A cluster among the people and the controllers who work in the same account.
@Suite(.tier(.aws))
struct AWSSharedAccountTests {
    private static let volume = "a.etcd-main.demo.example.com"
    private static let named = [
        ("Volume", volume), ("NatGateway", "us-east-1a.demo.example.com"), ("Subnet", "us-east-1a.demo.example.com"),
        ("Vpc", "demo.example.com"), ("RouteTable", "demo.example.com"), ("InternetGateway", "demo.example.com"),
        ("SecurityGroup", "nodes.demo.example.com"),
    ]

    @Test("a resource keeps its identity whatever happens to its tags, and no rival is chosen")
    func identity() async throws {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a --topology private")
            try await bench.succeed("update cluster --yes")
            var elsewhere = bench
            let role: JSONValue = ["RoleArn": "arn:aws:iam::111111111111:role/a", "RoleSessionName": "ops"]
            elsewhere.variables["AWS_ACCESS_KEY_ID"] = try await bench.client.call(.sts, "AssumeRole", role)[
                "Credentials",
                "AccessKeyId"
            ]
            for line in ["update cluster --yes", "delete cluster --yes"] {
                await elsewhere.run(line).expectRefusal("was built in the account 123456789012")
            }

            let before = try await bench.left(withParts: true)
            var ids: [String] = []
            for (kind, name) in Self.named { ids.append(try await bench.id(kind, name)) }
            func expectOnlyTags() async throws {
                let plan = try await bench.succeed("update cluster")
                #expect(plan.contains("Will modify") && !plan.contains(/Will (create|delete)/), "\(plan)")
                try await bench.converge()
                for ((kind, name), id) in zip(Self.named, ids) { #expect(try await bench.id(kind, name) == id) }
                #expect(try await bench.left(withParts: true).sorted() == before.sorted())
            }

            for id in ids { try await bench.tag(id, ["Name": "renamed"]) }
            try await expectOnlyTags()

            // As 0.1.0 has tagged them.
            let key = AWSNames("demo.example.com").identityTag
            let query: JSONValue = ["Filter": [["Name": "key", "Value": [.string(key)]]]]
            let all = try await bench.client.call(.ec2, "DescribeTags", query).list("tagSet").map { $0["resourceId"] }
            try await bench.client.call(
                .ec2,
                "DeleteTags",
                ["ResourceId": .array(all.map(JSONValue.string)), "Tag": [["Key": .string(key)]]]
            )
            try await expectOnlyTags()

            let tags = try #require(await bench.find("Volume", Self.volume).first).tags
            let backup = try await bench.client.call(.ec2, "CreateSnapshot", ["VolumeId": .string(ids[0])])[
                "snapshotId"
            ]
            let restored: JSONValue = ["AvailabilityZone": "us-east-1a", "SnapshotId": .string(backup)]
            let copy = try await bench.client.call(.ec2, "CreateVolume", restored)["volumeId"]
            try await bench.tag(copy, tags)
            let machine = try #require(
                await bench.client.instances(of: "demo.example.com").first { $0.role == .controlPlane }
            )
            try await bench.client.call(
                .ec2,
                "AttachVolume",
                ["VolumeId": .string(ids[0]), "InstanceId": .string(machine.id), "Device": "/dev/xvdu"]
            )
            await bench.run("delete cluster --yes").expectRefusal(copy)
            let refusal = await bench.run("update cluster --yes").exited(1).notes
            #expect(
                refusal.contains("\(copy) is not in use") && refusal.contains("\(ids[0]) is in use by \(machine.id)"),
                "\(refusal)"
            )
        }
    }

    @Test("what two jobs have made twice is named by an update, and goes with the cluster once listings say so")
    func copies() async throws {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a")
            try await bench.succeed("update cluster --yes")
            let volume = try await bench.createVolume(
                tags: #require(await bench.find("Volume", Self.volume).first).tags
            )
            await bench.run("update cluster --yes").expectRefusal(volume)
            #expect(try await bench.left().contains(volume))
            let vpc = try await bench.client.call(.ec2, "CreateVpc", ["CidrBlock": "172.20.0.0/16"])["vpc", "vpcId"]
            let original = try #require(await bench.find("Vpc", "demo.example.com").first)
            try await bench.tag(vpc, original.tags)

            bench.wire.reroute(through: KeepingVolumes())
            await bench.run("delete cluster --yes").expectRefusal("still lists volume/")
            bench.wire.reroute(through: CurlClient())
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left() == [])
        }
    }

    /// Accepts the deletion of a volume, but does not pass it on.
    private struct KeepingVolumes: HTTPClient {
        let curl = CurlClient()

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            guard AWSWire.action(of: request) == "DeleteVolume" else { return try await curl.send(request) }
            return HTTPResponse(status: 200, body: Array("<DeleteVolumeResponse/>".utf8))
        }
    }

    @Test("what controllers add outlasts an update, and is deleted with the cluster unless it holds data")
    func controllers() async throws {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a")
            try await bench.succeed("update cluster --yes")
            let (client, vpc) = (bench.client, try await bench.id("Vpc", "demo.example.com"))
            let tags = AWSBench.owned.merging([AWSNames.clusterTag: "demo.example.com"]) { $1 }
            let firewall = try await client.call(
                .ec2,
                "CreateSecurityGroup",
                ["GroupName": "k8s-elb-a1", "GroupDescription": "a Service", "VpcId": .string(vpc)]
            )["groupId"]
            try await bench.tag(firewall, tags)
            let second: JSONValue = [
                "GroupName": "k8s-traffic", "GroupDescription": "an Ingress", "VpcId": .string(vpc),
            ]
            try await bench.tag(
                client.call(.ec2, "CreateSecurityGroup", second)["groupId"],
                ["elbv2.k8s.aws/cluster": "demo.example.com"]
            )
            let rule: JSONValue = ["IpProtocol": "-1", "Groups": [["GroupId": .string(firewall)]]]
            let workers = try await bench.id("SecurityGroup", "nodes.demo.example.com")
            try await client.call(
                .ec2,
                "AuthorizeSecurityGroupIngress",
                ["GroupId": .string(workers), "IpPermissions": [rule]]
            )
            let subnet = try await bench.id("Subnet", "us-east-1a.demo.example.com")
            let balancer: JSONValue = [
                "LoadBalancerName": "a1", "Subnets": [.string(subnet)], "SecurityGroups": [.string(firewall)],
                "Tags": Tags(tags).list(),
                "Listeners": [["Protocol": "tcp", "LoadBalancerPort": 80, "InstancePort": 30080]],
            ]
            try await client.call(.classicBalancing, "CreateLoadBalancer", balancer)
            let claim = try await bench.createVolume(
                tags: tags.merging(["kubernetes.io/created-for/pvc/name": "data"]) { $1 }
            )

            let address = try await client.call(.ec2, "AllocateAddress", ["Domain": "vpc"])["allocationId"]
            try await bench.tag(address, tags.merging(["Name": "ingress.demo.example.com"]) { $1 })
            #expect(try await bench.succeed("update cluster") == AWSBench.unchanged)
            let spared = try await bench.id("Volume", Self.volume)
            try await bench.tag(spared, AWSBench.owned.mapValues { _ in "shared" })
            let preview = try await bench.succeed("delete cluster")
            for word in [firewall, "k8s-traffic", "classic-load-balancer/a1", subnet, workers, claim] {
                #expect(preview.contains(word), "\(preview)")
            }

            let policy: JSONValue = [
                "RoleName": "nodes.demo.example.com", "PolicyName": "theirs",
                "PolicyDocument":
                    #"{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}]}"#,
            ]
            try await client.call(.iam, "PutRolePolicy", policy)
            let blocked = await bench.run("delete cluster --yes").exited(1)
            #expect(blocked.notes.contains("the inline policy theirs"), "\(blocked.text)")
            #expect(!blocked.output.contains(/role:nodes\S+\tok/), "\(blocked.text)")
            try await client.call(
                .iam,
                "DeleteRolePolicy",
                ["RoleName": "nodes.demo.example.com", "PolicyName": "theirs"]
            )
            let rest = await bench.run("delete cluster --yes")
            #expect(rest.code == 0 && [claim, address, spared].allSatisfy(rest.text.contains), "\(rest.text)")
            #expect(try await bench.left() == [claim, address, spared].sorted())
            #expect(
                try await client.list("LoadBalancerDescriptions", .classicBalancing, "DescribeLoadBalancers", [:])
                    .isEmpty
            )
        }
    }

    @Test("what the spec names by its ID stays, whatever tags it has got")
    func borrowed() async throws {
        try await AWSBench.run { bench in
            let (vpc, subnets, nat) = try await bench.createNetwork()
            let before = try await bench.left(withParts: true)
            try await bench.succeed(
                "create cluster --zones us-east-1a --network-id \(vpc) --network-cidr 10.0.0.0/16 --subnets \(subnets[1])"
            )
            try await bench.succeed("update cluster --yes")
            let tags = AWSBench.owned.merging([AWSNames.clusterTag: "demo.example.com"]) { $1 }
            for id in [vpc, subnets[1], nat] { try await bench.tag(id, tags) }
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left(withParts: true).sorted() == before.sorted())
        }
    }

    @Test("the account's defaults and the order of subnets change nothing that exists")
    func defaults() async throws {
        try await AWSBench.run { bench in
            try await bench.client.call(.ec2, "EnableEbsEncryptionByDefault", [:])
            let image = "ami-00000000000000001"
            try await bench.succeed("create cluster --zones us-east-1b --encrypt-etcd-storage=false --image \(image)")
            let shown = try await bench.succeed("get cluster -o yaml").replacing(/- cidr: \S+\s+/, with: "- ")
            try await bench.succeed("replace --force -f cluster.yaml", input: shown)
            #expect(try await bench.succeed("update cluster").hasPrefix("Account 123456789012, region us-east-1\n"))
            try await bench.converge()
            try await bench.client.call(.ec2, "DisableEbsEncryptionByDefault", [:])
            try await bench.set("deprecate", to: image)
            #expect(try await bench.succeed("update cluster") == AWSBench.unchanged)

            let subnet = try #require(await bench.find("Subnet", "us-east-1b.demo.example.com").first)
            let first = "  subnets:\n  - {name: us-east-1a, type: Public, zone: us-east-1a}\n"
            try #require(await bench.edit("cluster", "  subnets:\n", first).code == 0)
            try await bench.converge()
            #expect(try await !bench.succeed("get instances").contains("has left its subnet"))
            let kept = try #require(await bench.find("Subnet", "us-east-1b.demo.example.com").first)
            #expect(kept["subnetId"] == subnet["subnetId"] && kept["cidrBlock"] == subnet["cidrBlock"])
        }
    }

    @Test("a launch that fails is shown by the commands that wait for it")
    func launchFailure() async throws {
        try await AWSBench.run { bench in
            try await bench.set("launches", to: "VcpuLimitExceeded")
            try await bench.succeed("create cluster --zones us-east-1a --yes")
            for (line, status) in [
                ("validate cluster", Int32(2)), ("watch cluster --timeout 1s", 1),
                ("rolling-update cluster --yes --validation-timeout 1s", 0),
            ] {
                let result = await bench.run(line).exited(status)
                #expect(result.text.contains("VcpuLimitExceeded"), "\(line): \(result.text)")
                #expect(!result.text.contains("kopslite update cluster"), "\(line): \(result.text)")
            }
        }
    }
}
