// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import FoundationEssentials
import StateStore

/// Lost objects that a cluster's machines need, each with its remedy.
enum StoreFaults {
    /// Finds lost objects; there are none before the first generation.
    static func find(
        of cluster: String,
        in repository: ClusterRepository,
        beside board: StatusBoard,
        now: Date
    ) async throws -> [any Error] {
        let layout = ClusterLayout(clusterName: cluster)
        let isTrusted = try await repository.store.read(layout.trust()) != nil
        let isPublished = if isTrusted { true } else { try await !repository.store.list(layout.generations()).isEmpty }
        guard isPublished else { return [] }
        var faults: [any Error] = []
        let standing = try await repository.standing(of: cluster, beside: board)
        if let fault = standing.fault ?? standing.generation?.followed.expiry(of: cluster, at: now) {
            faults.append(fault)
        }
        if let replayed = try await ReplayCheck(of: cluster, in: repository).failure() { faults.append(replayed) }
        do {
            try await LossCheck(in: repository).refuseLostGroup(besides: repository.groups(of: cluster), of: cluster)
        } catch let loss as CommandFailure {
            faults.append(loss)
        }
        do {
            try await repository.refuseLostKeysets(of: cluster)
        } catch let failure as Failure where failure.code == "keyset-lost" {
            faults.append(failure)
        }
        return faults + (try await repository.forgeries(of: cluster))
    }
}
