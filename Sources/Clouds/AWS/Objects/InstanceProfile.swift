// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import ClusterAPI
import Core

/// Gives machines the IAM role of the same name.
struct InstanceProfile: AWSObject {
    static let kind = "instance-profile"

    let name: String
    /// `nil` until it has been added.
    let role: String?

    var attributes: [String: AttributeValue] { role.map { ["role": IAMRole.reference($0)] } ?? [:] }

    static func all(in account: AWSAccount) async throws -> [Self] {
        async let controlPlane = named(account.names.role(.controlPlane), in: account)
        async let node = named(account.names.role(.node), in: account)
        return try await [controlPlane, node].compactMap(\.self)
    }

    func current(in account: AWSAccount) async throws -> Self? { try await Self.named(name, in: account) }

    /// CloudFormation cannot tag a profile, so its path tells whose it is.
    static func path(in region: String) -> String { "/kopslite/\(region)/" }

    private static func named(_ name: String, in account: AWSAccount) async throws -> Self? {
        let found = try await account.client.unlessAbsent {
            try await $0.call(.iam, "GetInstanceProfile", ["InstanceProfileName": .string(name)]).part(
                "InstanceProfile"
            )
        }
        guard let found, found["Path"] == path(in: account.client.region) else { return nil }
        return Self(name: name, role: found.list("Roles").first?["RoleName"])
    }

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
