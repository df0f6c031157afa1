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
        return isOwn || document.text("name") == name && document.text("id") != account.networkID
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

    /// Throws unless the existing VPC in a spec fits it, or a new one would overlap no other of the account's.
    static func requireRoom(for model: LaunchModel, in account: DigitalOceanAccount) async throws {
        let (stated, range, own) = (model.spec.networkID, model.cluster.networkCIDR, model.all(Self.self).first)
        if let own, stated != nil { throw own.refusal(ofNetwork: stated, insteadOf: own.id) }
        // Another VPC would replace every droplet at once.
        if let droplet = model.all(Droplet.self).first(where: { $0.document.text("vpc_uuid") != stated ?? own?.id }) {
            throw droplet.refusal(ofNetwork: stated, insteadOf: droplet.document.text("vpc_uuid"))
        }
        guard own == nil else { return }
        let all = try await account.list(path, path)
        if let stated { return try check(all.first { $0.text("id") == stated }, is: stated, of: model) }
        let taken = all.compactMap { vpc in IPv4CIDR(vpc.text("ip_range")).map { (name: vpc.text("name"), range: $0) } }
        guard let rival = taken.first(where: { $0.range.overlaps(range) }) else { return }
        let around = IPv4CIDR(containing: range.base, prefix: range.prefix - 4)
        let free = (0..<16).compactMap { around.subnet(addingBits: 4, number: $0) }.first { part in
            !taken.contains { $0.range.overlaps(part) }
        }
        throw Failure.cloudRefused(
            "spec.networkCIDR: \(range) overlaps \(rival.range) of the VPC \(rival.name), and no two of an account may",
            hint: "choose a free range\(free.map { " such as \($0)" } ?? ""), or name an existing VPC in spec.networkID"
        )
    }

    private static func check(_ vpc: JSONValue?, is id: String, of model: LaunchModel) throws {
        guard let vpc else {
            throw Failure.cloudRefused(
                "spec.networkID: there is no VPC \(id)",
                hint: "use an ID that doctl vpcs list shows"
            )
        }
        if vpc.text("description").hasPrefix("kopslite ") {
            throw Failure.cloudRefused(
                "spec.networkID: \(vpc.text("name")) is deleted with the cluster that has created it",
                hint: "name a VPC that belongs to no cluster"
            )
        }
        for (field, member, stated) in [
            ("subnets[0].zone", "region", model.spec.subnets[0].zone),
            ("networkCIDR", "ip_range", "\(model.cluster.networkCIDR)"),
        ] where vpc.text(member) != stated {
            throw Failure.cloudRefused(
                "spec.\(field): the VPC \(vpc.text("name")) has \(vpc.text(member)), not \(stated)",
                hint: "correct the spec"
            )
        }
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
