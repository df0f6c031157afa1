// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import NodeAPI
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import CommandTesting

/// The plan refuses just what the stand-in for AWS refuses.
@Suite(.tier(.aws))
struct AWSLimitTests {
    private static let role = "nodes.demo.example.com"

    private static func statements(_ size: Int) -> JSONValue {
        [
            [
                "Effect": "Allow", "Action": "s3:GetObject",
                "Resource": "arn:aws:s3:::\(String(repeating: "a", count: size))",
            ]
        ]
    }

    private static func policy(_ name: String, _ size: Int) -> JSONValue {
        ["PolicyName": .string(name), "PolicyDocument": .string(IAMRole.policy(of: statements(size).array ?? []).line)]
    }

    private func withCluster(_ body: @Sendable (AWSBench) async throws -> Void) async throws {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a --yes")
            try await body(bench)
        }
    }

    private func expectRefusal(of edit: String, _ reason: String, in bench: AWSBench) async throws {
        try await bench.succeed("set cluster \(edit)")
        _ = bench.wire.takeCalls()
        for line in ["update cluster", "update cluster --yes"] {
            let result = await bench.run(line)
            #expect(result.code == 1 && result.text.contains(reason), "\(result.text)")
        }
        #expect(bench.wire.takeCalls().filter(AWSWire.isWrite) == [])
    }

    private func expectRefusal(
        _ service: AWSService,
        _ action: String,
        _ parameters: JSONValue,
        _ code: String = "LimitExceeded",
        in bench: AWSBench
    ) async {
        let failure = await #expect(throws: Failure.self) { try await bench.client.call(service, action, parameters) }
        #expect(failure?.message.contains(code) == true, "\(failure?.message ?? action)")
    }

    @Test func inlinePoliciesCountTogether() async throws {
        try await withCluster { bench in
            let role: JSONValue = ["RoleName": .string(Self.role)]
            try await bench.client.call(.iam, "PutRolePolicy", Self.policy("theirs", 6000).overlaid(with: role))
            await expectRefusal(.iam, "PutRolePolicy", Self.policy("more", 4000).overlaid(with: role), in: bench)

            try await expectRefusal(
                of: "spec.additionalPolicies.node=\(Self.statements(4000).line)",
                "in theirs), but AWS allows 10240",
                in: bench
            )
        }
    }

    @Test func aRoleTakesTenManagedPolicies() async throws {
        try await withCluster { bench in
            var arns: [JSONValue] = []
            for number in 0...10 {
                arns.append(
                    .string(
                        try await bench.client.call(.iam, "CreatePolicy", Self.policy("p\(number)", 5))["Policy", "Arn"]
                    )
                )
            }
            try await bench.succeed(
                "set cluster spec.externalPolicies={\"node\":\(JSONValue.array(arns.dropLast()).line)}"
            )
            try await bench.converge()
            await expectRefusal(
                .iam,
                "AttachRolePolicy",
                ["RoleName": .string(Self.role), "PolicyArn": arns[10]],
                in: bench
            )
            try await expectRefusal(
                of: "spec.externalPolicies={\"node\":\(JSONValue.array(arns).line)}",
                "11 managed policies, but AWS allows 10",
                in: bench
            )
        }
    }

    @Test func aGroupTakesSixtyRulesOfEachFamily() async throws {
        try await withCluster { bench in
            func access(_ count: Int) -> String {
                "spec.nodePortAccess="
                    + (1...count).map { "10.9.\($0).0/24,2001:db8:\($0)::/48" }.joined(separator: ",")
            }
            try await bench.succeed("set cluster \(access(29))")
            try await bench.converge()
            let rule: JSONValue = ["IpProtocol": "-1", "IpRanges": [["CidrIp": "10.8.0.0/16"]]]
            let group = try await bench.client.list(
                "securityGroupInfo",
                .ec2,
                "DescribeSecurityGroups",
                .ec2Filters(["group-name": [Self.role]])
            )[0]
            await expectRefusal(
                .ec2,
                "AuthorizeSecurityGroupIngress",
                ["GroupId": .string(group["groupId"]), "IpPermissions": [rule]],
                in: bench
            )
            try await expectRefusal(of: access(30), "62 old and new rules, but AWS allows 60", in: bench)
        }
    }

    @Test func tagsAndUserDataHaveLimits() async throws {
        try await withCluster { bench in
            func tagging(_ count: Int) -> JSONValue {
                [
                    "RoleName": .string(Self.role),
                    "Tags": Tags(Dictionary(uniqueKeysWithValues: (1...count).map { ("t\($0)", "") })).list(),
                ]
            }
            try await bench.client.call(.iam, "TagRole", tagging(46))
            await expectRefusal(.iam, "TagRole", tagging(47), in: bench)
            try await expectRefusal(of: "spec.cloudLabels.team=a", "51 old and new tags", in: bench)
            let template: JSONValue = [
                "LaunchTemplateName": "large",
                "LaunchTemplateData": ["UserData": .string(Data(count: 16385).base64EncodedString())],
            ]
            await expectRefusal(.ec2, "CreateLaunchTemplate", template, "InvalidUserData", in: bench)
        }
    }
}
