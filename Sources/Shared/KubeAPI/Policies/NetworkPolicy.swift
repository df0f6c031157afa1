// SPDX-License-Identifier: Apache-2.0
package import Core

/// A NetworkPolicy of `networking.k8s.io/v1`.
///
/// What cannot be understood in a rule admits nothing.
package struct NetworkPolicy: Sendable {
    package enum Direction: String, CaseIterable, Codable, Sendable { case ingress, egress }

    /// Without peers or without ports, it admits all of them.
    package struct Rule: Sendable {
        /// Each group becomes one set of addresses.
        package let peers: [[Peer]]?
        package let ports: [Port]?
    }

    package enum Peer: Hashable, Sendable {
        /// Without a selector of namespaces, they are in the policy's own.
        case pods(LabelSelector, in: String)
        case podsOfNamespaces(LabelSelector, LabelSelector)
        case block(IPv4CIDR, except: [IPv4CIDR])
    }

    package enum Port: Sendable {
        case numbers(PortRange)
        case named(PortName)
    }

    package static let collection = "/apis/networking.k8s.io/v1/networkpolicies"
    package static let fields: FieldMask = ["metadata": ["namespace": .all, "name": .all, "uid": .all], "spec": .all]

    package let namespace: String
    /// Such as `shop/deny-all`.
    package let name: String
    package let selector: LabelSelector
    /// It isolates its pods in just these directions.
    package private(set) var rules: [Direction: [Rule]] = [:]

    package init(_ object: JSONValue) {
        namespace = object["metadata"]?["namespace"]?.string ?? ""
        name = "\(namespace)/\(object.objectName)"
        let spec = object["spec"]
        selector = LabelSelector(spec?["podSelector"] ?? [:])
        // The API server fills in the types.
        for type in spec?["policyTypes"]?.array ?? [] {
            guard let direction = Direction(rawValue: type.string?.lowercased() ?? "") else { continue }
            rules[direction] = (spec?[direction.rawValue]?.array ?? []).map { rule in
                let peers = rule[direction == .ingress ? "from" : "to"]?.array ?? []
                let ports = rule["ports"]?.array ?? []
                return Rule(
                    peers: peers.isEmpty ? nil : Self.groups(of: peers.compactMap(peer)),
                    ports: ports.isEmpty ? nil : ports.compactMap(Self.port)
                )
            }
        }
    }

    /// A selector stands alone, so that the policies which repeat it share its addresses; blocks may be thousands.
    private static func groups(of peers: [Peer]) -> [[Peer]] {
        var (selectors, blocks) = ([[Peer]](), [Peer]())
        for peer in peers {
            if case .block = peer { blocks.append(peer) } else { selectors.append([peer]) }
        }
        return selectors + (blocks.isEmpty ? [] : [blocks])
    }

    private func peer(_ peer: JSONValue) -> Peer? {
        if let block = peer["ipBlock"] {
            let exceptions = block["except"]?.array ?? []
            let excepted = exceptions.compactMap { IPv4CIDR(loose: $0.string ?? "") }
            guard let network = IPv4CIDR(loose: block["cidr"]?.string ?? ""), excepted.count == exceptions.count else {
                return nil
            }
            return .block(network, except: excepted)
        }
        let pods = peer["podSelector"].map(LabelSelector.init)
        guard let namespaces = peer["namespaceSelector"] else { return pods.map { .pods($0, in: namespace) } }
        return .podsOfNamespaces(pods ?? LabelSelector([:]), LabelSelector(namespaces))
    }

    private static func port(_ port: JSONValue) -> Port? {
        guard let transport = Transport(of: port) else { return nil }
        if let name = port["port"]?.string { return .named(PortName(transport: transport, name: name)) }
        guard port["port"] != nil else { return .numbers(PortRange(transport, 0, through: .max)) }
        guard let first = port["port"]?.portNumber else { return nil }
        return .numbers(PortRange(transport, first, through: port["endPort"]?.portNumber ?? first))
    }
}
