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
        let folders = try await store.children(of: prefix).folders.sorted { Int($0) ?? 0 > Int($1) ?? 0 }
        // The pages of one long listing could only be read one after the other.
        let listings = try await folders.concurrentMap(width: store.width) { [store] in
            try await store.list(StoreKey(parts: prefix.parts + [$0, "objects", "nodes"]))
        }
        return listings.flatMap(\.self)
    }
}
