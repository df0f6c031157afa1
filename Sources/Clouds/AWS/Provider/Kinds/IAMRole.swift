// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudClients
import CloudObjects
import ClusterAPI
import Core

/// What a role's machines, or the pods of a service account, may do: an IAM role with one inline policy of the same name.
struct IAMRole: AWSObject, Tagged {
    static let kind = "iam-role"
    static let trustsCreation = true
    /// The tag with the name of the service account that a role is for.
    static let serviceAccountTag = "service-account.kops.k8s.io/name"
    /// The tag of a role that has kops' second inline policy.
    static let additionalTag = "kopslite.io/additional-policy"
    static let ec2Trust: JSONValue = [
        "Version": "2012-10-17",
        "Statement": [["Effect": "Allow", "Principal": ["Service": "ec2.amazonaws.com"], "Action": "sts:AssumeRole"]],
    ]

    let name: String
    var trust = Self.ec2Trust
    /// `nil` until it has been added.
    var policy: JSONValue?
    /// The ARNs of the managed policies that it also has.
    var attached: Set<String>
    /// The ARN of the policy that limits all others.
    var boundary: String?
    var tags: Tags
    /// The name of the provider whose tokens it takes, without which it would not be found again.
    var provider: String?
    /// The second inline policy, in which a role that has come from kops keeps `additionalPolicies`.
    var additional: JSONValue?

    static func additionalName(of role: String) -> String { "additional.\(role)" }

    static func policy(of statements: [JSONValue]) -> JSONValue {
        ["Version": "2012-10-17", "Statement": .array(statements)]
    }

    var attributes: [String: AttributeValue] {
        var attributes: [String: AttributeValue] = [
            "trust": .text(trust.line), "tags": tags.attribute,
            "managed-policies": .stated(["attached": .set(attached), "boundary": boundary.map(AttributeValue.text)]),
        ]
        attributes["policy"] = policy.map { .text($0.line) }
        attributes["additional-policy"] = additional.map { .text($0.line) }
        attributes["provider"] = provider.map(OIDCProvider.reference)
        return attributes
    }

    /// IAM cannot filter by tag, but the names are known.
    static func all(in account: AWSAccount) async throws -> [Self] {
        async let controlPlane = named(account.names.iamRole(.controlPlane), in: account)
        async let node = named(account.names.iamRole(.node), in: account)
        return try await [controlPlane, node].compactMap(\.self)
    }

    /// The roles of service accounts; an operator whose cluster has none need not be allowed to list roles.
    static func all(trusting providers: [String], in account: AWSAccount) async throws -> [Self] {
        guard !providers.isEmpty else { return [] }
        let listed: [AWSAnswer]
        do {
            listed = try await account.client.list("Roles", .iam, "ListRoles", ["MaxItems": 1000])
        } catch let failure as Failure where failure.isCloudDenial {
            await account.note(unlistedRoles: failure)
            return []
        }
        var roles: [Self] = []
        for role in listed where providers.contains(provider(in: document(role.part("AssumeRolePolicyDocument"))) ?? "")
        {
            if let own = try await named(role["RoleName"], in: account), own.tags.values[serviceAccountTag] != nil {
                roles.append(own)
            }
        }
        return roles
    }

    private static func provider(in trust: JSONValue) -> String? {
        let arn = trust["Statement"]?.array?.last?["Principal"]?["Federated"]?.string
        return arn?.split(separator: ":oidc-provider/").last.map(String.init)
    }

    func current(in account: AWSAccount) async throws -> Self? { try await Self.named(name, in: account) }

    private static func named(_ name: String, in account: AWSAccount) async throws -> Self? {
        let role = try await account.client.unlessAbsent {
            try await $0.call(.iam, "GetRole", ["RoleName": .string(name)]).part("Role")
        }
        guard let role else { return nil }
        guard account.owns(global: role.tags) else {
            await account.note(taken: reference(name))
            return nil
        }
        var policy: JSONValue?
        var additional: JSONValue?
        var attached: Set<String> = []
        if !account.isForDeletion {
            async let managed = Self.attachedPolicies(of: name, in: account)
            policy = try await inlinePolicy(name, of: name, in: account)
            if account.adoptsFromKops || role.tags[additionalTag] != nil {
                additional = try await inlinePolicy(additionalName(of: name), of: name, in: account)
            }
            attached = try await managed.filter { !$0.hasSuffix("/\(TakeoverPolicy.name(for: name))") }
        }
        let boundary = role["PermissionsBoundary", "PermissionsBoundaryArn"]
        return Self(
            name: name,
            trust: document(role.part("AssumeRolePolicyDocument")),
            policy: policy,
            attached: attached,
            boundary: boundary.isEmpty ? nil : boundary,
            tags: Tags(role.tags),
            provider: provider(in: document(role.part("AssumeRolePolicyDocument"))),
            additional: additional
        )
    }

    static func inlinePolicy(_ name: String, of role: String, in account: AWSAccount) async throws -> JSONValue? {
        try await account.client.unlessAbsent {
            let found = try await $0.call(
                .iam,
                "GetRolePolicy",
                ["RoleName": .string(role), "PolicyName": .string(name)]
            )
            return document(found.part("PolicyDocument"))
        }
    }

    static func attachedPolicies(of name: String, in account: AWSAccount) async throws -> Set<String> {
        let attached = try await account.client.unlessAbsent {
            try await $0.list("AttachedPolicies", .iam, "ListAttachedRolePolicies", ["RoleName": .string(name)])
        }
        return Set((attached ?? []).map { $0["PolicyArn"] })
    }

