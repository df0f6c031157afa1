// SPDX-License-Identifier: Apache-2.0
package import Core
package import KubeAPI

/// Turns the selectors and the names of ports in NetworkPolicies into addresses and numbers.
package final class PolicyResolver {
    package typealias Direction = NetworkPolicy.Direction

    package let policies: [NetworkPolicy]
    /// In the order of their namespaces and names.
    package let pods: [PolicyPod]
    /// What the permissions so far refer to.
    package private(set) var peers: [AddressSet] = []
    /// The places in ``pods`` of those whose addresses these include because of what they are.
    private(set) var admitted: Set<Int> = []

    private let namespaces: [String: [String: String]]
    private let tunnels: [(node: IPv4Address, source: IPv4Address)]
    private let inNamespace: [String: [Int]]
    private var withLabel: [[String]: [Int]] = [:]
    private var withPort: [PortName: [Int]] = [:]
    private var resolved: [[NetworkPolicy.Peer]: Int] = [:]
    private var receivers: [Receivers: [Permission]] = [:]

    private struct Receivers: Hashable {
        let peers: Int?
        let port: PortName
    }

    /// Takes the objects of the API; `tunnels` has the address that each node's own packets get in the tunnel.
    package init(
        policies: some Sequence<JSONValue>,
        pods: some Sequence<JSONValue>,
        namespaces: some Sequence<JSONValue>,
        tunnels: [(node: IPv4Address, source: IPv4Address)] = []
    ) {
        self.policies = policies.map(NetworkPolicy.init).sorted { $0.name < $1.name }
        self.namespaces = Dictionary(namespaces.map { ($0.objectName, $0["metadata"]?["labels"]?.texts ?? [:]) }) { $1 }
        self.tunnels = tunnels
        var pods = pods.compactMap(PolicyPod.init).sorted { ($0.namespace, $0.name) < ($1.namespace, $1.name) }
        var holders: [IPv4Address: Int] = [:]
        for (place, pod) in pods.enumerated() {
            for (key, value) in pod.labels { withLabel[[key, value], default: []].append(place) }
            for name in pod.ports.keys { withPort[name, default: []].append(place) }
            guard let address = pod.address, let rival = holders.updateValue(place, forKey: address) else { continue }
            let isStale = pod.recency < pods[rival].recency
            pods[isStale ? place : rival].address = nil
            if isStale { holders[address] = rival }
        }
        self.pods = pods
        inNamespace = Dictionary(grouping: pods.indices) { pods[$0].namespace }
    }

    /// The places in ``pods`` of those that a policy applies to.
    package func selected(by policy: NetworkPolicy) -> [Int] { matching(policy.selector, in: [policy.namespace]) }

    /// What a policy admits for one of its pods; `nil` if it does not isolate in that direction.
    package func permissions(of policy: NetworkPolicy, _ direction: Direction, for pod: PolicyPod) -> [Permission]? {
        policy.rules[direction]?.flatMap { rule -> [Permission] in
            let sets: [Int?] = rule.peers?.map(resolve) ?? [nil]
            guard let ports = rule.ports else { return sets.map { Permission(peers: $0, ports: nil) } }
            var (numbers, others) = ([PortRange](), [Permission]())
            for port in ports {
                // A name is that of the receiver's port.
                switch port {
                case .numbers(let range): numbers.append(range)
                case .named(let name) where direction == .ingress: numbers += pod.ports[name] ?? []
                case .named(let name): others += sets.flatMap { permissions(for: Receivers(peers: $0, port: name)) }
                }
            }
            return (numbers.isEmpty ? [] : sets.map { Permission(peers: $0, ports: numbers) }) + others
        }
    }

    private func permissions(for key: Receivers) -> [Permission] {
        if let known = receivers[key] { return known }
        var addresses: [PortRange: [IPv4Address]] = [:]
        for place in withPort[key.port] ?? [] {
            guard let address = pods[place].address, key.peers.map({ peers[$0].contains(address) }) != false else {
                continue
            }
            admitted.insert(place)
            for port in pods[place].ports[key.port] ?? [] { addresses[port, default: []].append(address) }
        }
        let found = addresses.sorted { $0.key.first < $1.key.first }.map { port, addresses in
            peers.append(AddressSet(addresses))
            return Permission(peers: peers.count - 1, ports: [port])
        }
        receivers[key] = found
        return found
    }

    private func resolve(_ list: [NetworkPolicy.Peer]) -> Int {
        if let known = resolved[list] { return known }
        peers.append(AddressSet(union: list.map(addresses)))
        resolved[list] = peers.count - 1
        return peers.count - 1
    }

    private func addresses(of peer: NetworkPolicy.Peer) -> AddressSet {
        let places: [Int]
        switch peer {
        case .pods(let selector, let namespace):
            places = matching(selector, in: [namespace])
        case .podsOfNamespaces(let selector, let ofNamespaces):
            places = matching(selector, in: Set(namespaces.filter { ofNamespaces.matches($0.value) }.keys))
        case .block(let network, let exceptions):
            // A node is meant by its own address, whichever its packets have when they arrive.
            let withSources = { [tunnels] (networks: [IPv4CIDR]) in
                let set = AddressSet(networks: networks)
                return AddressSet(union: [set, AddressSet(tunnels.filter { set.contains($0.node) }.map(\.source))])
            }
            return withSources([network]).subtracting(withSources(exceptions))
        }
        admitted.formUnion(places)
        return AddressSet(places.compactMap { pods[$0].address })
    }

    /// Looks only at the pods of the namespaces or of one label, whichever are fewer.
    private func matching(_ selector: LabelSelector, in namespaces: Set<String>) -> [Int] {
        let byLabel = selector.requirements.filter { $0.operation == "In" }.map { requirement in
            Set(requirement.values).compactMap { withLabel[[requirement.key, $0]] }
        }
        let choices = byLabel + [namespaces.compactMap { inNamespace[$0] }]
        let fewest = choices.min { $0.map(\.count).reduce(0, +) < $1.map(\.count).reduce(0, +) } ?? []
        return fewest.joined().filter { namespaces.contains(pods[$0].namespace) && selector.matches(pods[$0].labels) }
    }
}
