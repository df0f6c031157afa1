// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudClients
import CloudObjects
import Core
import NodeAPI

/// A managed policy that holds our statements until the commit, for a role whose inline policies have no room for them.
struct TakeoverPolicy: AWSObject {
    static let kind = "iam-policy"
    static let immutable: Set = ["policy"]

    let role: String
    let policy: JSONValue
    var isAttached = true

    static func name(for role: String) -> String { "kopslite-takeover.\(role)" }

    var name: String { Self.name(for: role) }

    var attributes: [String: AttributeValue] {
        ["role": IAMRole.reference(role), "policy": .text(policy.line), "attached": .text("\(isAttached)")]
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        guard account.adoptsFromKops else { return [] }
        var all: [Self] = []
        for role in [account.names.iamRole(.controlPlane), account.names.iamRole(.node)] {
            let arn = try await arn(for: role, in: account)
            let query: JSONValue = ["PolicyArn": .string(arn), "VersionId": "v1"]
            let isAttached = try await IAMRole.attachedPolicies(of: role, in: account).contains(arn)
            do {
                guard
                    let found = try await account.client.unlessAbsent({
                        try await $0.call(.iam, "GetPolicyVersion", query)
                    })
                else { continue }
                all.append(
                    Self(
                        role: role,
                        policy: IAMRole.document(found.part("PolicyVersion", "Document")),
                        isAttached: isAttached
                    )
                )
            } catch let failure as Failure where failure.isCloudDenial && !isAttached {
                // Most takeovers need no such policy, and so no permission for it. IAM refuses a second one of a name.
            }
        }
        return all
    }

    private static func arn(for role: String, in account: AWSAccount) async throws -> String {
        "arn:aws:iam::\(try await account.number()):policy/\(name(for: role))"
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if found == nil {
            try await account.client.call(
                .iam,
                "CreatePolicy",
                ["PolicyName": .string(name), "PolicyDocument": .string(policy.line)]
            )
        }
        let arn = try await Self.arn(for: role, in: account)
        try await account.client.call(.iam, "AttachRolePolicy", ["RoleName": .string(role), "PolicyArn": .string(arn)])
    }

    func remove(in account: AWSAccount) async throws {
        let arn = JSONValue.string(try await Self.arn(for: role, in: account))
        try await account.client.unlessAbsent {
            try await $0.call(.iam, "DetachRolePolicy", ["RoleName": .string(role), "PolicyArn": arn])
        }
        try await account.client.call(.iam, "DeletePolicy", ["PolicyArn": arn])
    }
}
