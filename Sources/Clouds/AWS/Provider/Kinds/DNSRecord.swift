// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// An alias for a load balancer, in somebody else's hosted zone.
///
/// Records have no tags, so the load balancer has one that names its record; a record that leads elsewhere is never ours.
struct DNSRecord: AWSObject {
    static let kind = "dns-record"
    static let immutable: Set = ["load-balancer"]
    /// The load balancer's tag with the record's ``name``.
    static let tag = "kopslite.io/dns-record"

    let zone: String
    /// Without the last dot.
    let host: String
    let balancer: String
    /// The record's alias target, as it was found.
    var alias = (name: "", zone: "")
    /// Whether it was found to answer only while the load balancer is healthy.
    var evaluatesHealth = false

    var name: String { "\(zone)/\(host)" }

    var attributes: [String: AttributeValue] {
        ["load-balancer": LoadBalancer.reference(balancer), "evaluates-health": .text("\(evaluatesHealth)")]
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        try await all(of: LoadBalancer.all(in: account), in: account)
    }

    static func all(of balancers: [LoadBalancer], in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        for balancer in balancers {
            if let record = try await of(balancer, in: account) { all.append(record) }
        }
        return all
    }

    static func of(_ balancer: LoadBalancer, in account: AWSAccount) async throws -> Self? {
        guard let parts = balancer.tags.values[tag]?.split(separator: "/"), parts.count == 2 else { return nil }
        let record = Self(zone: String(parts[0]), host: String(parts[1]), balancer: balancer.name)
        return try await record.found(leadingTo: balancer, in: account)
    }

    /// This record as its zone has it; `nil` unless it is an alias of the load balancer.
    func found(leadingTo balancer: LoadBalancer, in account: AWSAccount) async throws -> Self? {
        var record = self
        guard let alias = try await record.namesake(in: account)?.part("AliasTarget"),
            alias["DNSName"].lowercased().split(separator: ".")
                == balancer.address.name.lowercased().split(separator: ".")
        else { return nil }
        record.alias = (alias["DNSName"], alias["HostedZoneId"])
        record.evaluatesHealth = alias["EvaluateTargetHealth"].lowercased() == "true"
        return record
    }

    /// The record with this name that gives it an address, whoever has created it.
    func namesake(in account: AWSAccount) async throws -> AWSAnswer? {
        let listed = try await account.client.unlessAbsent {
            try await $0.route53(
                "ListResourceRecordSets",
                "hostedzone/\(zone)/rrset",
                query: ["name": "\(host).", "maxitems": "10"]
            )
        }
        return listed?.list("ResourceRecordSets").first {
            $0["Name"] == "\(host)." && ["A", "CNAME"].contains($0["Type"])
        }
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        guard let target = try await LoadBalancer.all(in: account).first(where: { $0.name == balancer }) else {
            throw Failure(.transient, code: "aws-object-gone", "\(balancer) is not listed", hint: "try again")
        }
        try await change(found == nil ? "CREATE" : "UPSERT", to: target.address, account.client)
    }

    /// Route 53 refuses to delete what is not there, with the code that it has for every other mistake.
    func remove(in account: AWSAccount) async throws {
        do { try await change("DELETE", to: alias, account.client) } catch let failure as Failure
            where failure.code == "aws-refused"
        {
            if try await namesake(in: account)?["AliasTarget", "DNSName"] == alias.name { throw failure }
        }
    }

    /// The lists keep the order of elements that the schema demands.
    private func change(_ action: String, to alias: (name: String, zone: String), _ client: AWSClient) async throws {
        let target: JSONValue = [
            ["HostedZoneId": .string(alias.zone)], ["DNSName": .string(alias.name)],
            ["EvaluateTargetHealth": .bool(evaluatesHealth)],
        ]
        let record: JSONValue = [["Name": "\(host)."], ["Type": "A"], ["AliasTarget": target]]
        let change: JSONValue = ["Change": ["Action": .string(action), "ResourceRecordSet": record]]
        try await client.route53(
            "ChangeResourceRecordSets",
            "hostedzone/\(zone)/rrset/",
            document: ["ChangeBatch": ["Changes": change]]
        )
    }
}
