// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The machines' network, whose description also names the state store.
enum VPC: DigitalOceanKind {
    static let path = "vpcs"
    static let schema = KindSchema(
        "vpc",
        terraform: nil,
        deletion: .last,
        [
            Attribute("name"), Attribute("region", .text, .refused("spec.subnets[0].zone")),
            Attribute("ip_range", .text, .refused("spec.networkCIDR")),
        ]
    )

    static func resource(_ document: JSONValue, in account: DigitalOceanAccount) -> Resource? {
        let name = "vpc-\(account.names.dashed)"
        let isOwn = OwnerMark(document["description"]?.string, of: account.cluster) != nil
        return isOwn || document.text("name") == name
            ? found(name, id: document.text("id"), document, isOwn: isOwn) : nil
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in account: DigitalOceanAccount
    ) async throws {
        try await account.call("PATCH", "\(path)/\(found.id)", body: ["name": .string(resource.name)])
    }

    /// The first VPC of a region becomes its default and cannot be deleted, so it is handed over to the account.
    static func delete(_ found: Resource, in account: DigitalOceanAccount) async throws {
        guard found.document["default"] == true else { return try await remove(found, in: account) }
        try await account.call(
            "PATCH",
            "\(path)/\(found.id)",
            body: ["name": "default-\(found["region"])", "description": "The default of its region"]
        )
    }
}
