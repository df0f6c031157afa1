// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeBuilders

/// The table of nftables that enforces the published policies for a machine's pods.
///
/// It judges every packet by the two ends of its connection, which conntrack has for both directions and behind a Service.
/// So no connection outlives its permission. Its text consists of parsed addresses and numbers, and has no user's names.
struct PolicyTable {
    typealias Direction = NetworkPolicy.Direction

    static let name = "kopslite"
    /// Has rules whenever the table is loaded.
    static let bridgeChain = "bridged"
    static let removal = "table inet \(name)\ndelete table inet \(name)\n"

    private struct Isolated {
        let pod: LocalPod
        /// Its place among the permissions; `nil` while the pod is held.
        let list: Int?
    }

    private let machine: MachinePolicies
    private var isolated: [Direction: [Isolated]] = [:]

    init(_ known: KnownPolicies, pods: [LocalPod]) {
        machine = known.machine
        let byName = Dictionary(machine.pods.map { ($0.name, $0) }) { $1 }
        let claimed = Set(machine.pods.compactMap(\.address))
        for pod in pods {
            let named = byName[MachinePolicies.digest(of: "\(pod.namespace ?? "")/\(pod.name ?? "")")]
            let published = pod.uid == nil || pod.uid.map(MachinePolicies.digest) == named?.uid ? named : nil
            // Other machines would take it for the pod that has had its address.
            let isMistaken = claimed.contains("\(pod.address)") && published?.address != "\(pod.address)"
            let awaited =
                pod.namespace.map { known.namespaces[MachinePolicies.digest(of: $0)] ?? [] }
                ?? known.namespaces.values.flatMap(\.self)
            for direction in Direction.allCases {
                let list = direction == .ingress ? published?.ingress : published?.egress
                guard isMistaken || list != nil || published == nil && awaited.contains(direction) else { continue }
                isolated[direction, default: []].append(Isolated(pod: pod, list: isMistaken ? nil : list))
            }
        }
    }

    static func counter(_ direction: Direction) -> String { "\(direction)_drops" }

    func isolates(_ address: IPv4Address) -> Bool { isolated.values.joined().contains { $0.pod.address == address } }

    /// The input for `nft --file`, which is one transaction; `nil` if no pod is isolated.
    ///
    /// The table is flushed and not deleted, so that its hooks never change, and its counters go on.
    var text: String? {
        guard !isolated.isEmpty else { return nil }
        let counters = Direction.allCases.map { "counter \(Self.counter($0)) {}\n" }
        let parts = counters + Direction.allCases.flatMap(chains) + [bridgeFilter]
        return "table inet \(Self.name)\nflush table inet \(Self.name)\ntable inet \(Self.name) {\n\(parts.joined())}\n"
    }

    private func chains(_ direction: Direction) -> [String] {
        guard let pods = isolated[direction] else { return [] }
        let (client, server) = ("ct original ip saddr", "ct reply ip saddr")
        let (own, peer, field) = direction == .ingress ? (server, client, "daddr") : (client, server, "saddr")
        let lists = Set(pods.compactMap(\.list)).filter(machine.permissions.indices.contains).sorted()
        let sets = Set(lists.flatMap { machine.permissions[$0].compactMap(\.peers) }).sorted()
        let peerChains = sets.map { number in
            let set = machine.peers.indices.contains(number) ? AddressSet(machine.peers[number]) : nil
            let rules = set.flatMap { $0.isEmpty ? nil : ["\(peer) { \($0) } accept"] }
            return Self.chain("\(direction)_peers_\(number)", rules ?? [])
        }
        let listChains = lists.map { number in
            Self.chain("\(direction)_\(number)", machine.permissions[number].flatMap { Self.rules($0, direction) })
        }
        let addresses = pods.map { "\($0.pod.address)" }
        let jumps = pods.compactMap { pod in
            pod.list.flatMap { lists.contains($0) ? "\(pod.pod.address) : jump \(direction)_\($0)" : nil }
        }
        let denial = [
            // A pod always talks with its own machine, and through a Service with itself.
            "fib saddr type local accept",
            Self.rule("\(client) . \(server)", addresses.map { "\($0) . \($0)" }, "accept"),
            "counter name \(Self.counter(direction)) drop",
        ]
        let entry = [
            // What IPVS sends to a Service's backend passes this hook, but not the one for forwarding.
            "type filter hook postrouting priority 0; policy accept;", "ct state related accept",
            Self.rule("\(own) vmap", jumps, ""),
            Self.rule(own, addresses, "goto \(direction)_denial"),
            Self.rule("ct state invalid,untracked ip \(field)", addresses, "goto \(direction)_denial"),
        ]
        return peerChains + listChains + [
            Self.chain("\(direction)_denial", denial), Self.chain("\(direction)_pods", entry),
        ]
    }

    private static func rules(_ permission: Permission, _ direction: Direction) -> [String] {
        let verdict = permission.peers.map { "jump \(direction)_peers_\($0)" } ?? "accept"
        guard let ports = permission.ports else { return [verdict] }
        return ports.filter { $0.first <= $0.last }.map { range in
            let numbers = range.first == range.last ? "\(range.first)" : "\(range.first)-\(range.last)"
            return "meta l4proto \(range.transport) ct reply proto-src \(numbers) \(verdict)"
        }
    }

    /// Closes the ways to a pod that do not lead by its address: link-local IPv6, broadcasts and multicasts.
    private var bridgeFilter: String {
        func hardware(_ direction: Direction) -> [String] {
            Set(isolated[direction]?.compactMap(\.pod.hardwareAddress) ?? [])
                .map { $0.map { [$0].hex }.joined(separator: ":") }.sorted()
        }
        let rules = [
            "type filter hook forward priority 0; policy accept;", "iifname != \"\(CNIConfiguration.bridge)\" accept",
            "ct direction reply accept", "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept",
            Self.rule("meta nfproto ipv6 ether saddr", hardware(.egress), "drop"),
            Self.rule("meta nfproto ipv6 ether daddr", hardware(.ingress), "drop"),
            isolated[.ingress] == nil ? nil : "meta pkttype { broadcast, multicast } drop",
        ]
        return Self.chain(Self.bridgeChain, rules)
    }

    /// `nil` without elements, since a set needs one.
    private static func rule(_ match: String, _ elements: [String], _ verdict: String) -> String? {
        elements.isEmpty ? nil : "\(match) { \(elements.joined(separator: ", ")) } \(verdict)"
    }

    private static func chain(_ name: String, _ rules: [String?]) -> String {
        "chain \(name) {\n" + rules.compactMap { $0.map { "  \($0)\n" } }.joined() + "}\n"
    }
}
