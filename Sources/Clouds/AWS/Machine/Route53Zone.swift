// SPDX-License-Identifier: Apache-2.0
import Core
package import Platform

/// A hosted zone of Route 53, which applies a batch of changes as a whole, and deletes only a set that is exactly as given.
package struct Route53Zone: DNSZone {
    package let id, name: String
    private let client: AWSClient

    package init(id: String, name: String, client: AWSClient) { (self.id, self.name, self.client) = (id, name, client) }

    /// Route 53 allows an account five requests a second, so names below a common one are read with one listing.
    package func records(named names: [String]) async throws -> [RecordSet] {
        guard var common = names.first?.split(separator: ".") else { return [] }
        while !names.allSatisfy({ Self.isAtOrBelow(common.joined(separator: "."), $0) }), !common.isEmpty {
            common.removeFirst()
        }
        let start = common.count > name.split(separator: ".").count ? common.joined(separator: ".") : name
        return try await listing(from: start).map(Self.set).filter { names.contains($0.name) }
    }

    private static func isAtOrBelow(_ ancestor: String, _ name: String) -> Bool { ".\(name)".hasSuffix(".\(ancestor)") }

    /// The sets at and below a name, which follow each other, and some more.
    private func listing(from start: String) async throws -> [AWSAnswer] {
        var query = ["name": "\(start).", "maxitems": "300"]
        var found: [AWSAnswer] = []
        while true {
            let page = try await client.route53("ListResourceRecordSets", "hostedzone/\(id)/rrset", query: query)
            guard page["IsTruncated"] == "false" || !page["NextRecordName"].isEmpty else {
                throw AWSClient.unusable("ListResourceRecordSets", .route53)
            }
            found += page.list("ResourceRecordSets")
            guard page["IsTruncated"] == "true", Self.isAtOrBelow("\(start).", page["NextRecordName"]) else {
                return found
            }
            (query["name"], query["type"]) = (page["NextRecordName"], page["NextRecordType"])
            query["identifier"] = page["NextRecordIdentifier"].isEmpty ? nil : page["NextRecordIdentifier"]
        }
    }

    /// An alias, or a set with a routing policy, is never ours, and so gets a value that no address equals.
    private static func set(_ found: AWSAnswer) -> RecordSet {
        let others = [found["AliasTarget", "DNSName"], found["SetIdentifier"]].filter { !$0.isEmpty }.map { "(\($0))" }
        return RecordSet(
            name: found["Name"],
            type: found["Type"],
            ttl: Int(found["TTL"]) ?? 0,
            values: found.list("ResourceRecords").map { $0["Value"] } + others
        )
    }

    /// The lists keep the order of elements that the schema demands.
    package func replace(_ old: [RecordSet], with new: [RecordSet]) async throws {
        let changes = (old.map { ("DELETE", $0) } + new.map { ("CREATE", $0) }).map { action, set -> JSONValue in
            let values = JSONValue.array(set.values.map { ["ResourceRecord": ["Value": .string($0)]] })
            let record: JSONValue = [
                ["Name": "\(set.name)."], ["Type": .string(set.type)], ["TTL": .int(set.ttl)],
                ["ResourceRecords": values],
            ]
            return ["Change": ["Action": .string(action), "ResourceRecordSet": record]]
        }
        try await client.route53(
            "ChangeResourceRecordSets",
            "hostedzone/\(id)/rrset/",
            document: ["ChangeBatch": ["Changes": .array(changes)]]
        )
    }
}
