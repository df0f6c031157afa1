// SPDX-License-Identifier: Apache-2.0
import Core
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

        var isOfSpec: Bool { key.parts[1] == "spec" }
        var isChange: Bool { before?.bytes != after }

        package init(key: StoreKey, before: StoredObject?, after: [UInt8]?) {
            self.key = key
            self.before = before
            self.after = after
        }
    }

    /// In the order in which they are applied, without unchanged objects.
    package var changes: [Write] { stated.filter(\.isChange) }
    /// The subject of the ``PendingChange``, which a repetition has too; `nil` if they need no mark.
    package fileprivate(set) var subject: String?
    private let stated: [Write]
    private let command: String

    /// `command` finishes the changes after an interruption; the subject defaults to the names of their specs.
    package init(_ changes: [Write], subject: String? = nil, finishedBy command: String? = nil) {
        let specs = changes.filter(\.isOfSpec).map(\.key.description).sorted()
        stated = changes
        self.subject = subject ?? (specs.count > 1 ? specs.joined(separator: ", ") : nil)
        self.command = command ?? "the command again that has begun to write \(specs.joined(separator: ", "))"
    }

    /// Applies the changes; if one fails, those already made are rolled back.
    ///
    /// - Throws: ``StoreError/conflict(key:expected:found:)`` if somebody else has changed an object;
    ///   ``CommandFailure`` if a change could not be rolled back.
    package func apply(in store: any StateStore, holdsLease: Bool = false) async throws {
        guard let cluster = stated.first?.key.parts[0] else { return }
        // Commands ignore a cluster until its own object is there, which comes last.
        let own = try ClusterLayout(clusterName: cluster).cluster()
        if stated.contains(where: { $0.key == own && $0.before == nil }) {
            return try await Self.make(changes, as: nil, in: store)
        }
        let specs = Set(stated.filter(\.isOfSpec).map(\.key.description))
        var subject = subject
        if specs.count > 1, !holdsLease {
            subject = try await PendingChange.subject(coveredBy: specs, of: cluster, in: store) ?? subject
        }
        let change = try await PendingChange(subject, of: cluster, in: ClusterRepository(reopening: store))
        change.holdsLease = holdsLease
        let isResumed = change.unfinished != nil
        // With a new version of every spec, an earlier writer that still runs can neither go on nor go back.
        let due = stated.filter { $0.isChange || isResumed && $0.isOfSpec && $0.after != nil }
        try await change.run(writing: due.map(\.key)) {
            if isResumed || due.count(where: \.isOfSpec) > 1 {
                try await change.begin(finishedBy: command, specs: specs)
            }
            try await change.announce(due)
            try await Self.make(due, as: change, in: store)
        }
    }

    static func make(_ changes: [Write], as pending: PendingChange?, in store: any StateStore) async throws {
        var done: [(change: Write, version: ObjectVersion?)] = []
        do {
            for change in changes {
                done.append((change, try await make(change, in: store)))
                if change.isOfSpec, change.after != nil { pending?.wrote(change.key, over: change.before?.stamp) }
            }
        } catch let doubt as Unanswered {
            // To take the others back could leave this one alone.
            throw CommandFailure(
                reasons: CommandFailure.lines(of: doubt.cause),
                details: ["a part may have been written; run the same command again to finish"]
            )
        } catch {
            var stuck: [String] = []
            for (change, version) in done.reversed() {
                do {
                    try await takeBack(change, version, in: store)
                } catch {
                    stuck.append("\(change.key)")
                }
            }
            if stuck.isEmpty {
                // If this fails too, the mark stays.
                try? await pending?.withdraw()
                throw error
            }
            throw CommandFailure(
                reasons: CommandFailure.lines(of: error),
                details: [
                    "only \(stuck.reversed().joined(separator: ", ")) was written; run the same command again to finish"
                ]
            )
        }
    }

    /// A write that may or may not have had its effect.
    private struct Unanswered: Error {
        let cause: any Error
    }

    /// Applies one change and returns the object's new version, or `nil` if it was deleted.
    private static func make(_ change: Write, in store: any StateStore) async throws -> ObjectVersion? {
        let condition = change.before.map { WriteCondition.version($0.version) } ?? .absent
        do {
            if let bytes = change.after { return try await store.write(bytes, to: change.key, when: condition) }
            try await store.remove(change.key, when: condition)
            return nil
        } catch let error where error.isOutage {
            let found = await Result { try await ClusterRepository(reopening: store).unpinned.store.read(change.key) }
            guard case .success(let found) = found, found?.version == change.before?.version else {
                throw Unanswered(cause: error)
            }
            throw error
        }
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
        var changes = ObjectChanges(
            try Set(before.keys).union(declared.keys).sorted().map { name in
                .init(key: try StoreKey("\(clusterName)/\(name)"), before: before[name], after: declared[name])
            },
            finishedBy: UpdateCommands(clusterName: clusterName, deletedGroups: deletedGroups).preview + " --yes"
        )
        // An update finds its other edits again by itself.
        changes.subject = deletedGroups.isEmpty ? nil : Self.subject(deleting: deletedGroups)
        self.changes = changes
    }

    /// That of the ``PendingChange`` which deletes some groups.
    package static func subject(deleting groups: [String]) -> String { "delete \(groups.sorted())" }
}
