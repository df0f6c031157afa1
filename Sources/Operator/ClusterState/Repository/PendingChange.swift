// SPDX-License-Identifier: Apache-2.0

import Core
import Foundation
package import StateStore

/// A command's writes to the specs, secrets or keys of a cluster; a mark keeps updates from publishing half of them.
///
/// The mark is written before the first object and removed after the last. A later command about the same subject takes
/// it over, and finishes the change. A damaged or forged mark counts as none: whoever can write one can also remove one.
package final class PendingChange {
    /// JSON below `jobs/pending/`.
    package struct Mark: Codable {
        /// Random, so that a writer knows its own.
        let id: String
        /// What finishes the change, in words that follow "run".
        let command: String
        let subject: String
        /// The keys of the specs that it states: none for a revert, which only a revert finishes, and `nil` for a change of secrets or keys.
        let specs: Set<String>?
        /// The state that each part has after the change, where a repetition could not tell otherwise.
        package let goals: [String: String]
    }

    /// The mark of an earlier command, which was interrupted or is still running.
    package private(set) var unfinished: Mark?
    /// Whether the command holds the lease, so that no update runs beside it.
    var holdsLease = false

    private let repository: ClusterRepository
    private let layout: ClusterLayout
    private let subject: String?
    private let key: StoreKey?
    private let head: ObjectVersion?
    private var condition = WriteCondition.absent
    private var ownVersion: ObjectVersion?
    /// The stamp of the version that each write has replaced; `nil` for a new object.
    private var replaced: [StoreKey: Int?] = [:]

    /// Reads the mark of a subject; a single write has none.
    package init(_ subject: String?, of cluster: String, in repository: ClusterRepository) async throws {
        let layout = ClusterLayout(clusterName: cluster)
        (self.layout, self.subject) = (layout, subject)
        self.repository = try repository.unpinned
        head = try await repository.store.readUnlessOversized(layout.head())?.version
        key = try subject.map { try Self.key(of: $0, in: layout) }
        guard let key else { return }
        do {
            guard let object = try await repository.store.read(key) else { return }
            condition = .version(object.version)
            unfinished = Self.mark(in: object)
        } catch let error as StoreError where error.isDamage {
            condition = .always
        }
    }

    private static func key(of subject: String, in layout: ClusterLayout) throws -> StoreKey {
        try StoreKey(parts: layout.pendingChanges().parts + ["\(subject.utf8.sha256.prefix(16)).json"])
    }

    private static func mark(in object: StoredObject) -> Mark? {
        try? JSONDecoder().decodeBounded(Mark.self, from: object.bytes)
    }

    /// Whether ``begin(finishedBy:specs:goals:)`` has written the mark.
    package var hasBegun: Bool { ownVersion != nil }

    /// Writes the mark, once; the command's checks come before, so that a refusal leaves none.
    package func begin(
        finishedBy command: String,
        specs: Set<String>? = nil,
        goals: [String: String] = [:]
    ) async throws {
        guard let key, let subject, !hasBegun else { return }
        let mark = Mark(id: UUID().uuidString, command: command, subject: subject, specs: specs, goals: goals)
        do {
            ownVersion = try await repository.store.write(encodeForStore(mark), to: key, when: condition)
        } catch StoreError.conflict {
            throw overtaken
        }
    }

    /// Removes the mark of a change that has had no effect, unless an earlier command has left a part of it.
    package func withdraw() async throws {
        if unfinished == nil { try await removeMark() }
    }

    /// Runs the writes to some objects and removes the mark; after a failure, that stays.
    ///
    /// - Throws: ``CommandFailure`` if the cluster was deleted meanwhile; the objects are then removed again.
    package func run(writing keys: [StoreKey], _ writes: () async throws -> Void) async throws {
        do {
            try await writes()
            try await noteRaces()
        } catch {
            if (error as? StoreError)?.code != "store-unreadable" { try await undoIfDeleted(keys) }
            throw error
        }
        try await undoIfDeleted(keys)
        // Last, since only a command that has failed with its mark in place can be repeated.
        try await removeMark()
    }

    /// Says which version of a spec or a secret a write has replaced.
    package func wrote(_ key: StoreKey, over stamp: Int?) { replaced[key] = .some(stamp) }

    /// Writes an object whatever it holds, or removes it, for as long as no later command has taken the mark over.
    ///
    /// So all objects end as the last of several writers wants them. `write` returns the new version; `nil` for a removal.
    package func overwrite(_ key: StoreKey, with write: (WriteCondition) async throws -> ObjectVersion?) async throws {
        // A writer that has lost the mark has at most one write on its way.
        for _ in 0..<8 {
            let found = try await repository.store.read(key)
            guard try await holdsMark() else { break }
            do {
                guard let version = try await write(found.map { .version($0.version) } ?? .absent) else { return }
                guard found == nil, try await !holdsMark() else { return wrote(key, over: found?.stamp) }
                // The other writer may have found nothing to remove.
                try await repository.authenticated.base.remove(key, when: .version(version))
            } catch StoreError.conflict {}
        }
        throw overtaken
    }

    private var overtaken: CommandFailure {
        CommandFailure(
            "another job is changing the same objects of \(layout.clusterName)",
            remedy: "check what it has written, and run the command again"
        )
    }

    private func holdsMark() async throws -> Bool {
        guard let key, let ownVersion else { return false }
        return try await repository.store.readUnlessOversized(key)?.version == ownVersion
    }

    /// Some stores ignore the condition of a removal.
    private func removeMark() async throws {
        guard let key, let ownVersion, try await holdsMark() else { return }
        do { try await repository.store.remove(key, when: .version(ownVersion)) } catch StoreError.conflict {
        } catch let error where error.isOutage {
            // Without the mark, a repetition would be refused.
            if try await holdsMark() { throw error }
        }
    }

    /// An update that has missed these writes still holds the lease, or has moved the head before releasing it.
    private func noteRaces() async throws {
        guard !replaced.isEmpty, !holdsLease else { return }
        var note = RaceNote(lease: try await ClusterLease.holder(of: layout, in: repository.store)?.id)
        if note.lease == nil, try await repository.store.readUnlessOversized(layout.head())?.version == head { return }
        let generations = try await repository.generations(of: layout.clusterName)
        note.head = try await unlessDamaged { try await generations.head()?.head.generation }
        for (key, parent) in replaced {
            note.lineage = [repository.authenticated.witness.stamps[key] ?? 0]
            try await note.write(about: key, over: parent ?? 0, in: repository.store)
        }
    }

    /// Notes the specs that are about to be written beside an update, in case this command is cancelled after them.
    func announce(_ writes: [ObjectChanges.Write]) async throws {
        guard !holdsLease, let holder = try await ClusterLease.holder(of: layout, in: repository.store) else { return }
        for write in writes where write.isOfSpec {
            try await RaceNote(next: write.after?.sha256, lease: holder.id)
                .write(about: write.key, over: write.before?.stamp ?? 0, in: repository.store)
        }
    }

    private func undoIfDeleted(_ keys: [StoreKey]) async throws {
        let store = repository.authenticated.base
        guard try await store.read(layout.cluster()) == nil, try await !store.hasGenerations(of: layout) else {
            return
        }
        for key in try keys + keys.map(RaceNote.key(about:)) + [key].compactMap(\.self) {
            try await store.remove(key, when: .always)
        }
        throw CommandFailure("\(layout.clusterName) was deleted while this command ran, so nothing is changed")
    }
}

