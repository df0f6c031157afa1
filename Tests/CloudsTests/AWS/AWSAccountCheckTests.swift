// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import ObjectStores
import TestSupport
import Testing

@testable import AWSMachine
@testable import CommandTesting

/// Permissions and quotas in the plan, against moto, which does not enforce them here.
@Suite(.tier(.aws))
struct AWSAccountCheckTests {
    private static let allButPassing = #"{"Effect": "Allow", "NotAction": "iam:PassRole", "Resource": "*"}"#
    private static let limited =
        #"{"Effect": "Allow", "Action": "iam:PassRole", "Resource": "arn:aws:iam::*:role/*.com"}"#

    @discardableResult
    private func call(
        _ bench: AWSBench,
        _ service: AWSService,
        _ action: String,
        _ parameters: JSONValue
    ) async throws -> AWSAnswer {
        let context = StoreContext(http: CurlClient(), environment: bench.environment)
        return try await AWSClient(region: "us-east-1", context: context).call(service, action, parameters)
    }

    private func policy(_ statement: String) -> JSONValue {
        .string(#"{"Version": "2012-10-17", "Statement": [\#(statement)]}"#)
    }

    /// The same world for a session of a role with a path, which may do everything but pass roles.
    private func signIn(to bench: AWSBench) async throws -> AWSBench {
        let trust = policy(#"{"Effect": "Allow", "Principal": {"AWS": "*"}, "Action": "sts:AssumeRole"}"#)
        let role: JSONValue = ["RoleName": "admin", "Path": "/team/", "AssumeRolePolicyDocument": trust]
        let arn = try await call(bench, .iam, "CreateRole", role)["Role", "Arn"]
        let own: JSONValue = ["RoleName": "admin", "PolicyName": "own", "PolicyDocument": policy(Self.allButPassing)]
        try await call(bench, .iam, "PutRolePolicy", own)
        let request: JSONValue = ["RoleArn": .string(arn), "RoleSessionName": "ann"]
        let keys = try await call(bench, .sts, "AssumeRole", request).part("Credentials")
        var session = bench
        session.variables = [
            "AWS_ACCESS_KEY_ID": keys["AccessKeyId"], "AWS_SECRET_ACCESS_KEY": keys["SecretAccessKey"],
            "AWS_SESSION_TOKEN": keys["SessionToken"],
        ]
        return session
    }

    @Test("a missing permission is refused with its statement, and a doubtful one is not") func permissions()
        async throws
    {
        try await AWSBench.run { bench in
            let session = try await signIn(to: bench)
            try await session.succeed("create cluster --zones us-east-1c")
            let refused = await session.run("update cluster --yes")
            #expect(refused.notes.contains(#""Action": ["iam:PassRole"]"#), "\(refused.text)")
            #expect(try await bench.left() == ["admin"])
            for preview in ["update cluster", "reconcile cluster"] {
                #expect(try await session.succeed(preview).contains("the caller lacks iam:PassRole"))
            }

            var skipping = session
            skipping.variables["KOPSLITE_SKIP_AWS_CHECKS"] = "1"
            #expect(try await !skipping.succeed("update cluster").contains("the caller lacks"))
            for denied in ["SimulatePrincipalPolicy", "ListRolePolicies"] {
                bench.wire.inject(AWSWire.Faults(denied: denied))
                let plan = try await session.succeed("update cluster")
                #expect(!plan.contains("the caller lacks") && plan.contains("could not be checked"))
            }
            bench.wire.inject(AWSWire.Faults(denied: "GetCallerIdentity"))
            await session.run("update cluster").expectRefusal("sts:GetCallerIdentity")
            bench.wire.inject(AWSWire.Faults())

            let managed: JSONValue = ["PolicyName": "passing", "PolicyDocument": policy(Self.limited)]
            let arn = try await call(bench, .iam, "CreatePolicy", managed)["Policy", "Arn"]
            try await call(bench, .iam, "AttachRolePolicy", ["RoleName": "admin", "PolicyArn": .string(arn)])
            #expect(try await session.succeed("update cluster").contains("the caller may lack iam:PassRole"))
        }
    }

    @Test("a full quota is refused, unless it has been raised or cannot be read") func quotas() async throws {
        try await AWSBench.run { bench in
            func setQuotas(to limit: Int) async throws {
                _ = try await CurlClient().send(HTTPRequest(url: "\(bench.endpoint)/quotas?\(limit)"))
            }
            try await bench.succeed("create cluster --zones us-east-1c --topology private")
            try await setQuotas(to: 5)
            for _ in 1...5 { try await call(bench, .ec2, "AllocateAddress", ["Domain": "vpc"]) }
            let addresses = await bench.run("update cluster --yes")
            #expect(addresses.notes.contains("5 of the 5 Elastic IPs"), "\(addresses.text)")
            // The region also has its default VPC.
            for _ in 1...4 { try await call(bench, .ec2, "CreateVpc", ["CidrBlock": "10.0.0.0/16"]) }
            let networks = await bench.run("update cluster --yes")
            #expect(networks.notes.contains("5 of the 5 VPCs"), "\(networks.text)")
            #expect(try await bench.left().count == 9)
            let preview = try await bench.succeed("update cluster")
            #expect(preview.contains("5 of the 5 VPCs") && preview.contains("5 of the 5 Elastic IPs"))

            bench.wire.inject(AWSWire.Faults(denied: "GetServiceQuota"))
            #expect(try await !bench.succeed("update cluster").contains("a quota is too low"))
            bench.wire.inject(AWSWire.Faults())
            try await setQuotas(to: 6)
            #expect(try await !bench.succeed("update cluster").contains("a quota is too low"))
        }
    }
}
