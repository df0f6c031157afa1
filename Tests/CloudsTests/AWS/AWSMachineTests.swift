// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import Platform
import Subprocess
import SystemPackage
import TestSupport
import Testing

@testable import AWSMachine
@testable import CommandTesting

/// The settings of machines, their volumes and their roles on AWS, against moto.
struct AWSMachineTests {
    private static let create = "create cluster --zones us-east-1c"
    private static let publicKey =
        "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICmGj6DSTnixhIZp/KJ88vaV+GbHofYLZEpM8usqTFIi admin@example.com\n"
    private static let keyPair = "kubernetes.demo.example.com-d5:bd:22:c0:29:0a:5f:cb:53:c1:69:80:d0:8c:f9:97"
    private static let kmsKey = "arn:aws:kms:us-east-1:123456789012:key/1234abcd-12ab-34cd-56ef-1234567890ab"
    private static let policy = "arn:aws:iam::123456789012:policy/theirs"
    private static let profile = "arn:aws:iam::123456789012:instance-profile/theirs"

    /// The line of the specs after which a field goes.
    private enum Place: String {
        case cluster = "  cloudProvider: aws\n"
        case member = "      name: c\n"
        case controlPlane = "  role: ControlPlane\n"
        case nodes = "  role: Node\n"

        func adding(_ field: String, to specs: String) -> String {
            specs.replacing(rawValue, with: "\(rawValue)\(rawValue.prefix { $0 == " " })\(field)\n")
        }
    }

    /// A field, with how it shows in a plan, in Terraform's template and in CloudFormation's, apart from white space.
    private typealias Row = (place: Place, field: String, plan: String, terraform: String, cloudFormation: String?)

