// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import StateStore

/// The configurations of machines in any generation that the store still has, without verification.
///
/// They only serve to detect existing machines, to refuse changes and to narrow policies, which would not help an attacker.
struct PublishedNodeConfigs {
    let store: any StateStore
    let layout: ClusterLayout

    /// The newest configuration of each instance group, apart from some that are known.
    func newest(besides known: Set<String> = []) async throws -> [String: NodeConfig] {
        var nodes: [String: NodeConfig] = [:]
        for key in try await newestFirst() {
            let group = String(key.parts[key.parts.count - 1].dropLast(".json".count))
            guard !known.contains(group), nodes[group] == nil else { continue }
            nodes[group] = try await config(at: key)
        }
        return nodes
    }

    private func config(at key: StoreKey) async throws -> NodeConfig? {
        try await unlessDamaged {
            try await store.read(key).flatMap { try? JSONDecoder().decode(NodeConfig.self, from: Data($0.bytes)) }
        }
    }

    private func newestFirst() async throws -> [StoreKey] {
        let prefix = try layout.generations()
        let nodes = try await store.list(prefix).filter {
            $0.parts.dropFirst(prefix.parts.count + 1).starts(with: ["objects", "nodes"])
        }
        func number(of key: StoreKey) -> Int { Int(key.parts[prefix.parts.count]) ?? 0 }
        return nodes.sorted { number(of: $0) > number(of: $1) }
    }
}
