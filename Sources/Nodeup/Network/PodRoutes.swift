// SPDX-License-Identifier: Apache-2.0
import Core

/// Which node has which part of the pods' network.
struct PodRoutes: Equatable {
    /// The part of this machine; `nil` until it has been assigned.
    private(set) var own: IPv4CIDR?
    /// The addresses of the other nodes, by their parts.
    private(set) var others: [IPv4CIDR: IPv4Address] = [:]

    /// Reads Nodes as one of them sees them.
    ///
    /// A kubelet can register with any `podCIDR`, so one outside the pods' network or that an older node has is ignored.
    init(_ nodes: [JSONValue], of machine: String, in pods: IPv4CIDR) {
        func birth(_ node: JSONValue) -> String { node["metadata"]?["creationTimestamp"]?.string ?? "" }
        var taken: [IPv4CIDR] = []
        for node in nodes.sorted(by: { birth($0) < birth($1) }) {
            guard let part = node["spec"]?["podCIDR"]?.string.flatMap({ IPv4CIDR($0) }), pods.contains(part),
                !taken.contains(where: part.overlaps)
            else { continue }
            taken.append(part)
            let address = node["status"]?["addresses"]?.array?.first { $0["type"]?.string == "InternalIP" }?["address"]
            if node["metadata"]?["name"]?.string == machine {
                own = part
            } else {
                others[part] = address?.string.flatMap { IPv4Address($0) }
            }
        }
    }
}
