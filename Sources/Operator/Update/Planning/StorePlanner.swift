// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import ClusterState
import Convergence
import StateStore

extension ClusterUpdate {
    /// The changes to the specs in the store that the other changes do not show; `nil` if there are none.
    func declarationChange(beside others: [PlanEntry]) async throws -> PlanEntry? {
        let edit = try await request.past?.edit(of: cluster.name, in: repository) ?? request.edit
        let shown = Set(others.flatMap(\.changes).map(\.description))
        let objects: [ObjectChanges.Write] = edit?.changes.changes ?? []
        let all = objects.flatMap { object -> [Change] in
            let name = object.key.parts.dropFirst().joined(separator: "/")
            let old: [String: [UInt8]] = object.before.map { [name: $0.bytes] } ?? [:]
            return ObjectDifference(from: old, to: object.after.map { [name: $0] } ?? [:]).changes(withholding: false)
        }
        let changes = all.filter { !shown.contains($0.description) }
        return changes.isEmpty ? nil : PlanEntry(.modify, "declaration", changes: changes)
    }
}
