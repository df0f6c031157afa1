// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import ClusterState
@testable import CommandTesting

/// kops' flags, and what scripts read.
struct AWSFlagTests {
    private let bench = AWSBench(endpoint: "http://127.0.0.1:1")

    private func specs(_ options: String) async throws -> String {
        try await bench.succeed("create cluster \(options) --dry-run -o yaml")
    }

    /// What the model makes of some specs, without any call.
    private func resources(of specs: String) throws -> [Any] {
        var documents = try YamlDocument.all(in: specs, file: "specs").map(\.value)
        documents[0]["spec"]?["configBase"] = nil
        return try ClusterOutput(documents[0], Array(documents.dropFirst())).awsModel().resources()
    }

    @Test(
        .tier(.integration),
        arguments: [
            ("--zones", "us-east-1b", "us-east-1c"), ("--admin-access", "192.0.2.0/24", "198.51.100.0/24"),
            ("--ssh-access", "192.0.2.0/24", "198.51.100.0/24"), ("--cloud-labels", "a=1", "b=2"),
            ("--node-security-groups", "sg-1", "sg-2"), ("--master-security-groups", "sg-1", "sg-2"),
            ("--zones us-east-1b,us-east-1c --master-zones", "us-east-1a,us-east-1b", "us-east-1c"),
        ]
    )
    func aRepeatedFlagAddsUp(flag: String, first: String, second: String) async throws {
        let repeated = try await specs(
            "--zones us-east-1a \(flag) \(first) \(flag.split(separator: " ").last ?? "") \(second)"
        )
        #expect(try await repeated == specs("--zones us-east-1a \(flag) \(first),\(second)"))
        #expect(repeated.contains(second.prefix { $0 != "=" }))
    }

