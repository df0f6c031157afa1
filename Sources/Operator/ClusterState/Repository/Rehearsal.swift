// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import StateStore

/// Makes stores in memory that stand for a real one, so that a change can be tried before anything is written.
package struct Rehearsal {
    private let original: ClusterRepository

    package init(beside original: ClusterRepository) { self.original = original }

    /// A repository with some objects as they are stored; without a file, its keyrings are among them.
    package func repository(
        holding objects: [StoreKey: [UInt8]] = [:],
        keyringFile: String? = nil,
        keyringDirectory: String? = nil
    ) async throws -> ClusterRepository {
        let store = MemoryStore(url: original.store.url)
        for (key, bytes) in objects { try await store.write(bytes, to: key, when: .absent) }
        return ClusterRepository(
            store: store,
            providers: original.providers,
            keyringFile: keyringFile,
            keyringDirectory: keyringDirectory
        )
    }

    /// A repository with the specs of a cluster, by names such as `spec/cluster.json`.
    package func repository(of specs: [String: [UInt8]], _ cluster: String) async throws -> ClusterRepository {
        try await repository(
            holding: Dictionary(uniqueKeysWithValues: specs.map { (try StoreKey("\(cluster)/\($0)"), $1) })
        )
    }

    /// Whether some specs declare a cluster; nothing but memory is read, so any error is theirs.
    func isValid(_ specs: [String: [UInt8]], of cluster: String) async -> Bool {
        do { _ = try await resolved(specs, of: cluster) } catch { return false }
        return true
    }

    /// The cluster that some specs declare.
    package func resolved(_ specs: [String: [UInt8]], of cluster: String) async throws -> ResolvedCluster {
        try await repository(of: specs, cluster).resolved(cluster)
    }
}
