// SPDX-License-Identifier: Apache-2.0

import CloudClients
package import CloudObjects
import Core
import ObjectStores

/// The deletion of a cluster's own objects, and of what its controllers have made.
extension ObjectCloud {
    package func inventory(toDelete clusterName: String) async throws -> CloudInventory {
        let (found, services) = try await deletable(clusterName)
        var inventory = CloudInventory(machines: inventory(of: found).machines)
        let machines = Set(inventory.machines.map(\.name))
        inventory.others = found.own.filter { !machines.contains($0.name) }.map { [$0.kind, $0.name, $0.id] }
        inventory.others += services.map { [$0.kind, $0.name, $0.id] }
        inventory.remains = try await claimedVolumes(beside: found)
        inventory.location = location(of: found.account)
        return inventory
    }

    package func delete(_ clusterName: String, progress: @Sendable (PlanEntry) -> Void) async throws {
        _ = try await deleteOwn(of: clusterName, progress: progress)
    }

    package func deleteOwn(of clusterName: String, progress: @Sendable (PlanEntry) -> Void) async throws -> [String] {
        let (found, services) = try await deletable(clusterName)
        let remains = try await claimedVolumes(beside: found)
        try await Activity.counting(found.own.count + services.count) {
            // Some are known only by the machines that they lead to, so an interrupted deletion must not leave them.
            try await delete(services.filter { !$0.isDeletedLast }, progress)
            try await delete(.machines, of: found, progress)
            // Until their machines were gone, the controllers may have made more.
            let later = found.own.isEmpty ? [] : try await serviceResources(beside: found)
            try await delete(later.filter { !$0.isDeletedLast }, progress)
            try await delete(.rest, of: found, progress)
            try await delete(later.filter(\.isDeletedLast), progress)
            try await delete(.last, of: found, progress)
        }
        guard !found.own.isEmpty else { return remains }
        try await CloudClient(http: context.requests.http, clock: context.requests.clock, attempts: 1).awaitAbsence {
            try await Snapshot(of: kinds, in: found.account).own.map { "\($0.reference)" }
                + serviceResources(beside: found).map(\.deletion.resource)
        }
        return remains
    }

    /// Without an object of its own, nothing shows that the resources of Services are this cluster's.
    private func deletable(_ clusterName: String) async throws -> (Snapshot<Account>, [ServiceResource]) {
        let found = try await found(of: clusterName)
        let services = found.own.isEmpty ? [] : try await serviceResources(beside: found)
        try await checkDeletion(of: found, with: services)
        return (found, services)
    }

    private func delete(
        _ stage: KindSchema.DeletionStage,
        of found: Snapshot<Account>,
        _ progress: @Sendable (PlanEntry) -> Void
    ) async throws {
        let target = try found.deletion(in: stage)
        try await target.apply(
            on: found.account,
            reader: found.account,
            approved: target.changes,
            options: options,
            reportsWhenDone: true,
            progress: progress
        )
    }

    private func delete(_ resources: [ServiceResource], _ progress: @Sendable (PlanEntry) -> Void) async throws {
        let backoff = Backoff(first: .seconds(1), longest: .seconds(30))
        for resource in resources {
            do {
                try await backoff.retry(attempts: 20, on: context.requests.clock) { _ in
                    try await Activity.$subject.withValue(resource.deletion.resource, operation: resource.delete)
                }
            } catch var failure as Failure {
                failure.message = "cannot delete \(resource.deletion.resource): \(failure.message)"
                throw failure
            }
            Activity.countObject()
            progress(resource.deletion)
        }
    }
}
