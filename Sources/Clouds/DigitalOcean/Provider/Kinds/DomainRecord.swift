// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The API's name in DigitalOcean's DNS: an `A` record for each address, and a `TXT` record that marks them as the cluster's.
enum DomainRecord: CloudKind {
    static let schema = KindSchema(
        "dns-record",
        terraform: nil,
        [Attribute("domain", .text, .replace), Attribute("addresses", .references)]
    )

    /// Those in the domains that contain the cluster's name; a token without that scope sees none.
    static func list(in account: DigitalOceanAccount) async throws -> [Resource] {
        var names: [Resource] = []
        for domain in try await domains(in: account) {
            for (name, records) in try await Dictionary(
                grouping: account.list("domain_records", "domains/\(domain)/records"),
                by: { $0.text("name") }
            ) {
                let marks = records.filter {
                    $0["type"] == "TXT" && OwnerMark($0.text("data"), of: account.cluster) != nil
                }
                let addresses = records.filter { ["A", "CNAME"].contains($0.text("type")) }
                guard !marks.isEmpty || !addresses.isEmpty else { continue }
                let whole = name == "@" ? domain : "\(name).\(domain)"
                let document: JSONValue = [
                    "domain": .string(domain), "addresses": .array(addresses.compactMap { $0["data"] }),
                    "records": .array(addresses + marks),
                ]
                names.append(found(whole, id: "\(name) in \(domain)", document, isOwn: !marks.isEmpty))
            }
        }
        return names
    }

    static func domains(in account: DigitalOceanAccount) async throws -> [String] {
        try await unlessHidden { try await account.list("domains", "domains") }?.map { $0.text("name") }.filter {
            ".\(account.cluster)".hasSuffix(".\($0)")
        } ?? []
    }

    /// The mark comes first, so that no address is ever there without it.
    static func create(_ resource: Resource, in account: DigitalOceanAccount) async throws {
        try await add("TXT", OwnerMark(account.cluster, resource.name).description, to: resource, in: account)
        try await update(resource, changing: [], over: declared(resource.name, [:]), in: account)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in account: DigitalOceanAccount
    ) async throws {
        var missing: Set<String> = []
        for id in resource.document.list("addresses").compactMap(\.string) {
            let isBalancer = account.ids.object(withID: id)?.kind == LoadBalancer.schema.kind
            missing.insert(
                isBalancer
                    ? try await LoadBalancer.address(of: id, in: account)
                    : try await Droplet.publicAddress(of: id, in: account)
            )
        }
        let surplus = found.document.list("records").filter {
            $0["type"] != "TXT" && missing.remove($0.text("data")) == nil
        }
        // New addresses come first, so that the name never leads nowhere.
        for address in missing.sorted() { try await add("A", address, to: resource, in: account) }
        try await remove(surplus, of: found, in: account)
    }

    static func delete(_ found: Resource, in account: DigitalOceanAccount) async throws {
        try await remove(found.document.list("records"), of: found, in: account)
    }

    private static func add(
        _ type: String,
        _ data: String,
        to resource: Resource,
        in account: DigitalOceanAccount
    ) async throws {
        let domain = resource["domain"]
        let name = resource.name == domain ? "@" : String(resource.name.dropLast(domain.count + 1))
        try await account.call(
            "POST",
            "domains/\(domain)/records",
            body: ["type": .string(type), "name": .string(name), "data": .string(data), "ttl": 60]
        )
    }

    private static func remove(_ records: [JSONValue], of found: Resource, in account: DigitalOceanAccount) async throws
    {
        for record in records {
            try await unlessAbsent {
                try await account.call("DELETE", "domains/\(found["domain"])/records/\(record.number("id"))")
            }
        }
    }
}
