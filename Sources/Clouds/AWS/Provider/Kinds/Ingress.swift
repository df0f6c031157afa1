// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// Everything that a security group lets in; any other rule is revoked.
struct Ingress: AWSObject {
    struct Rule: Hashable, Sendable {
        enum Source: Hashable, Sendable {
            /// An IPv4 or IPv6 network, or a prefix list.
            case network(String)
            case group(String)
        }

        /// `tcp`, `udp`, `icmp`, or `-1` for all.
        let transport: String
        /// For all protocols or all of ICMP, -1.
        var from = -1
        var to = -1
        let source: Source

        var traffic: String {
            transport == "-1" ? "all" : from == -1 ? transport : "\(transport):\(from)\(from == to ? "" : "-\(to)")"
        }

        var attribute: AttributeValue {
            switch source {
            case .network(let network): .list([.text(traffic), .text("from"), .text(network)])
            case .group(let name): .list([.text(traffic), .text("from"), SecurityGroup.link(name).attribute])
            }
        }
    }

    static let kind = "ingress"
    static let trustsCreation = true

    /// The security group's name.
    let name: String
    var rules: Set<Rule>
    /// The description of each rule.
    var note: String?

    var sortedRules: [Rule] { rules.sorted { $0.attribute.description < $1.attribute.description } }

    /// Whether a rule names a security group, which then cannot be deleted.
    var admitsGroups: Bool { rules.contains { if case .group = $0.source { true } else { false } } }

    var attributes: [String: AttributeValue] {
        ["group": SecurityGroup.reference(name), "rules": .list(sortedRules.map(\.attribute))]
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        await all(of: try await SecurityGroup.all(in: account), in: account)
    }

    static func all(of groups: [SecurityGroup], in account: AWSAccount) async -> [Self] {
        var all: [Self] = []
        for group in groups {
            let rules = await Self.rules(in: group.permissions, in: account) { _ in true }
            if !rules.isEmpty { all.append(Self(name: group.name, rules: rules)) }
        }
        return all
    }

    /// The rules of a found group, chosen by their descriptions.
    static func rules(
        in permissions: [AWSAnswer],
        in account: AWSAccount,
        noted isChosen: @Sendable (String) -> Bool
    ) async -> Set<Rule> {
        var rules: Set<Rule> = []
        for found in permissions {
            var sources: [Rule.Source] = []
            for (list, member) in [
                ("ipRanges", "cidrIp"), ("ipv6Ranges", "cidrIpv6"), ("prefixListIds", "prefixListId"),
            ] {
                for other in found.list(list) where isChosen(other["description"]) {
                    sources.append(.network(other[member]))
                }
            }
            for other in found.list("groups") where isChosen(other["description"]) {
                sources.append(.group(await account.name(of: other["groupId"])))
            }
            let (from, to) = (Int(found["fromPort"]) ?? -1, Int(found["toPort"]) ?? -1)
            rules.formUnion(sources.map { Rule(transport: found["ipProtocol"], from: from, to: to, source: $0) })
        }
        return rules
    }

    /// New rules come first, so that no connection is refused in between.
    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        try await call("AuthorizeSecurityGroupIngress", rules.subtracting(found?.rules ?? []), account)
        try await call("RevokeSecurityGroupIngress", found?.rules.subtracting(rules) ?? [], account)
    }

    func remove(in account: AWSAccount) async throws { try await call("RevokeSecurityGroupIngress", rules, account) }

    private func call(_ action: String, _ rules: Set<Rule>, _ account: AWSAccount) async throws {
        guard !rules.isEmpty else { return }
        var permissions: [JSONValue] = []
        for rule in rules {
            var permission: JSONValue = ["IpProtocol": .string(rule.transport)]
            if rule.transport != "-1" {
                (permission["FromPort"], permission["ToPort"]) = (.int(rule.from), .int(rule.to))
            }
            switch rule.source {
            case .network(let list) where list.hasPrefix("pl-"):
                permission["PrefixListIds"] = source("PrefixListId", .string(list))
            case .network(let network) where network.contains(":"):
                permission["Ipv6Ranges"] = source("CidrIpv6", .string(network))
            case .network(let network): permission["IpRanges"] = source("CidrIp", .string(network))
            case .group(let other):
                // Somebody else's group is known by its ID.
                let id = await account.knownID(of: SecurityGroup.kind, other)
                permission["Groups"] = source("GroupId", .string(id ?? other))
            }
            permissions.append(permission)
        }
        let group = try await SecurityGroup.link(name).id(in: account)
        try await account.ec2(action, ["GroupId": group, "IpPermissions": .array(permissions)])
    }

    private func source(_ member: String, _ value: JSONValue) -> JSONValue {
        var source = JSONValue.object([member: value])
        source["Description"] = note.map(JSONValue.string)
        return .array([source])
    }
}