extension PendingChange {
    /// Removes the mark of a command whose repetition has found nothing left to write.
    package static func finish(_ subject: String, of cluster: String, in repository: ClusterRepository) async throws {
        let change = try await PendingChange(subject, of: cluster, in: repository)
        guard change.unfinished != nil, let key = change.key else { return }
        try await repository.store.remove(key, when: change.condition)
    }

    /// The subject of an unfinished change that a write of some specs covers whole, and so finishes.
    static func subject(
        coveredBy specs: Set<String>,
        of cluster: String,
        in store: any StateStore
    ) async throws -> String? {
        for key in try await store.list(ClusterLayout(clusterName: cluster).pendingChanges()) {
            let found = try await store.readUnlessOversized(key).flatMap(mark)
            if let stated = found?.specs, !stated.isEmpty, stated.isSubset(of: specs) { return found?.subject }
        }
        return nil
    }

    /// Throws if an update would publish half of a change, and returns warnings about the marks that do not count.
    ///
    /// The update itself finishes the change with `subject`, and a revert publishes none of the specs in the store.
    package static func refuse(
        of cluster: String,
        in repository: ClusterRepository,
        besides subject: String?,
        isRevert: Bool,
        isUrgent: Bool
    ) async throws -> [String] {
        let (layout, store) = (ClusterLayout(clusterName: cluster), repository.store)
        // The view keeps what it has listed, so no change that begins later is in it.
        for reader in SecretReader.allCases { _ = try await store.list(layout.secrets(for: reader)) }
        let own = try subject.map { try key(of: $0, in: layout) }
        let future = Int((Date().timeIntervalSince1970 + 600) * 1000)
        var warnings: [String] = []
        for key in try await store.list(layout.pendingChanges()) where key != own {
            let place = "the object \(key) in the state store".onOneLine
            let found = try await unlessDamaged { .some(try await store.read(key)) }
            // Its writer has finished since the listing.
            if found == .some(nil) { continue }
            guard let object = found ?? nil, let mark = mark(in: object), !isUrgent || object.stamp < future else {
                warnings.append("\(place) is ignored, because it is damaged, forged or dated in the future; delete it")
                continue
            }
            if isRevert, mark.specs != nil { continue }
            throw CommandFailure(
                reasons: ["a change of \(cluster) is not finished, and half of it must not be published"],
                details: [
                    "if its job is still running, wait for it; otherwise run \(mark.command)",
                    "only to publish the store as it is: delete \(place)",
                ]
            )
        }
        return warnings
    }
}
