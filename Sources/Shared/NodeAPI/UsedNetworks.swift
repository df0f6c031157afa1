// SPDX-License-Identifier: Apache-2.0
package import Core

/// The addresses and routes of a machine that the ranges of pods and Services have to stay clear of.
package struct UsedNetworks: Sendable {
    /// What nodeup and kube-proxy leave on a machine that has been a node.
    package static let ownLinks = ["cni0", "kopslite-vxlan", "kube-ipvs0"]
    package static let ownProtocol = "87"

    private var addresses: [(network: IPv4CIDR, text: String)] = []
    private var routes: [(network: IPv4CIDR, text: String)] = []

    /// Reads them with a function that runs `ip -4 -json` with further arguments, and throws unless that succeeds.
    package init(listedBy ip: ([String]) async throws -> String) async throws {
        func list(_ words: [String]) async throws -> [JSONValue] {
            let text = try await ip(words)
            // Some releases of iproute2 print nothing for an empty list.
            if text.allSatisfy(\.isWhitespace) { return [] }
            guard let entries = try JSONValue(parsing: Array(text.utf8)).array else {
                throw Failure(.permanent, code: "command-failed", "ip \(words[0]) has printed no list")
            }
            return entries
        }
        for link in try await list(["address", "show"]) {
            guard let name = link["ifname"]?.string, !Self.ownLinks.contains(name) else { continue }
            for entry in link["addr_info"]?.array ?? [] {
                let address = "\(entry["local"]?.string ?? "")/\(entry["prefixlen"]?.scalarText ?? "32")"
                guard let network = IPv4CIDR(loose: address) else { continue }
                addresses.append((network, "the address \(address) of the link \(name)"))
            }
        }
        for route in try await list(["route", "show", "table", "all"]) {
            let link = route["dev"]?.string
            // A route that throws only passes a packet on to the next table.
            guard let target = route["dst"]?.string, let network = IPv4CIDR(loose: target) ?? IPv4CIDR("\(target)/32"),
                route["type"]?.string != "throw", route["protocol"]?.string != Self.ownProtocol,
                !Self.ownLinks.contains(link ?? "")
            else { continue }
            let way = link.map { " by the link \($0)" } ?? ""
            routes.append((network, "the route to \(target)\(way) in the table \(route["table"]?.string ?? "main")"))
        }
    }

    /// The first address or route that is in the way of a range; `nil` if none is.
    ///
    /// A wider route is harmless, like the default route, since the cluster's own routes win over it.
    package func obstacle(to range: IPv4CIDR) -> String? {
        (addresses.first { $0.network.overlaps(range) } ?? routes.first { range.contains($0.network) })?.text
    }

    /// A sentence for each of a cluster's ranges that something is in the way of.
    package func overlaps(with network: NetworkConfig) -> [String] {
        [("pods", network.podCIDR), ("Services", network.serviceCIDR)].compactMap { name, range in
            IPv4CIDR(range).flatMap { obstacle(to: $0) }.map { "the range of \(name), \(range), overlaps \($0)" }
        }
    }
}
