// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders

/// The table of routes as one machine sees it.
struct PodRoutes: Equatable {
    /// The part of this machine; `nil` until it has been assigned.
    private(set) var own: IPv4CIDR?
    /// The addresses of the other nodes, by their parts.
    private(set) var others: [IPv4CIDR: IPv4Address] = [:]
    let entries: [PodRouteTable.Entry]
    /// The few nodes with which this one exchanges probes; each of them has this one among its own.
    private(set) var peers: [PodRouteTable.Entry] = []

    init(_ table: PodRouteTable, of machine: String) {
        entries = table.entries
        for entry in entries {
            if entry.node == machine { own = entry.range } else { others[entry.range] = entry.address }
        }
        // A new node changes the peers of only four others. The shuffle parts those that have joined together.
        let ring = entries.filter { $0.address != nil }.map { ($0.range.base.number &* 2_654_435_761, $0) }
            .sorted { $0.0 < $1.0 }.map(\.1)
        guard let index = ring.firstIndex(where: { $0.node == machine }) else { return }
        let places = Set([-2, -1, 1, 2].map { (index + $0 + 2 * ring.count) % ring.count }).subtracting([index])
        peers = places.sorted().map { ring[$0] }
    }
}
