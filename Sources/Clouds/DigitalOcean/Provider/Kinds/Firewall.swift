// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The firewall of the droplets with a role's tag.
enum Firewall: DigitalOceanKind {
    static let path = "firewalls"
    static let schema = KindSchema(
        "firewall",
        terraform: nil,
        [Attribute("tags", .references), Attribute("inbound_rules", .texts), Attribute("outbound_rules", .texts)]
    )

    /// Without these, nothing could leave.
    static let outbound = ["tcp", "udp", "icmp"].flatMap { transport in
        ["0.0.0.0/0", "::/0"].map { "\(transport) 0 \($0)" }
    }

    /// A rule as a plan shows it, such as `tcp 22 192.0.2.0/24`; the port 0 stands for all.
    static func text(of rule: FirewallRule, behind tag: String) -> String {
        let ports = rule.ports.map { $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)" }
        return "\(rule.transport) \(ports ?? "0") \(rule.source ?? tag)"
    }

    static func resource(_ document: JSONValue, in account: DigitalOceanAccount) -> Resource? {
        guard let role = InstanceRole.allCases.first(where: { account.names.firewall(of: $0) == document.text("name") })
        else { return nil }
        // A rule has many peers, but is compared as one text for each.
        var flat = document
        for (list, side) in [("inbound_rules", "sources"), ("outbound_rules", "destinations")] {
            flat[list] = .array(
                document.list(list).flatMap { rule in
                    let ports = ["all", ""].contains(rule.text("ports")) ? "0" : rule.text("ports")
                    return (rule[side]?.object ?? [:]).values.flatMap { $0.array ?? [] }.map {
                        JSONValue.string("\(rule.text("protocol")) \(ports) \($0.scalarText ?? "")")
                    }
                }
            )
        }
        // A firewall has no description, and loses a tag that is deleted.
        let isOwn =
            document.list("tags").contains(.string(account.names.tag(of: role)))
            || document.list("tags").isEmpty && document.list("droplet_ids").isEmpty
        return found(document.text("name"), id: document.text("id"), flat, isOwn: isOwn)
    }

    static func create(_ resource: Resource, in account: DigitalOceanAccount) async throws {
        try await account.call("POST", path, body: request(for: resource))
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in account: DigitalOceanAccount
    ) async throws {
        try await account.call("PUT", "\(path)/\(found.id)", body: request(for: resource))
    }

    /// Rules with the same ports are joined, since a firewall may have only 50.
    private static func request(for resource: Resource) -> JSONValue {
        var firewall: JSONValue = ["name": .string(resource.name), "tags": .array(resource.document.list("tags"))]
        for (list, side) in [("inbound_rules", "sources"), ("outbound_rules", "destinations")] {
            let rules = resource.document.list(list).compactMap(\.string).map {
                $0.split(separator: " ").map(String.init)
            }
            firewall[list] = .array(
                Dictionary(grouping: rules) { "\($0[0]) \($0[1])" }.sorted { $0.key < $1.key }.map { _, alike in
                    let peers = Dictionary(grouping: alike.map { $0[2] }) { $0.contains("/") ? "addresses" : "tags" }
                        .mapValues { JSONValue.array($0.map(JSONValue.string)) }
                    return .object([
                        "protocol": .string(alike[0][0]), "ports": .string(alike[0][1]), side: .object(peers),
                    ])
                }
            )
        }
        return firewall
    }
}
