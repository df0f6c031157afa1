// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// A kind that follows the conventions of DigitalOcean's API.
protocol DigitalOceanKind: CloudKind where Account == DigitalOceanAccount {
    /// The path of its collection, which is also the member that holds a list.
    static var path: String { get }

    /// A listed object; `nil` if it is neither the cluster's nor in its way.
    static func resource(_ document: JSONValue, in account: DigitalOceanAccount) -> Resource?
}

extension DigitalOceanKind {
    static func list(in account: DigitalOceanAccount) async throws -> [Resource] {
        try await account.list(path, path).compactMap { resource($0, in: account) }
    }

    static func create(_ resource: Resource, in account: DigitalOceanAccount) async throws {
        try await account.call("POST", path, body: whole(resource))
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in account: DigitalOceanAccount
    ) async throws {
        try await account.call("PUT", "\(path)/\(found.id)", body: whole(resource))
    }

    static func delete(_ found: Resource, in account: DigitalOceanAccount) async throws {
        try await remove(found, in: account)
    }

    /// Deletes an object once nothing holds it, and waits until it is gone.
    static func remove(_ found: Resource, in account: DigitalOceanAccount) async throws {
        try await account.calls.whileBusy {
            try await unlessAbsent { try await account.call("DELETE", "\(path)/\(found.id)") }
        }
        try await account.calls.wait(until: "it is gone") {
            try await unlessAbsent { try await account.call("GET", "\(path)/\(found.id)") } == nil
        }
    }

    /// The request, with what the model has added to the attributes.
    static func whole(_ resource: Resource) -> JSONValue {
        .object((resource.document.object ?? [:]).merging(resource.creationMembers) { $1 })
    }

    /// An object whose region is its slug, as in requests.
    static func flattened(_ document: JSONValue) -> JSONValue {
        var flat = document
        flat["region"] = document["region"]?["slug"] ?? document["region"]
        return flat
    }
}
