// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders

/// The table of routes as one machine sees it.
struct PodRoutes: Equatable {
    /// The part of this machine; `nil` until it has been assigned.
    private(set) var own: IPv4CIDR?
    /// The addresses of the other nodes, by their parts.
    private(set) var others: [IPv4CIDR: IPv4Address] = [:]

    init(_ table: PodRouteTable, of machine: String) {
        for entry in table.entries {
            if entry.node == machine { own = entry.range } else { others[entry.range] = entry.address }
        }
    }
}
