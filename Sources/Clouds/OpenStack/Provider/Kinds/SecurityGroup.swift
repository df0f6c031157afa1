// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The firewall of a role; what may leave is left to Neutron's default, which is everything.
enum SecurityGroup: OpenStackKind {
    static let member = "security_group"
    static let schema = KindSchema("security-group", terraform: nil, [Attribute("name"), Attribute("rules", .texts)])

    /// A rule as a plan shows it, such as `tcp 22-22 192.0.2.0/24`.
    static func text(of rule: FirewallRule) -> String {
        "\(rule.transport) \(rule.ports.map { "\($0.lowerBound)-\($0.upperBound)" } ?? "all") \(rule.source.map { IPv4CIDR($0)?.description ?? $0 } ?? "itself")"
    }

    /// A found rule in the same form, so that rules are compared as texts; Neutron cannot change one anyway.
    private static func text(of rule: JSONValue) -> String {
        let ports = rule["port_range_min"]?.scalarText.map { "\($0)-\(rule.number("port_range_max"))" }
        let group = rule["remote_group_id"]?.string.map { $0 == rule.text("security_group_id") ? "itself" : $0 }
        let everybody = rule["ethertype"] == "IPv6" ? "::/0" : "0.0.0.0/0"
        return
            "\(rule["protocol"]?.scalarText ?? "any") \(ports ?? "all") \(group ?? rule["remote_ip_prefix"]?.string ?? everybody)"
    }

    private static func incoming(_ group: JSONValue) -> [JSONValue] {
        group.list("security_group_rules").filter { $0["direction"] == "ingress" }
    }

    static func completing(_ found: Resource, in project: OpenStackProject) -> Resource {
        var group = found
        group.document["rules"] = .array(incoming(found.document).map { .string(text(of: $0)) })
        return group
    }

    static func create(_ resource: Resource, in project: OpenStackProject) async throws {
        try await setRules(
            of: resource,
            in: post(["name": .string(resource["name"])], as: resource, in: project),
            project
        )
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: OpenStackProject
    ) async throws {
        try await put(changed.subtracting(["rules"]), of: resource, over: found, in: project)
        try await setRules(of: resource, in: found.document, project)
    }

    /// New rules come first, so that nobody is locked out in between.
    private static func setRules(of resource: Resource, in group: JSONValue, _ project: OpenStackProject) async throws {
        let wanted = resource.document.list("rules").compactMap(\.string)
        let old = incoming(group)
        for words in wanted.filter({ !old.map(text).contains($0) }).map({ $0.split(separator: " ").map(String.init) }) {
            var rule: JSONValue = [
                "security_group_id": .string(group.text("id")), "direction": "ingress", "protocol": .string(words[0]),
                "ethertype": words[2].contains(":") ? "IPv6" : "IPv4",
            ]
            let ports = words[1].split(separator: "-").compactMap { Int($0) }.map(JSONValue.int)
            rule["port_range_min"] = ports.first
            rule["port_range_max"] = ports.last
            if words[2] == "itself" {
                rule["remote_group_id"] = group["id"]
            } else {
                rule["remote_ip_prefix"] = .string(words[2])
            }
            try await project.client.call(.network, "POST", "security-group-rules", body: ["security_group_rule": rule])
        }
        for rule in old where !wanted.contains(text(of: rule)) {
            try await unlessAbsent {
                try await project.client.call(.network, "DELETE", "security-group-rules/\(rule.text("id"))")
            }
        }
    }
}