    @Test(
        .tier(.integration),
        arguments: [
            ("--channel none", "channel: none"), ("--authorization RBAC", "rbac: {}"),
            ("--node-image ami-1", "image: ami-1"),
            ("--master-image ami-1", "image: ami-1"), ("--master-zones us-east-1b", "zone: us-east-1b"),
            ("--api-loadbalancer-class network", "loadBalancer:"),
            ("--topology private --bastion=true", "role: Bastion"), (#"--cloud-labels Owner="x""#, "Owner: x\n"),
        ]
    )
    func aFlagOfKopsHasItsEffect(flags: String, line: String) async throws {
        #expect(try await specs("--zones us-east-1a \(flags)").ranges(of: line).count == 1)
    }

    @Test(arguments: ["--authorization AlwaysAllow", "--api-loadbalancer-class application"])
    func aValueThatIsNotSupportedIsRefused(flag: String) async {
        await bench.run("create cluster --zones us-east-1a \(flag)").expectRefusal("is not supported; use ")
    }

    @Test func aClassicLoadBalancerBecomesANetworkOne() async throws {
        let result = await bench.run(
            "create cluster --zones us-east-1a --api-loadbalancer-class classic --dry-run -o yaml"
        ).exited(0)
        #expect(result.notes.contains("warning: --api-loadbalancer-class: the cluster gets a Network load balancer"))
        #expect(try await result.output == specs("--zones us-east-1a --api-loadbalancer-class network"))
        let balancers = try resources(of: result.output).compactMap { $0 as? LoadBalancer }
        #expect(balancers.count == 1)
    }

    @Test(.tier(.integration)) func tagsThatAWSRefusesAreRefusedWhenTheyAreWritten() async throws {
        let many = (1...44).map { "k\($0)=v" }.joined(separator: ",")
        for labels in ["a=b;c", "aws:a=b", "name=a", "\(String(repeating: "k", count: 129))=v", many] {
            await bench.run("create cluster --zones us-east-1a --cloud-labels \(labels)").expectRefusal(
                "spec.cloudLabels"
            )
        }
        try await bench.succeed("create cluster --zones us-east-1a --cloud-labels a=b")
        await bench.run("set cluster spec.cloudLabels.a=b;c").expectRefusal("which IAM refuses")
        try await bench.edit("cluster", "a: b", "a: b;c").expectRefusal("which IAM refuses")
    }

    @Test func aListIsAListWhateverItsLength() async throws {
        func count(_ what: String) async throws -> Int? {
            try JSONValue(parsing: Array(await bench.succeed("get \(what) --list -o json").utf8)).array?.count
        }
        var anonymous = bench
        anonymous.variables["KOPS_CLUSTER_NAME"] = ""
        #expect(try await anonymous.succeed("get clusters --list -o json").filter { !$0.isWhitespace } == "[]")
        try await bench.succeed("create cluster --zones us-east-1a")
        for (what, number) in [("clusters", 1), ("ig nodes", 1), ("ig", 2), ("all", 3), ("sshpublickeys", 0)] {
            #expect(try await count(what) == number)
        }
        #expect(try await bench.succeed("get clusters -o json").hasPrefix("{"))
        #expect(try await bench.succeed("get cluster --full -o yaml").contains("serviceClusterIPRange: "))
        let key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl"
        try await bench.succeed("create sshpublickey -i key", input: key)
        #expect(try await bench.succeed("get sshpublickeys") == "ID\n65:96:2d:fc:e8:d5:a9:11:64:0c:0f:ea:00:6e:5b:bd\n")
    }

    @Test(.tier(.aws)) func aScriptReadsAPlanAndApprovesIt() async throws {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a")
            let shown = await bench.run("update cluster -o json --detailed-exitcode")
            let plan = try JSONValue(parsing: Array(shown.output.utf8))
            #expect(shown.code == 2 && plan["account"] == "123456789012" && plan["region"] == "us-east-1")
            #expect(
                plan["changes"]?.array?.contains {
                    $0["action"] == "create" && $0["resource"] == "vpc/demo.example.com"
                } == true
            )
            try await bench.succeed("update cluster --yes --expect-plan \(plan["digest"]?.string ?? "")")
            let after = try await bench.succeed("update cluster -o json --detailed-exitcode")
            #expect(try JSONValue(parsing: Array(after.utf8))["changes"] == [])

            try await bench.succeed("create ig more --edit=false")
            try await bench.succeed("update cluster --yes")
            #expect(try await !bench.succeed("delete ig more --cloudonly --yes").contains("drain"))
        }
    }

    @Test func aGroupsTagsDescribeItsNodesToTheAutoscaler() async throws {
        let tainted = try await specs("--zones us-east-1a")
            .replacing("role: Node", with: "role: Node\n  taints: [gpu=yes:NoSchedule, a:NoExecute]")
        let groups = try resources(of: tainted).compactMap { $0 as? AutoscalingGroup }
        let tags = try #require(groups.first { $0.name == "nodes.demo.example.com" }).tags.values
        let described = [
            "taint/gpu": "yes:NoSchedule", "taint/a": ":NoExecute", "label/kops.k8s.io/instancegroup": "nodes",
            "label/node-role.kubernetes.io/node": "",
        ]
        for (key, value) in described { #expect(tags["k8s.io/cluster-autoscaler/node-template/\(key)"] == value) }
    }

    @Test func aCloudWithoutTemplatesRefusesTheTargetBeforeAnythingIsWritten() async {
        await bench.run("create cluster --cloud local --target terraform").expectRefusal("is only for AWS")
        await bench.run("get clusters").expectRefusal("no clusters found")
    }

    @Test(.tier(.aws)) func createWritesATemplate() async throws {
        try await AWSBench.run { bench in
            let out = NSTemporaryDirectory() + "terraform-\(UUID())"
            defer { try? FileManager.default.removeItem(atPath: out) }
            try await bench.succeed("create cluster --zones us-east-1a --target terraform --out \(out)")
            #expect(try String(contentsOfFile: "\(out)/kubernetes.tf", encoding: .utf8).contains(#"output "vpc_id""#))
            #expect(try await bench.left() == ["keys.demo.example.com"])
        }
    }
}
