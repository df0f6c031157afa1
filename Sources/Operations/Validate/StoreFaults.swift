// SPDX-License-Identifier: Apache-2.0
import Core
import StateStore

/// Lost objects that a cluster's machines need, each with its remedy.
enum StoreFaults {
    /// Finds lost objects; there are none before the first generation.
    static func find(of cluster: String, in repository: ClusterRepository) async throws -> [any Error] {
        let layout = ClusterLayout(clusterName: cluster)
        let isTrusted = try await repository.store.read(layout.trust()) != nil
        let isPublished = if isTrusted { true } else { try await !repository.store.list(layout.generations()).isEmpty }
        guard isPublished else { return [] }
        var faults: [any Error] = []
        if let fault = try await repository.standing(of: cluster).fault { faults.append(fault) }
        do {
            try await repository.refuseLostKeysets(of: cluster)
        } catch let failure as Failure where failure.code == "keyset-lost" {
            faults.append(failure)
        }
        return faults + (try await repository.forgeries(of: cluster))
    }
}
