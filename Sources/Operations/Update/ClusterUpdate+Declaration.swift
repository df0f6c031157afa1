// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import Core
import StateStore

extension ClusterUpdate {
    /// The changes to the specs in the store that the other changes do not show; `nil` if there are none.
    func declarationChange(beside others: [ResourceChange]) async throws -> ResourceChange? {
        let edit = try await request.past?.edit(of: cluster.name, in: repository) ?? request.edit
        let shown = Set(others.flatMap(\.details))
        let changes: [ObjectChanges.Change] = edit?.changes.changes ?? []
        let lines = changes.filter { !shown.contains($0.heading) }.flatMap { [$0.heading] + $0.fields }
        return lines.isEmpty ? nil : ResourceChange(.modify, "declaration", details: lines)
    }
}

extension ObjectChanges.Change {
    /// The object, as the difference between generations names it.
    fileprivate var heading: String {
        let sign = before == nil ? "+" : after == nil ? "-" : "~"
        return "\(sign) \(key.parts.dropFirst().joined(separator: "/"))"
    }

    /// The fields that differ, if the object stays and can be read.
    fileprivate var fields: [String] {
        guard let before, let after, let old = try? JSONValue(parsing: before.bytes),
            let new = try? JSONValue(parsing: after)
        else { return [] }
        return FieldChange.between(old, and: new).flatMap(\.lines).map { "    \($0)" }
    }
}
