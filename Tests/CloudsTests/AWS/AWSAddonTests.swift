// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import HTTP
import NodeTesting
import StateStore
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// What add-ons and service accounts get on AWS, and kops' own files that ask for them.
@Suite(.tier(.aws), .serialized, .enabled(if: AddonCorpus.folder != nil, Corpus.remedy))
struct AWSAddonTests {
    private func policy(of role: String, in bench: AWSBench) async throws -> String {
        try await bench.client.call(.iam, "GetRolePolicy", ["RoleName": .string(role), "PolicyName": .string(role)])
            .part("PolicyDocument").document
    }

    @Test func addonsUseTheControlPlanesRoleOrTheirOwn() async throws {
        try await AWSBench.run { bench in
            try await AddonCorpus.withRepository { mirror in
                try await bench.publicBucket("keys")
                try await bench.succeed(
                    "create cluster --cloud aws --zones us-east-1a --networking kuberouter --set spec.assets.mirrors[0]=\(mirror)"
                )
                try await bench.converge()
                let granted = try await policy(of: "masters.demo.example.com", in: bench)
                for action in ["CreateVolume", "CopyVolumes", "DeleteTags"] {
                    #expect(granted.contains("ec2:\(action)"))
                }
                #expect(
                    try await bench.find("SecurityGroup", "masters.demo.example.com").first?.list("ipPermissions")
                        .contains { $0["ipProtocol"] == "4" } == true
                )
                let own =
                    #"[{"name":"app","namespace":"team-*","aws":{"inlinePolicy":"[{\"Effect\":\"Allow\",\"Action\":\"s3:*\",\"Resource\":\"*\"}]"}}]"#
                try await bench.succeed(
                    "set cluster demo.example.com spec.serviceAccountIssuerDiscovery.discoveryStore=s3://keys/demo"
                        + " spec.serviceAccountIssuerDiscovery.enableAWSOIDCProvider=true spec.iam.useServiceAccountExternalPermissions=true"
                        + " spec.iam.serviceAccountExternalPermissions=\(own)"
                )
                let plan = try await bench.succeed("update cluster")
                #expect(
                    plan.contains(
                        "arn:aws:iam::123456789012:role/ebs-csi-controller-sa.kube-system.sa.demo.example.com"
                    ),
                    "\(plan)"
                )
                try await bench.converge()
                #expect(try await !policy(of: "masters.demo.example.com", in: bench).contains("ec2:CreateVolume"))
                #expect(
                    try await policy(of: "ebs-csi-controller-sa.kube-system.sa.demo.example.com", in: bench).contains(
                        "ec2:CreateVolume"
                    )
                )
                let role = try await bench.client.call(
                    .iam,
                    "GetRole",
                    ["RoleName": "app.team-wildcard.sa.demo.example.com"]
                )
                #expect(
                    role.part("Role").part("AssumeRolePolicyDocument").document.contains(
                        /StringLike.*system:serviceaccount:team-\*:app/
                    )
                )
                try await bench.succeed("set cluster demo.example.com spec.cloudConfig.awsEBSCSIDriver.enabled=false")
                try await bench.converge()
                #expect(try await !bench.left().contains { $0.contains("ebs-csi") })
                try await bench.succeed("delete cluster --yes")
                #expect(try await bench.left() == [])
            }
        }
    }

    /// kops' files for AWS and Kubernetes 1.20 or later, by name.
    private static let files: [(name: String, text: String)] = {
        let folder = ProcessInfo.processInfo.environment["KOPS_CORPUS"] ?? ""
        return ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []).sorted().compactMap { name in
            guard name.hasSuffix(".yaml"), let text = try? String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8),
                text.contains(/cloudProvider: "?aws/), text.contains(/kubernetesVersion: "?v?1\.[23]\d/)
            else { return nil }
            return (name, text)
        }
    }()

    /// Files that name what AWS cannot have, and the reason for which their plans are refused.
    private static let contradictions = [
        "existing_sg.yaml": "a new VPC has no security group", "privatedns1.yaml": "is not in the hosted zone",
        "privatedns2.yaml": "is not in the hosted zone", "ngwspecified.yaml": "cannot serve a VPC that is new",
    ]

    /// Every fourteenth file, or all of them in a thorough run.
    @Test func whatIsAcceptedIsPlanned() async throws {
        let offsets = Set(Seeded.seeds(14, sample: 1).map { Int($0 % 14) })
        try await AWSBench.run { shared in
            try await AddonCorpus.withRepository { mirror in
                for bucket in ["discovery.example.com", "tests"] { try await shared.publicBucket(bucket) }
                var planned = 0
                for (number, file) in Self.files.enumerated() where offsets.contains(number % 14) {
                    var bench = shared
                    bench.store = .init(url: "s3://state/team")
                    let text = try await KopsFile(file.text, bench: bench).forMoto(mirror: mirror)
                    bench.variables = ["KOPSLITE_HELM": AddonCorpus.helm, "KOPS_CLUSTER_NAME": text.cluster]
                    guard await bench.run("create -f kops.yaml", input: text.yaml).code == 0 else { continue }
                    let result = await bench.run("update cluster")
                    #expect(
                        Self.contradictions.first { file.name.hasSuffix($0.key) }.map {
                            result.notes.contains($0.value)
                        } ?? (result.code == 0 && result.output.contains("Will create")),
                        "\(file.name): \(result.notes.split(separator: "\n").filter { $0.hasPrefix("error") })"
                    )
                    if result.code == 0 { planned += 1 }
                }
                print("\(planned) of \(Self.files.count) files for AWS are planned on moto")
                #expect(offsets.count < 14 || planned >= 39)
            }
        }
    }
}