    static func document(_ found: AWSAnswer) -> JSONValue {
        (try? JSONValue(parsing: Array(found.document.utf8))) ?? .string(found.text)
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if let found {
            // Before the tag by which it is found.
            if additional == nil, found.additional != nil {
                try await deletePolicy(Self.additionalName(of: name), account)
            }
            try await account.retag("Role", name, from: found.tags, to: tags)
            if changed.contains("trust") {
                try await call("UpdateAssumeRolePolicy", ["PolicyDocument": .string(trust.line)], account)
            }
            if boundary != found.boundary {
                try await call("\(boundary == nil ? "Delete" : "Put")RolePermissionsBoundary", bounded([:]), account)
            }
        } else {
            let role: JSONValue = ["AssumeRolePolicyDocument": .string(trust.line), "Tags": tags.list()]
            try await call("CreateRole", bounded(role), account)
        }
        try await detach(found?.attached.subtracting(attached) ?? [], account)
        for arn in attached.subtracting(found?.attached ?? []).sorted() {
            try await call("AttachRolePolicy", ["PolicyArn": .string(arn)], account)
        }
        var writes = [
            (field: "policy", name: name, document: policy),
            ("additional-policy", Self.additionalName(of: name), additional),
        ]
        // IAM limits their sum at every moment.
        if additional?.policySize ?? 0 < found?.additional?.policySize ?? 0 { writes.reverse() }
        for (field, name, document) in writes where changed.contains(field) {
            guard let document else { continue }
            try await call(
                "PutRolePolicy",
                ["PolicyName": .string(name), "PolicyDocument": .string(document.line)],
                account
            )
        }
    }

    func deletePolicy(_ name: String, _ account: AWSAccount) async throws {
        try await account.client.unlessAbsent { _ in
            try await call("DeleteRolePolicy", ["PolicyName": .string(name)], account)
        }
    }

    func remove(in account: AWSAccount) async throws {
        try await deletePolicy(name, account)
        if tags.values[Self.additionalTag] != nil { try await deletePolicy(Self.additionalName(of: name), account) }
        try await detach(attached, account)
        do {
            try await call("DeleteRole", [:], account)
        } catch let failure as Failure where failure.code == "aws-in-use" {
            // Few roles have anything else, so that is only looked for now.
            try await requireNothingOfOthers(account)
            let policies = try await Self.attachedPolicies(of: name, in: account)
            if !account.isForDeletion, !policies.isEmpty {
                let message = "the policies \(policies.sorted().joined(separator: ", ")) are still attached"
                throw Failure(.waiting, code: "aws-in-use", message, hint: "detach them from the role, and try again")
            }
            try await detach(policies, account)
            try await call("DeleteRole", [:], account)
        }
    }

    /// An inline policy would be lost with the role, so its author has to delete it.
    private func requireNothingOfOthers(_ account: AWSAccount) async throws {
        let role: JSONValue = ["RoleName": .string(name)]
        let policies = try await account.client.list("PolicyNames", .iam, "ListRolePolicies", role).map(\.text)
        let profiles = try await account.client.list("InstanceProfiles", .iam, "ListInstanceProfilesForRole", role)
        let others =
            policies.filter { $0 != name }.map { "the inline policy \($0)" }
            + profiles.map { $0["InstanceProfileName"] }.filter { $0 != name }.map { "the instance profile \($0)" }
        guard !others.isEmpty else { return }
        let message = "somebody else has added \(others.joined(separator: " and "))"
        throw Failure(.permanent, code: "aws-in-use", message, hint: "remove that from the role, and try again")
    }

    /// Adds the boundary to the parameters of a call, or to the properties in CloudFormation.
    func bounded(_ parameters: JSONValue) -> JSONValue {
        var parameters = parameters
        parameters["PermissionsBoundary"] = boundary.map(JSONValue.string)
        return parameters
    }

    private func detach(_ policies: Set<String>, _ account: AWSAccount) async throws {
        for arn in policies.sorted() {
            try await account.client.unlessAbsent { _ in
                try await call("DetachRolePolicy", ["PolicyArn": .string(arn)], account)
            }
        }
    }

    private func call(_ action: String, _ parameters: JSONValue, _ account: AWSAccount) async throws {
        var parameters = parameters
        parameters["RoleName"] = .string(name)
        try await account.client.call(.iam, action, parameters)
    }
}

extension AWSAccount {
    /// The tag that tells the IAM resources of clusters with one name apart.
    static let regionTag = "kopslite.io/region"

    nonisolated func owns(global tags: [String: String]) -> Bool {
        let region = tags[Self.regionTag] ?? (adoptsFromKops ? client.region : nil)
        return tags[AWSNames.clusterTag] == names.cluster && region == client.region
    }

    /// Changes the tags of a resource of IAM.
    nonisolated func retag(_ type: String, _ name: String, from old: Tags, to new: Tags) async throws {
        if !new.isPart(of: old) {
            try await client.call(.iam, "Tag\(type)", ["\(type)Name": .string(name), "Tags": new.list()])
        }
        let surplus = old.keys(besides: new)
        guard !surplus.isEmpty else { return }
        try await client.call(.iam, "Untag\(type)", ["\(type)Name": .string(name), "TagKeys": .array(surplus)])
    }
}

extension JSONValue {
    /// The size of a policy, for which IAM counts no white space.
    var policySize: Int { line.count { !$0.isWhitespace } }

    /// The document in one line, with sorted keys.
    var line: String { String(decoding: (try? encoded(pretty: false)) ?? [], as: UTF8.self) }
}
