// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import Core
import Platform
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// Fields that people's files for kops have, against moto.
struct AWSKopsFieldTests {
    @Test(.tier(.aws)) func theyTakeEffectInANewCluster() async throws {
        try await AWSBench.run { bench in
            _ = try await bench.createHostedZone("example.com")
            let shown = try await bench.succeed(
                "create cluster --zones us-east-1a --topology private --bastion --dry-run -o yaml"
            )
            var documents = try YamlDocument.all(in: shown, file: "f").map(\.value)
            let fields: [String: JSONValue] = [
                "api.loadBalancer.class": "Classic", "topology.dns.type": "Public",
                "addonOverrides": DefaultAddons.overrides(for: "--zones us-east-1a"),
                "topology.bastion.bastionPublicName": "door.demo.example.com", "iam.allowContainerRegistry": true,
                "additionalPolicies.control-plane": #"[{"Effect": "Allow", "Action": "sns:Publish", "Resource": "*"}]"#,
                "nodeTerminationHandler": [
                    "enabled": true, "enableRebalanceMonitoring": true, "managedASGTag": "drained",
                ],
            ]
            documents[0] = CloudSurface.setting(fields, in: documents[0])
            let created = await bench.run("create -f f", input: try YamlText.documents(documents))
            try #require(
                created.code == 0 && created.notes.contains("gets a Network load balancer instead"),
                "\(created.text)"
            )
            #expect(try await bench.succeed("update cluster").contains("dnsZone"))
            try await bench.converge()

            let names = ["api.demo.example.com.", "door.demo.example.com.", "demo.example.com-RebalanceRecommendation"]
            #expect(try await Set(bench.left()).isSuperset(of: names))
            let role: JSONValue = "masters.demo.example.com"
            let policy = try await bench.client.call(.iam, "GetRolePolicy", ["RoleName": role, "PolicyName": role])
            #expect(["Publish", "GetAuthorizationToken"].allSatisfy(policy.part("PolicyDocument").document.contains))
            let group = try await bench.client.call(
                .autoscaling,
                "DescribeAutoScalingGroups",
                ["AutoScalingGroupNames": ["nodes.demo.example.com"]]
            )
            #expect(group.list("AutoScalingGroups")[0].list("Tags").contains { $0["Key"] == "drained" })

            #expect(try await bench.client.registryCredentials().user == "AWS")
        }
    }

    @Test(arguments: [
        ("1.dkr.ecr.eu-west-1.amazonaws.com", "eu-west-1"), ("1.dkr-ecr.eu-west-2.on.aws", "eu-west-2"),
        ("quay.io", nil),
    ])
    func aRegistryIsAskedInItsOwnRegion(host: String, region: String?) {
        #expect(AWSClient.region(ofRegistry: host) == region)
    }

    @Test(.tier(.aws)) func aGatewayWithoutItsVPCIsOnlyRefusedByThePlan() async throws {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a --topology private")
            let edited = try await bench.edit("cluster", "type: Private", "type: Private\n    egress: nat-1")
            #expect(edited.code == 0 && edited.notes.contains("set spec.networkID"), "\(edited.text)")
            let plan = await bench.run("update cluster")
            #expect(plan.code == 1 && plan.notes.contains("nat-1 cannot serve a VPC that is new"), "\(plan.text)")
        }
    }

    @Test(arguments: [false, true]) func machinesMayFillTheCacheThatTheyPullThrough(isUsed: Bool) throws {
        let cloud = AWSProvider()
        let cluster = CloudSurface.setting(
            ["iam": ["allowContainerRegistry": true], "containerd": ["useECRCredentialsForMirrors": .bool(isUsed)]],
            in: CloudSurface.cluster(in: cloud)
        )
        let resources = try ClusterOutput(cluster, CloudSurface.groups(in: cloud)).awsModel().resources()
        #expect("\(resources)".contains("ecr:BatchImportUpstreamImage") == isUsed)
    }

    @Test func anInstanceCanBeTheWayOut() throws {
        let cloud = AWSProvider()
        let subnets: JSONValue = [
            ["name": "a", "zone": "us-east-1a", "type": "Private", "egress": "i-0123456789abcdef0"],
            ["name": "u", "zone": "us-east-1a", "type": "Utility", "cidr": "10.64.0.0/27"],
        ]
        let cluster = CloudSurface.setting(
            ["subnets": subnets, "networkID": "vpc-0123456789abcdef0"],
            in: CloudSurface.cluster(in: cloud)
        )
        let tables = try ClusterOutput(cluster, CloudSurface.groups(in: cloud)).awsModel().resources().compactMap {
            $0 as? RouteTable
        }
        #expect(tables.contains { $0.exit?.attribute == .text("i-0123456789abcdef0") })
    }
}
