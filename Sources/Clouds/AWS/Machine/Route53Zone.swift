// SPDX-License-Identifier: Apache-2.0
import Core
package import Platform

/// A hosted zone of Route 53, which applies a batch of changes as a whole, and deletes only a set that is exactly as given.
package struct Route53Zone: DNSZone {
    package let id, name: String
    private let client: AWSClient

    package init(id: String, name: String, client: AWSClient) { (self.id, self.name, self.client) = (id, name, client) }

    package func records(named names: [String]) async throws -> [RecordSet] {
        var sets: [RecordSet] = []
        for name in names {
            // The listing starts at the name, and goes on with others.
            let page = try await client.route53(
                "ListResourceRecordSets",
                "hostedzone/\(id)/rrset",
                query: ["name": "\(name).", "maxitems": "20"]
            )
            sets += page.list("ResourceRecordSets").filter { $0["Name"] == "\(name)." }.map { found in
                // An alias, or a set with a routing policy, is never ours, and so gets a value that no address equals.
                let others = [found["AliasTarget", "DNSName"], found["SetIdentifier"]].filter { !$0.isEmpty }.map {
                    "(\($0))"
                }
                return RecordSet(
                    name: name,
                    type: found["Type"],
                    ttl: Int(found["TTL"]) ?? 0,
                    values: found.list("ResourceRecords").map { $0["Value"] } + others
                )
            }
        }
        return sets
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
