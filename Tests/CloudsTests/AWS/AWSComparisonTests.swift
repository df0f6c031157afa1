// SPDX-License-Identifier: Apache-2.0
import Foundation
import HTTP
import NodeTesting
import Synchronization
import TestSupport
import Testing

@testable import CommandTesting

/// The law that whatever an update writes is compared by the next plan.
@Suite(.tier(.aws))
struct AWSComparisonTests {
    /// Notes the fields that are written, and answers later listings from memory, with one field changed.
    private final class Forger: HTTPClient {
        struct State {
            var written: Set<String> = []
            /// By request; `nil` while the account is changing.
            var answers: [[UInt8]: (action: String, response: HTTPResponse)]?
            /// Such as `DescribeVolumes.size`.
            var forged = ""
        }

        let state = Mutex(State())
        private let curl = CurlClient()

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            let (action, key) = (AWSWire.action(of: request), request.body + request.url.utf8)
            let identity = key + action.utf8
            var response =
                if let known = state.withLock({ $0.answers?[identity] }) { known.response } else {
                    try await curl.send(request)
                }
            return state.withLock { state in
                if AWSWire.isWrite(action) { state.written.formUnion(Self.parameters(of: request)) }
                state.answers?[identity] = (action, response)
                guard state.forged.hasPrefix("\(action).") else { return response }
                let field = state.forged.dropFirst(action.count + 1)
                let text = String(decoding: response.body, as: UTF8.self).replacing(Self.leaf) { match in
                    let (name, value) = (match.1 ?? match.3 ?? "", match.2 ?? match.4 ?? "")
                    guard name == field else { return match.0 }
                    return match.0[..<value.startIndex] + Self.other(than: value) + match.0[value.endIndex...]
                }
                response.body = Array(text.utf8)
                return response
            }
        }

        /// The fields of listings that have the name of something that was written.
        var fields: [String] {
            let (answers, written) = state.withLock { ($0.answers ?? [:], $0.written) }
            let all = answers.values.flatMap { action, response in
                Self.names(in: response.body).filter { written.contains($0.lowercased()) }.map { "\(action).\($0)" }
            }
            return Set(all).sorted()
        }

        /// A value in XML or JSON.
        private static var leaf: Regex<(Substring, Substring?, Substring?, Substring?, Substring?)> {
            #/<(\w+)>([^<\s][^<]*)<\/|"(\w+)": ?"((?:[^"\\]|\\.)+)"/#
        }

        private static func names(in body: [UInt8]) -> [String] {
            String(decoding: body, as: UTF8.self).matches(of: leaf).map { String($0.1 ?? $0.3 ?? "") }
        }

        private static func parameters(of request: HTTPRequest) -> [String] {
            let form = String(decoding: request.body, as: UTF8.self).split(separator: "&").compactMap { pair in
                pair.prefix { $0 != "=" }.split(separator: ".").last { $0 != "member" && Int($0) == nil }.map(
                    String.init
                )
            }
            return (form + names(in: request.body)).map { $0.lowercased() }
        }

        private static func other(than value: Substring) -> String {
            Bool(String(value)).map { "\(!$0)" } ?? Int(value).map { "\($0 + 1)" } ?? "x\(value)"
        }
    }

    /// How the fields begin that a plan need not notice, by the reason.
    private static let exempt: [String: String] = [
        "it describes a machine or an image, which no update writes":
            "DescribeInstances. DescribeImages. GetCallerIdentity. DescribeAutoScalingGroups.InstanceType",
        "it is a state, or follows from a field that is compared": """
        DescribeAutoScalingGroups.AvailabilityZone DescribeEgressOnlyInternetGateways.state DescribeInternetGateways.state
        DescribeNatGateways.state DescribeNatGateways.vpcId DescribeRouteTables.state DescribeSubnets.state
        DescribeLoadBalancers.VpcId DescribeListeners.Protocol
        """,
        "it is an ID, or repeats the question": """
        DescribeAutoScalingGroups.Resource DescribeLaunchTemplateVersions.launchTemplateName DescribeListeners.LoadBalancerArn
        DescribeLifecycleHooks.AutoScalingGroupName DescribeRouteTables.routeTableId DescribeRule.Arn DescribeRule.Name
        DescribeSecret.ARN DescribeSecret.Name GetRole.Arn GetRole.RoleName GetRolePolicy.PolicyName GetRolePolicy.RoleName
        ListHostedZonesByName. ListInstanceProfiles.Arn ListResourceRecordSets.HostedZoneId
        """,
        "AWS lets nobody change it": """
        DescribeAddresses.domain DescribeListeners.Type DescribeLoadBalancers.Scheme DescribeLoadBalancers.Type GetRole.Path
        DescribeSecurityGroups.groupDescription DescribeTargetGroups.Protocol DescribeVpcs.ipv6CidrBlock
        """,
        "it is compared in another listing":
            "DescribeWarmPool. ListInstanceProfiles.AssumeRolePolicyDocument ListInstanceProfiles.Key ListInstanceProfiles.Value",
    ]

    @Test func everyFieldThatIsWrittenIsCompared() async throws {
        try await AWSBench.run { bench in
            let forger = Forger()
            bench.wire.reroute(through: forger)
            _ = try await bench.createHostedZone("example.com")
            let key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl"
            try await bench.succeed(
                "create cluster --zones us-east-1a --topology private --bastion --dns-zone example.com --ssh-public-key key"
                    + " --ssh-access 192.0.2.0/24 --set spec.nodeTerminationHandler.enabled=true"
                    + " --set spec.subnets[0].ipv6CIDR=/64#1 --set spec.subnets[1].ipv6CIDR=/64#2",
                input: key
            )
            try await bench.succeed(
                "set ig nodes spec.warmPool.minSize=1 spec.maxInstanceLifetime=48h spec.capacityRebalance=true"
            )
            try await bench.succeed("update cluster --yes")
            forger.state.withLock { $0.answers = [:] }
            try #require(await bench.succeed("update cluster") == AWSBench.unchanged)

            let fields = forger.fields
            #expect(fields.count > 100)
            let exempt = Self.exempt.values.flatMap { $0.split(whereSeparator: \.isWhitespace) }
            // Every fifth field, or all of them in a thorough run.
            let offsets = Set(Seeded.seeds(5, sample: 1).map { Int($0 % 5) })
            for (number, field) in fields.enumerated() where offsets.contains(number % 5) {
                if exempt.contains(where: field.hasPrefix) { continue }
                forger.state.withLock { $0.forged = field }
                #expect(await bench.run("update cluster").output != AWSBench.unchanged, "\(field) is not compared")
            }
        }
    }
}
