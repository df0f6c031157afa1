// SPDX-License-Identifier: Apache-2.0
import NodeOS

/// The rules and policies of iptables whose counters show that they have dropped packets, apart from Kubernetes' own.
struct DroppingRules {
    private struct Chain: Hashable {
        let table: Substring
        let name: Substring
    }

    /// For each chain, the rules that have matched a packet.
    private var rules: [Chain: [Substring]] = [:]
    private var policies: Set<Chain> = []
    private var tables: [Substring] = []

    /// Reads the output of `iptables-save --counters`.
    init(saved: String) {
        for line in saved.split(separator: "\n") {
            let words = line.split(separator: " ", maxSplits: 3)
            if line.hasPrefix("*") { tables.append(line.dropFirst()) }
            guard let table = tables.last, words.count > 2 else { continue }
            if line.hasPrefix(":"), words[1] == "DROP", !words[2].hasPrefix("[0:") {
                policies.insert(Chain(table: table, name: words[0].dropFirst()))
            } else if words[1] == "-A", words.count == 4, !line.hasPrefix("[0:"), !words[2].hasPrefix("KUBE-") {
                rules[Chain(table: table, name: words[2]), default: []].append(words[3])
            }
        }
    }

    /// Those to which the packets at some hooks can come.
    func descriptions(at hooks: [FilterChain.Hook]) -> [String] {
        var found: [String] = []
        var lastResorts: [String] = []
        var seen: Set<Chain> = []
        var pending = tables.flatMap { table in hooks.map { Chain(table: table, name: "\($0)".uppercased()[...]) } }
        while let chain = pending.popLast() {
            guard seen.insert(chain).inserted else { continue }
            let place = chain.table == "filter" ? "" : " -t \(chain.table)"
            for rule in rules[chain] ?? [] {
                guard
                    let target = rule.split(separator: " ").drop(while: { $0 != "-j" && $0 != "-g" }).dropFirst().first
                else { continue }
                if ["DROP", "REJECT"].contains(target) {
                    found.append(
                        "iptables\(place) has dropped packets by the rule -A \(chain.name) \(rule.prefix(160))"
                    )
                }
                pending.append(Chain(table: chain.table, name: target))
            }
            if policies.contains(chain) { lastResorts.append("iptables\(place) has the policy DROP for \(chain.name)") }
        }
        return found + lastResorts
    }
}
