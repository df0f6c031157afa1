// SPDX-License-Identifier: Apache-2.0
import Core
import StateStore
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import CommandTesting

struct AWSContractTests {
    /// `AWSComparisonTests` forges every other field in the answers, since moto lets nobody change most of them.
    private struct Judge: CommandJudge {
        let bench: AWSBench
        let world: CloudWorld
        let options = "--zones us-east-1a"

        init(_ bench: AWSBench) {
            let wire = CloudWire { (AWSWire.action(of: $0), AWSWire.isWrite(AWSWire.action(of: $0))) }
            let planted = ["AWS_SECRET_ACCESS_KEY": "planted-secret", "AWS_SESSION_TOKEN": "planted/token+1"]
            self.bench = bench
            world = CloudWorld(wire: wire, store: bench.store, variables: bench.environment.merging(planted) { $1 })
        }

        func objects() async throws -> [String] { try await bench.left() }

        func addOthers() async throws -> @Sendable () async throws -> [String] {
            let id = try await bench.createVolume(tags: [
                "Name": "a.etcd-main.demo.example.org", "KubernetesCluster": "demo.example.org",
            ])
            return {
                try await bench.client.call(.ec2, "DescribeVolumes", ["VolumeId": [.string(id)]]).list("volumeSet").map
                { "\($0["size"]) \($0.tags.sorted(by: <))" }
            }
        }

        func use() async throws -> Usage {
            let subnet = try await bench.id("Subnet", "us-east-1a.demo.example.com")
            let tags = AWSBench.owned.merging([AWSNames.clusterTag: "demo.example.com"]) { $1 }
            let balancer: JSONValue = [
                "LoadBalancerName": "a0f1e2", "Subnets": [.string(subnet)], "Tags": Tags(tags).list(),
                "Listeners": [["Protocol": "tcp", "LoadBalancerPort": 80, "InstancePort": 30080]],
            ]
            try await bench.client.call(.classicBalancing, "CreateLoadBalancer", balancer)
            let claim = tags.merging(["kubernetes.io/created-for/pvc/name": "data", "Name": "pvc-data"]) { $1 }
            return Usage(resources: ["a0f1e2"], volume: try await bench.createVolume(tags: claim))
        }

        func drifts() async throws -> [Drift] {
            let (client, name) = (bench.client, JSONValue.string("nodes.demo.example.com"))
            let (subnet, firewall) = (
                try await bench.id("Subnet", "us-east-1a.demo.example.com"),
                try await bench.id("SecurityGroup", "nodes.demo.example.com")
            )
            let rule: JSONValue = [
                "IpProtocol": "tcp", "FromPort": 23, "ToPort": 23, "IpRanges": [["CidrIp": "0.0.0.0/0"]],
            ]
            return [
                Drift(name: "a subnet's tag") { try await bench.tag(subnet, ["Name": "other"]) },
                Drift(name: "a group's size") {
                    try await client.call(
                        .autoscaling,
                        "UpdateAutoScalingGroup",
                        ["AutoScalingGroupName": name, "MaxSize": 9]
                    )
                },
                Drift(name: "a firewall's rule") {
                    try await client.call(
                        .ec2,
                        "AuthorizeSecurityGroupIngress",
                        ["GroupId": .string(firewall), "IpPermissions": [rule]]
                    )
                },
                Drift(name: "a role's policy") {
                    try await client.call(.iam, "DeleteRolePolicy", ["RoleName": name, "PolicyName": name])
                },
            ]
        }
    }

    private func check(_ law: @escaping @Sendable (CloudContract<Judge>) async throws -> Void) async throws {
        try await AWSBench.run { bench in
            let judge = Judge(bench)
            try await judge.declare()
            try await law(CloudContract(judge: judge))
        }
    }

    @Test(.tier(.integration)) func life() async throws { try await check { try await $0.checkLife() } }
    @Test(.tier(.aws)) func faults() async throws { try await check { try await $0.checkFaults() } }
}
