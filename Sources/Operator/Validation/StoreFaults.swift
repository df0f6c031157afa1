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
        now: Date,
        _ unchecked: inout UncheckedParts
    ) async throws -> [any Error] {
        let layout = ClusterLayout(clusterName: cluster)
        let isPublished = try await unchecked.checking("the list of generations") {
            if try await repository.store.read(layout.trust()) != nil { return true }
            return try await repository.store.hasGenerations(of: layout)
        }
        guard isPublished != false else { return [] }
        let standing = try await unchecked.checking("the objects of the current generation") {
            try await repository.standing(of: cluster, beside: board)
        }
        var faults: [any Error] = []
        if let fault = standing?.fault ?? standing?.generation?.followed.expiry(of: cluster, at: now) {
            faults.append(fault)
        }
        let replayed = try await unchecked.checking("the age of specs and secrets") {
            try await ReplayCheck(of: cluster, in: repository).failure()
        }
        if let replayed { faults.append(replayed) }
        do {
            try await LossCheck(in: repository).refuseLostGroup(besides: repository.groups(of: cluster), of: cluster)
        } catch let loss as CommandFailure {
            faults.append(loss)
        } catch {
            try unchecked.note("the specs of the instance groups", error)
        }
        do {
            try await repository.refuseLostKeysets(of: cluster)
        } catch let failure as Failure where failure.code == "keyset-lost" {
            faults.append(failure)
        } catch {
            try unchecked.note("the keysets", error)
        }
        let forgeries = try await unchecked.checking("the codes of objects") {
            try await repository.forgeries(of: cluster)
        }
        return faults + (forgeries ?? [])
    }
}
