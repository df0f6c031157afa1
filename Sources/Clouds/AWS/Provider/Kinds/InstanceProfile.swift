// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// Gives machines the IAM role of the same name.
struct InstanceProfile: AWSObject, Linkable {
    static let kind = "instance-profile"
    static let terraformType = "aws_iam_instance_profile"
    static let cloudFormationType = "IAM::InstanceProfile"

    let name: String
    /// `nil` until it has been added.
    let role: String?

    var attributes: [String: AttributeValue] { role.map { ["role": IAMRole.reference($0)] } ?? [:] }

    static func all(in account: AWSAccount) async throws -> [Self] {
        let (path, names) = (path(in: account.client.region), InstanceRole.allCases.map(account.names.iamRole))
        return try await account.client
            .list("InstanceProfiles", .iam, "ListInstanceProfiles", ["PathPrefix": .string(path)])
            .filter { $0["Path"] == path && names.contains($0["InstanceProfileName"]) }
            .map { Self(name: $0["InstanceProfileName"], role: $0.list("Roles").first?["RoleName"]) }
    }

    /// The profiles that kops has made for some of the cluster's roles, which keep their path and are known by their tags.
    static func fromKops(for roles: [String], in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        for name in roles {
            let found = try await account.client.unlessAbsent {
                try await $0.call(.iam, "GetInstanceProfile", ["InstanceProfileName": .string(name)]).part(
                    "InstanceProfile"
                )
            }
            guard let found, account.names.owns(found.tags) else { continue }
            all.append(Self(name: name, role: found.list("Roles").first?["RoleName"]))
        }
        return all
    }

    /// CloudFormation cannot tag a profile, so its path tells whose it is.
    static func path(in region: String) -> String { "/kopslite/\(region)/" }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if found == nil {
            let path = JSONValue.string(Self.path(in: account.client.region))
            try await account.client.call(
                .iam,
                "CreateInstanceProfile",
                ["InstanceProfileName": .string(name), "Path": path]
            )
        }
        try await found?.call("RemoveRoleFromInstanceProfile", account)
        try await call("AddRoleToInstanceProfile", account)
    }

    func remove(in account: AWSAccount) async throws {
        try await account.client.unlessAbsent { _ in try await call("RemoveRoleFromInstanceProfile", account) }
        try await account.client.call(.iam, "DeleteInstanceProfile", ["InstanceProfileName": .string(name)])
    }

    private func call(_ action: String, _ account: AWSAccount) async throws {
        guard let role else { return }
        try await account.client.call(.iam, action, ["InstanceProfileName": .string(name), "RoleName": .string(role)])
    }
}