    /// Each round replaces the one before, so every field is also taken out again.
    private static func rounds(targetGroup: String) -> [[Row]] {
        let onDemand: [Row] = [
            (
                .nodes, "associatePublicIp: false", "public-address", "associate_public_ip_address = false",
                #""AssociatePublicIpAddress": false"#
            ),
            (
                .nodes, "additionalSecurityGroups: [sg-0123456789abcdef0]", "sg-0123456789abcdef0",
                #", "sg-0123456789abcdef0"]"#, #", "sg-0123456789abcdef0"]"#
            ),
            (.controlPlane, "rootVolumeType: io1", "VolumeType=io1", #"volume_type = "io1""#, #""VolumeType": "io1""#),
            (.nodes, "rootVolumeIops: 4000", "Iops=4000", "iops = 4000", #""Iops": 4000"#),
            (.nodes, "rootVolumeThroughput: 200", "Throughput=200", "throughput = 200", #""Throughput": 200"#),
            (.nodes, "rootVolumeEncryption: false", "Encrypted=false", "encrypted = false", #""Encrypted": false"#),
            (
                .controlPlane, "rootVolumeEncryptionKey: \(kmsKey)0", "KmsKeyId=\(kmsKey)0",
                #"kms_key_id = "\#(kmsKey)0""#, #""KmsKeyId": "\#(kmsKey)0""#
            ),
            (
                .nodes, "rootVolumeOptimization: true", "EbsOptimized=true", "ebs_optimized = true",
                #""EbsOptimized": true"#
            ),
            (
                .nodes, "volumes: [{device: /dev/xvdd, size: 125, type: st1, deleteOnTermination: false}]",
                "/dev/xvdd=DeleteOnTermination=false Encrypted=true VolumeSize=125 VolumeType=st1",
                #"device_name = "/dev/xvdd" ebs { delete_on_termination = false"#, #""DeviceName": "/dev/xvdd""#
            ),
            (.member, "volumeIops: 5000", "5000 IOPS", "iops = 5000", #""Iops": 5000"#),
            (.member, "volumeThroughput: 250", "250 MiB/s", "throughput = 250", #""Throughput": 250"#),
            (
                .nodes, "instanceMetadata: {httpPutResponseHopLimit: 2, httpTokens: optional}",
                "HttpPutResponseHopLimit=2 MetadataOptions.HttpTokens=optional",
                #"hop_limit = 2 http_tokens = "optional""#, #"HopLimit": 2, "HttpTokens": "optional""#
            ),
            (.nodes, #"maxPrice: "0.1""#, "SpotOptions.MaxPrice=0.1", #"max_price = "0.1""#, #""MaxPrice": "0.1""#),
            (
                .nodes, "instanceInterruptionBehavior: terminate", "Behavior=terminate", #"behavior = "terminate""#,
                #"Behavior": "terminate""#
            ),
            (
                .nodes, "detailedInstanceMonitoring: true", "Monitoring.Enabled=true", "monitoring { enabled = true }",
                #""Monitoring": {"Enabled": true}"#
            ),
            (
                .controlPlane, "tenancy: dedicated", "Tenancy=dedicated", #"tenancy = "dedicated""#,
                #""Tenancy": "dedicated""#
            ),
            (
                .nodes, "cpuCredits: standard", "CpuCredits=standard", #"cpu_credits = "standard""#,
                #""CpuCredits": "standard""#
            ),
            (
                .nodes, "instanceProtection: true", "instance-protection=true", "protect_from_scale_in = true",
                #"FromScaleIn": true"#
            ),
            (
                .nodes, "maxInstanceLifetime: 48h0m1s", "max-lifetime=172801s", "lifetime = 172801",
                #"Lifetime": 172801"#
            ),
            (
                .nodes, "externalLoadBalancers: [{loadBalancerName: theirs}, {targetGroupArn: \"\(targetGroup)\"}]",
                "classic=theirs target-groups=\(targetGroup)", #"target_group_arns = ["\#(targetGroup)"]"#,
                #""LoadBalancerNames": ["theirs"]"#
            ),
            (
                .cluster, "iam: {legacy: false, allowContainerRegistry: true, permissionsBoundary: \"\(policy)\"}",
                "boundary=\(policy)", #"permissions_boundary = "\#(policy)""#, "ecr:BatchGetImage"
            ),
            (
                .cluster, "externalPolicies: {master: [\"\(policy)\"], node: [\"\(policy)\"]}", "attached=\(policy)",
                #"policy_arn = "\#(policy)""#, #""ManagedPolicyArns": ["\#(policy)"]"#
            ),
            (
                .cluster,
                #"additionalPolicies: {master: '[{"Effect": "Allow", "Action": "sns:Publish", "Resource": "*"}]'}"#,
                "sns:Publish", "sns:Publish", "sns:Publish"
            ),
        ]
        let mixed: [Row] = [
            (
                .nodes,
                "mixedInstancesPolicy: {instances: [m5.large, c5.large], onDemandAboveBase: 0, spotInstancePools: 3}",
                "mixed-instances=m5.large, c5.large, OnDemandAllocationStrategy=prioritized OnDemandBaseCapacity=0 OnDemandPercentageAboveBaseCapacity=0",
                #"override { instance_type = "m5.large" } override { instance_type = "c5.large" }"#,
                #""SpotInstancePools": 3"#
            ),
            (.nodes, #"maxPrice: "0.2""#, "SpotMaxPrice=0.2", #"spot_max_price = "0.2""#, #""SpotMaxPrice": "0.2""#),
            (
                .nodes, "capacityRebalance: true", "capacity-rebalance=true", "capacity_rebalance = true",
                #""CapacityRebalance": true"#
            ),
            (.member, "volumeType: gp2", "gp2", #"type = "gp2""#, #""VolumeType": "gp2""#),
            (
                .nodes, "iam: {profile: \"\(profile)\"}", profile, #"iam_instance_profile { arn = "\#(profile)" }"#,
                #"{"Arn": "\#(profile)"}"#
            ),
        ]
        let remixed: [Row] = [
            (
                .nodes, "mixedInstancesPolicy: {onDemandBase: 1, spotAllocationStrategy: capacity-optimized}",
                "SpotAllocationStrategy=capacity-optimized", #"spot_allocation_strategy = "capacity-optimized""#, nil
            ),
            (
                .nodes, "suspendProcesses: [AZRebalance]", "suspended=AZRebalance",
                #"suspended_processes = ["AZRebalance"]"#, nil
            ),
        ]
        return [onDemand, mixed, remixed]
    }

    private static func expect(_ text: String, shows parts: [String?]) {
        let dense = text.filter { !$0.isWhitespace }
        let missing = parts.compactMap(\.self).filter { !dense.contains($0.filter { !$0.isWhitespace }) }
        #expect(missing == [], "\(text)")
    }

    @Test("every field reaches every target, converges, and can be taken out again", .tier(.aws)) func fields()
        async throws
    {
        try await AWSBench.run { bench in
            let script = FilePath(inRepository("Tests/servers/aws-others"))
            let rounds = Self.rounds(targetGroup: try await tool("python", [script.string, bench.endpoint]))
            let others = try await bench.left()
            try await bench.succeed("\(Self.create) --ssh-public-key key.pub", input: Self.publicKey)
            let plain = try await bench.succeed("get all -o yaml")
            let base = Place.member.adding("kmsKeyId: \(Self.kmsKey)", to: plain)
            let declare = { @Sendable (rows: [Row]) in
                let specs = rows.reduce(base) { $1.place.adding($1.field, to: $0) }
                try await bench.succeed("replace --force -f specs.yaml", input: specs)
            }
            try await templates(of: rounds, bench, declare)

            var before: [Row] = []
            for rows in rounds {
                try await declare(rows)
                try await converge(bench, showing: (before + rows).map(\.plan))
                if rows.contains(where: { $0.plan == Self.profile }) { try await admissions(bench) }
                before = rows
            }
            // Protected machines, too, go with the cluster.
            try await declare(rounds[0].filter { $0.field.hasPrefix("instanceProtection") })
            try await bench.succeed("delete sshpublickey --yes")
            // Only the key changes for the control plane, whose group notes that its machines need replacing.
            let withoutKey = ["Will delete items: key-pair/\(Self.keyPair)", "autoscaling-group/control-plane"]
            try await converge(bench, showing: before.map(\.plan) + withoutKey)
            try await bench.succeed("set cluster spec.sshKeyName=their-key")
            Self.expect(try await bench.succeed("update cluster"), shows: ["key-pair none -> their-key"])

            try await bench.succeed("replace --force -f specs.yaml", input: plain)
            await bench.run("update cluster").expectRefusal("kmsKeyId in spec.etcdClusters cannot be changed")
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left().filter { !$0.hasPrefix("vol-") } == others)
            // Only the volumes that are not deleted on termination.
            let volumes = try await client(bench).list("volumeSet", .ec2, "DescribeVolumes", [:])
            #expect(Set(volumes.map { $0["volumeType"] }) == ["st1"])
        }
    }

    private func converge(_ bench: AWSBench, showing parts: [String]) async throws {
        // A plan also shows the changes to the specs, which prove nothing.
        let plan = try await bench.succeed("update cluster").split(separator: "\n").filter { !$0.contains(" spec.") }
        Self.expect(plan.joined(separator: "\n"), shows: parts)
        try await bench.converge()
    }

    private func client(_ bench: AWSBench, _ variables: [String: String] = [:]) -> AWSClient {
        let environment = bench.environment.merging(variables) { $1 }
        return AWSClient(region: "us-east-1", context: StoreContext(http: CurlClient(), environment: environment))
    }

    private func tool(_ name: String, _ arguments: [String]) async throws -> String {
        let result = try await Subprocess.run(
            .path(AWSBench.tools.appending(name)),
            arguments: Arguments(arguments),
            output: .string(limit: 1 << 20)
        )
        let output: String? = result.standardOutput
        try #require(result.terminationStatus.isSuccess, "\(name): \(output ?? "")")
        return output ?? ""
    }

    private func templates(of rounds: [[Row]], _ bench: AWSBench, _ declare: ([Row]) async throws -> Void) async throws
    {
        let root = NSTemporaryDirectory() + "templates-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: root) }
        func read(_ path: String) throws -> String { try String(contentsOfFile: path, encoding: .utf8) }
        var stacks: [String] = []
        for (number, rows) in rounds.enumerated() {
            let out = "\(root)/\(number)"
            try await declare(rows)
            try await bench.succeed("update cluster --target terraform --out \(out) --yes")
            let text =
                try read("\(out)/kubernetes.tf")
                + read("\(out)/data/aws_iam_role_policy_masters-demo-example-com_policy")
            Self.expect(text, shows: rows.map(\.terraform) + ["key_name = aws_key_pair.", "kms:CreateGrant"])
            let result = await bench.run("update cluster --target cloudformation --out \(out) --yes")
            guard rows[0].cloudFormation != nil else {
                result.expectRefusal("spec.suspendProcesses: CloudFormation cannot")
                continue
            }
            result.exited(0)
            stacks.append("\(out)/kubernetes.json")
            Self.expect(try read("\(out)/kubernetes.json"), shows: rows.map(\.cloudFormation) + [Self.keyPair])
        }
        _ = try await tool("cfn-lint", stacks)
    }

    /// A worker with the operator's profile is admitted with that profile's role, and with no other.
    private func admissions(_ bench: AWSBench) async throws {
        // The autoscaling group has that name too, but neither a role nor a profile.
        #expect(try await bench.left().count { $0 == "nodes.demo.example.com" } == 1)
        let old = try #require(try await client(bench).instances(of: "demo.example.com").first { $0.role == .node })
        try await client(bench).call(.ec2, "TerminateInstances", ["InstanceId": [.string(old.id)]])
        let worker = try #require(
            try await client(bench).instances(of: "demo.example.com").first { $0.profile == "theirs" }
        )
        for role in ["their-role", "nodes.demo.example.com"] {
            let session: JSONValue = [
                "RoleArn": "arn:aws:iam::\(worker.account):role/\(role)", "RoleSessionName": .string(worker.id),
            ]
            let keys = try await client(bench).call(.sts, "AssumeRole", session).part("Credentials")
            let proof = try await client(
                bench,
                [
                    "AWS_ACCESS_KEY_ID": keys["AccessKeyId"], "AWS_SECRET_ACCESS_KEY": keys["SecretAccessKey"],
                    "AWS_SESSION_TOKEN": keys["SessionToken"],
                ]
            ).proof(of: "key")
            let isAdmitted = try await client(bench).verify(
                proof,
                of: "key",
                by: CloudInstance(worker),
                in: "demo.example.com"
            )
            #expect(isAdmitted == (role == "their-role"))
        }
    }

    @Test("what AWS would not take is refused by name") func refusals() async throws {
        let bench = AWSBench(endpoint: "http://127.0.0.1:1")
        try await bench.succeed(Self.create)
        let base = try await bench.succeed("get all -o yaml")
        let fields: [(Place, String)] = [
            (.cluster, "iam: {legacy: true, permissionsBoundary: mine, useServiceAccountExternalPermissions: true}"),
            (.cluster, "additionalPolicies: {bastion: '[]', master: '[{}]', node: '[]'}"),
            (.cluster, "sshKeyName: kubernetes.demo.example.com-1"),
            (.member, "volumeType: st1"), (.member, "volumeIops: 3000"),
            (.controlPlane, "volumes: [{device: /dev/xvdu, size: 9}, {size: 9}, {device: d, size: 0}]"),
            (.controlPlane, "rootVolumeType: io1"), (.controlPlane, "rootVolumeIops: 3201"),
            (.nodes, "rootVolumeThroughput: 751"), (.nodes, "rootVolumeEncryption: false"),
            (.nodes, "rootVolumeEncryptionKey: \(Self.kmsKey)"), (.nodes, "iam: {profile: theirs}"),
            (.nodes, "additionalSecurityGroups: [default]"), (.nodes, "externalLoadBalancers: [{}]"),
            (.nodes, "instanceInterruptionBehavior: hibernate"), (.nodes, "maxInstanceLifetime: 23h"),
            (.nodes, "instanceMetadata: {httpPutResponseHopLimit: 0}"), (.nodes, "maxPrice: cheap"),
            (.nodes, "suspendProcesses: [All]"),
            (
                .nodes,
                "mixedInstancesPolicy: {instances: [a, a], instanceRequirements: {}, spotInstancePools: 2,"
                    + " spotAllocationStrategy: capacity-optimized}"
            ),
        ]
        let specs = fields.reduce(base) { $1.0.adding($1.1, to: $0) }
        var text = await bench.run("replace --force -f specs.yaml", input: specs).text
        for key in ["-----BEGIN OPENSSH PRIVATE KEY-----\nsecret\n", "ssh-rsa AAAA", Self.publicKey + Self.publicKey] {
            text += await bench.run("create sshpublickey -i key", input: key).text
        }
        try await bench.succeed("create sshpublickey -i key", input: Self.publicKey)
        text += await bench.run("set cluster spec.sshKeyName=their-key").text
        try expectGolden(text, "aws-machine-refusals.txt")
    }

    @Test("kops' options of create cluster become fields, which other clouds refuse") func options() async throws {
        let bench = AWSBench(endpoint: "http://127.0.0.1:1")
        let options =
            "--node-volume-size 50 --master-volume-size 40 --node-security-groups sg-1,sg-2 --master-tenancy dedicated"
            + " --associate-public-ip=false --encrypt-etcd-storage --etcd-storage-type io2 --cloud-labels a=b,c=d"
            + " --dry-run -o yaml"
        Self.expect(
            try await bench.succeed("\(Self.create) \(options)"),
            shows: [
                "role: Node rootVolumeSize: 50", "role: ControlPlane rootVolumeSize: 40", "tenancy: dedicated",
                "additionalSecurityGroups: - sg-1 - sg-2 associatePublicIp: false", "encryptedVolume: true",
                "volumeType: io2", "cloudLabels: a: b c: d",
            ]
        )
        Self.expect(
            await bench.run("create cluster --cloud local \(options)").exited(1).notes,
            shows: ["spec.tenancy: is not supported", "etcdMembers[0].volumeType: is not supported"]
        )
    }
}
