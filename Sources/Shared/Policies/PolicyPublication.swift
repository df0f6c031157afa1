// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
package import KubeAPI

/// The contents of the `PolicyConfigMaps` for some policies and pods.
package struct PolicyPublication {
    /// The API takes a mebibyte.
    package static let sizeLimit = 1_000_000

    package private(set) var namespaces: IsolatingNamespaces = [:]
    /// The encoded `MachinePolicies`, by the names of their ConfigMaps.
    package private(set) var machines: [String: String] = [:]
    /// The policies that isolate their pods but admit nothing, since a machine's ConfigMap could not hold them.
    package private(set) var oversized: [String] = []

    /// What one policy admits for one pod in one direction.
    private struct Grant {
        let policy: String
        let direction: NetworkPolicy.Direction
        let permissions: [Permission]
    }

    private var grants: [[Grant]]
    private var peers: [String] = []

    package init(_ resolver: PolicyResolver, sizeLimit: Int = sizeLimit) throws {
        grants = Array(repeating: [], count: resolver.pods.count)
        let directions = NetworkPolicy.Direction.allCases
        for policy in resolver.policies {
            for place in resolver.selected(by: policy) {
                grants[place] += directions.compactMap { direction in
                    resolver.permissions(of: policy, direction, for: resolver.pods[place])
                        .map { Grant(policy: policy.name, direction: direction, permissions: $0) }
                }
            }
        }
        peers = resolver.peers.map(\.description)
        let byNamespace = Dictionary(grouping: resolver.policies, by: \.namespace)
        for (namespace, policies) in byNamespace {
            namespaces[MachinePolicies.digest(of: namespace)] = directions.filter { direction in
                policies.contains { $0.rules[direction] != nil }
            }
        }
        let concerned = resolver.pods.indices.filter { place in
            let pod = resolver.pods[place]
            return byNamespace[pod.namespace] != nil || resolver.admitted.contains(place) && pod.address != nil
        }
        let byNode = Dictionary(grouping: concerned) { resolver.pods[$0].node }.sorted { $0.key < $1.key }
        for (node, places) in byNode {
            var text = try encoded(places, of: resolver)
            while text.utf8.count > sizeLimit, let largest = largestPolicy(of: places) {
                oversized.append(largest)
                text = try encoded(places, of: resolver)
            }
            machines[PolicyConfigMaps.name(for: node)] = text
        }
        guard !oversized.isEmpty else { return }
        // A policy has the same effect on every machine.
        for (node, places) in byNode { machines[PolicyConfigMaps.name(for: node)] = try encoded(places, of: resolver) }
        oversized.sort()
    }

    private func encoded(_ places: [Int], of resolver: PolicyResolver) throws -> String {
        var (sets, lists) = (Numbering<Int>(), Numbering<[Permission]>())
        var machine = MachinePolicies()
        for place in places {
            func list(_ direction: NetworkPolicy.Direction) -> Int? {
                let isolating = grants[place].filter { $0.direction == direction }
                guard !isolating.isEmpty else { return nil }
                var distinct = Numbering<Permission>()
                for permission in isolating.filter({ !oversized.contains($0.policy) }).flatMap(\.permissions) {
                    _ = distinct.number(
                        Permission(peers: permission.peers.map { sets.number($0) }, ports: permission.ports)
                    )
                }
                return lists.number(distinct.values)
            }
            let pod = resolver.pods[place]
            machine.pods.append(
                MachinePolicies.Pod(
                    name: MachinePolicies.digest(of: "\(pod.namespace)/\(pod.name)"),
                    uid: MachinePolicies.digest(of: pod.uid),
                    address: resolver.admitted.contains(place) ? pod.address?.description : nil,
                    ingress: list(.ingress),
                    egress: list(.egress)
                )
            )
        }
        (machine.permissions, machine.peers) = (lists.values, sets.values.map { peers[$0] })
        return String(decoding: try JSONEncoder.sorted().encode(machine), as: UTF8.self)
    }

    /// The largest of the largest namespace, by roughly the bytes that they take, so that no other tenant pays for it.
    private func largestPolicy(of places: [Int]) -> String? {
        let byPolicy = Dictionary(grouping: places.flatMap { grants[$0] }, by: \.policy)
        let sizes = byPolicy.filter { !oversized.contains($0.key) }.mapValues { grants in
            let permissions = Set(grants.flatMap(\.permissions))
            return Set(permissions.compactMap(\.peers)).map { peers[$0].utf8.count }.reduce(0, +)
                + permissions.map { 45 * ($0.ports?.count ?? 1) }.reduce(0, +)
        }
        let namespace = { (policy: String) in policy.prefix { $0 != "/" } }
        let totals = Dictionary(sizes.map { (namespace($0), $1) }, uniquingKeysWith: +)
        return sizes.map { (totals[namespace($0)] ?? 0, $1, $0) }.max { $0 < $1 }?.2
    }
}

/// Numbers distinct values in the order in which they first come.
private struct Numbering<Value: Hashable> {
    private(set) var values: [Value] = []
    private var numbers: [Value: Int] = [:]

    mutating func number(_ value: Value) -> Int {
        if let known = numbers[value] { return known }
        numbers[value] = values.count
        values.append(value)
        return values.count - 1
    }
}
