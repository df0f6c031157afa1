// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core
import FoundationEssentials
import StateStore

/// The roles' reader keys in Secrets Manager; plans compare their IDs, which the secret's description lists.
struct KeySecret: AWSObject, Tagged {
    static let kind = "secret"

    let name: String
    let summary: String
    var tags: Tags
    var keys: RoleKeys?
    /// What the tags of ``DiscoveryStore`` name; they are not among the ``tags``.
    var discoveryLocations: [DiscoveryLocation] = []
    /// Whether somebody else has written its current value.
    var isOverwritten = false
    /// Whether the keys are yet to be created.
    var awaitsKeys = false

    var attributes: [String: AttributeValue] {
        let keys = isOverwritten ? "written by somebody else" : summary
        return ["keys": awaitsKeys ? .unknown(keys) : .text(keys), "tags": tags.attribute]
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        let name = account.names.keys
        let found = try await account.client.unlessAbsent {
            try await $0.secrets("DescribeSecret", ["SecretId": .string(name)])
        }
        guard let found, found["DeletedDate"] ?? .null == .null else { return [] }
        let pairs = (found["Tags"]?.array ?? []).map { ($0["Key"]?.string ?? "", $0["Value"]?.string ?? "") }
        let tags = Tags(Dictionary(pairs.filter { !$0.0.hasPrefix(DiscoveryStore.tagPrefix) }) { $1 })
        guard tags.values[AWSNames.clusterTag] == account.names.cluster else {
            await account.note(taken: reference(name))
            return []
        }
        let locations = pairs.filter { $0.0.hasPrefix(DiscoveryStore.tagPrefix) }.compactMap { DiscoveryLocation($0.1) }
        let summary = found["Description"]?.string ?? ""
        // A version is named after its writer's token: ours are in upper case, those of AWS' tools in lower case.
        let current = found["VersionIdsToStages"]?.object?.first { $1.array?.contains("AWSCURRENT") == true }?.key
        let isOverwritten = current?.contains(where: \.isLowercase) == true
        return [
            Self(name: name, summary: summary, tags: tags, discoveryLocations: locations, isOverwritten: isOverwritten)
        ]
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        let (client, id) = (account.client, JSONValue.string(name))
        if changed.contains("keys"), let keys {
            var secret: JSONValue = [
                "Description": .string(summary), "SecretString": .string(try keys.encoded()),
                "ClientRequestToken": .string(UUID().uuidString),
            ]
            if found == nil { (secret["Name"], secret["Tags"]) = (id, tags.list()) } else { secret["SecretId"] = id }
            try await client.secrets(found == nil ? "CreateSecret" : "UpdateSecret", secret)
        }
        guard let found, changed.contains("tags") else { return }
        try await client.secrets("TagResource", ["SecretId": id, "Tags": tags.list()])
        let surplus = found.tags.keys(besides: tags)
        if !surplus.isEmpty { try await client.secrets("UntagResource", ["SecretId": id, "TagKeys": .array(surplus)]) }
    }

    /// The keyring has the keys too, and a secret that can be recovered would keep its name.
    func remove(in account: AWSAccount) async throws {
        try await account.client.secrets(
            "DeleteSecret",
            ["SecretId": .string(name), "ForceDeleteWithoutRecovery": true]
        )
    }
}
