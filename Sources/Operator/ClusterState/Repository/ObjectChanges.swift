// SPDX-License-Identifier: Apache-2.0
package import StateStore

/// Changes to several objects that are applied together or not at all, and only to objects nobody else has changed.
package struct ObjectChanges: Sendable {
    /// A conditional write or deletion of one object.
    package struct Write: Sendable {
        package let key: StoreKey
        /// The object before the change; `nil` if it did not exist.
        package let before: StoredObject?
        /// The new bytes; `nil` to delete the object.
        package let after: [UInt8]?

        package init(key: StoreKey, before: StoredObject?, after: [UInt8]?) {
            self.key = key
            self.before = before
            self.after = after
        }
    }

    /// In the order in which they are applied, without unchanged objects.
    package let changes: [Write]

    package init(_ changes: [Write]) { self.changes = changes.filter { $0.before?.bytes != $0.after } }

    /// Applies the changes; if one fails, those already made are rolled back.
    ///
    /// - Throws: ``StoreError/conflict(key:expected:found:)`` if somebody else has changed an object;
    ///   ``CommandFailure`` if a change could not be rolled back.
    package func apply(in store: any StateStore) async throws {
        var done: [(change: Write, version: ObjectVersion?)] = []
        do {
            for change in changes { done.append((change, try await Self.make(change, in: store))) }
        } catch {
            var stuck: [String] = []
            for (change, version) in done.reversed() {
                do {
                    try await Self.takeBack(change, version, in: store)
                } catch {
                    stuck.append("\(change.key)")
                }
            }
            guard !stuck.isEmpty else { throw error }
            throw CommandFailure(
                reasons: CommandFailure.lines(of: error),
                details: [
                    "only \(stuck.reversed().joined(separator: ", ")) was written; run the same command again to finish"
                ]
            )
        }
    }

    /// Applies one change and returns the object's new version, or `nil` if it was deleted.
    private static func make(_ change: Write, in store: any StateStore) async throws -> ObjectVersion? {
        let condition = change.before.map { WriteCondition.version($0.version) } ?? .absent
        guard let bytes = change.after else {
            try await store.remove(change.key, when: condition)
            return nil
        }
        return try await store.write(bytes, to: change.key, when: condition)
    }

    private static func takeBack(_ change: Write, _ version: ObjectVersion?, in store: any StateStore) async throws {
        let condition = version.map { WriteCondition.version($0) } ?? .absent
        if let before = change.before {
            try await ClusterRepository(reopening: store).putBack(before, at: change.key, when: condition)
        } else if version != nil {
            try await store.remove(change.key, when: condition)
        }
    }
}

/// New specs that replace all of a cluster's specs in the store.
package struct DeclarationEdit: Sendable {
    /// The new specs by their names in a generation, such as `spec/cluster.json`.
    package let declared: [String: [UInt8]]
    /// The specs that they were made from.
    package let replaced: [String: StoredObject]
    /// The resulting changes to the store.
    package let changes: ObjectChanges
    /// The instance groups that somebody has chosen to delete.
    package let deletedGroups: Set<String>

    /// Compares new specs with those read from the store.
    package init(
        of clusterName: String,
        from before: [String: StoredObject],
        to declared: [String: [UInt8]],
        deletedGroups: [String] = []
    ) throws {
        self.declared = declared
        replaced = before
        self.deletedGroups = Set(deletedGroups)
        changes = ObjectChanges(
            try Set(before.keys).union(declared.keys).sorted().map { name in
                .init(key: try StoreKey("\(clusterName)/\(name)"), before: before[name], after: declared[name])
            }
        )
    }
}
