// SPDX-License-Identifier: Apache-2.0
import Core
import Processes

/// The packet filter rules of a cluster, which allow and masquerade outgoing traffic.
///
/// All rules have the cluster's tag, by which they are found for deletion. Traffic between machines stays on the
/// bridge. If br_netfilter passes it through the packet filter, the first rule accepts it whatever the policy of
/// FORWARD is, and it is not masqueraded, so pods keep their addresses. A packet for a pod or a Service that
/// no machine serves would follow the default route to whoever else has that address, so it is rejected.
enum LocalFirewall: Sendable, Equatable {
    case iptables
    /// Only used without iptables, since its rules cannot accept what another table drops.
    case nft

    /// The packet filter tool that is installed on the host.
    ///
    /// - Throws: ``Failure`` `tool-missing`.
    static func ofHost() throws -> LocalFirewall {
        if Command.isInstalled("iptables") { return .iptables }
        if Command.isInstalled("nft") { return .nft }
        try Command.require("iptables")
        return .iptables
    }

    struct Rule: Sendable, Equatable {
        var table: String
        var chain: String
        var specification: [String]

        /// Adds the rule; in `filter` at the beginning, before any rule that drops packets.
        var addition: Command {
            Command.onHost(["iptables", "-w", "-t", table, table == "filter" ? "-I" : "-A", chain] + specification)
        }
        var check: Command { Command.onHost(["iptables", "-w", "-t", table, "-C", chain] + specification) }
    }

    /// In the order in which they are added, so that a later one of `filter` takes precedence.
    static func rules(of network: LocalNetwork) -> [Rule] {
        let (names, subnet) = (network.names, network.subnet)
        let comment = ["-m", "comment", "--comment", names.tag]
        let answers = ["-m", "conntrack", "--ctstate", "RELATED,ESTABLISHED"]
        func leaving(for destination: String, _ verdict: String) -> Rule {
            let match = ["-d", destination, "-i", names.bridge, "!", "-o", names.bridge]
            return Rule(table: "filter", chain: "FORWARD", specification: match + comment + ["-j", verdict])
        }
        let fence =
            network.clusterRanges.map { leaving(for: "\($0)", "REJECT") }
            + network.enclosedNameServers.map { leaving(for: "\($0)", "ACCEPT") }
        return [
            Rule(
                table: "nat",
                chain: "POSTROUTING",
                specification: ["-s", subnet.description, "!", "-o", names.bridge] + comment + ["-j", "MASQUERADE"]
            ),
            Rule(table: "filter", chain: "FORWARD", specification: ["-i", names.bridge] + comment + ["-j", "ACCEPT"]),
            Rule(
                table: "filter",
                chain: "FORWARD",
                specification: ["-o", names.bridge] + answers + comment + ["-j", "ACCEPT"]
            ),
        ] + fence
    }

    private static func nftTable(_ names: LocalNames) -> String { "kopslite_" + names.id }

    func isComplete(_ network: LocalNetwork) async throws -> Bool {
        switch self {
        case .iptables:
            for rule in Self.rules(of: network) where try await rule.check.result().code != 0 { return false }
            return true
        case .nft:
            let listing = try await Command.onHost("nft", "list", "table", "ip", Self.nftTable(network.names)).result()
            let addresses = network.clusterRanges.map { "\($0)" } + network.enclosedNameServers.map { "\($0)" }
            return listing.code == 0 && addresses.allSatisfy { listing.text.contains("ip daddr \($0) ") }
        }
    }

    /// Writes all rules anew, since their order matters.
    func complete(_ network: LocalNetwork) async throws {
        let names = network.names
        switch self {
        case .iptables:
            _ = try await remove(names)
            for rule in Self.rules(of: network) { try await rule.addition.run() }
        case .nft:
            let (table, leaving) = ("ip \(Self.nftTable(names))", "oifname != \"\(names.bridge)\"")
            let verdicts =
                network.enclosedNameServers.map { "\($0) accept" } + network.clusterRanges.map { "\($0) reject" }
            let commands =
                [
                    "add table \(table)", "flush table \(table)",
                    "add chain \(table) out { type nat hook postrouting priority 100 ; }",
                    "add rule \(table) out ip saddr \(network.subnet) \(leaving) masquerade comment \"\(names.tag)\"",
                    "add chain \(table) fence { type filter hook forward priority 0 ; }",
                ] + verdicts.map { "add rule \(table) fence iifname \"\(names.bridge)\" \(leaving) ip daddr \($0)" }
            try await Command.onHost("nft", commands.joined(separator: " ; ")).run()
        }
    }

    /// Removes all rules with the cluster's tag.
    ///
    /// - Returns: Whether there were any.
    func remove(_ names: LocalNames) async throws -> Bool {
        switch self {
        case .iptables:
            var found = false
            for table in ["nat", "filter"] {
                let listing = try await Command.onHost("iptables", "-w", "-t", table, "-S").run()
                for deletion in Self.deletions(of: names.tag, in: listing, table: table) {
                    try await deletion.run()
                    found = true
                }
            }
            return found
        case .nft:
            let table = ["table", "ip", Self.nftTable(names)]
            guard try await Command.onHost(["nft", "list"] + table).result().code == 0 else { return false }
            try await Command.onHost(["nft", "delete"] + table).run()
            return true
        }
    }

    /// The commands that delete the rules with a tag, given the output of `iptables -S`.
    static func deletions(of tag: String, in listing: String, table: String) -> [Command] {
        listing.split(separator: "\n").compactMap { line in
            let words = line.split(separator: " ").map { $0.filter { $0 != "\"" } }
            guard words.first == "-A", let place = words.firstIndex(of: "--comment"),
                words.dropFirst(place + 1).first == tag
            else { return nil }
            return Command.onHost(["iptables", "-w", "-t", table, "-D"] + words.dropFirst())
        }
    }
}
