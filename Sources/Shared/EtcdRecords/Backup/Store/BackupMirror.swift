// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials
import Processes
import StateStore

/// Copies the backups of an etcd cluster to a second store, and prunes them there by the same rules.
///
/// A copy does not go when its original does, so that an emptied state store takes none with it. A store that
/// refuses to delete or to replace still gets every new backup.
package struct BackupMirror: Sendable {
    /// A long history must not hold up the backups that are taken meanwhile.
    private static let backupsPerPass = 8
    /// The age in seconds at which chunks without a record are not being copied any more.
    private static let garbageAge: Double = 86_400

    private let source: BackupStore
    private let target: BackupStore

    package init(from source: BackupStore, to target: BackupStore) {
        self.source = source
        self.target = target
    }

    /// Copies the newest of some backups that are missing, and returns whether none is left.
    ///
    /// Only authentic backups of the etcd cluster with that `identity` are deleted: an earlier one may have had its name.
    /// `epoch` is that of the data that serves.
    ///
    /// - Throws: ``StoreError``.
    package func pass(
        over originals: [StoredBackup],
        of identity: String,
        epoch: Int,
        _ retention: Retention,
        now: Date
    ) async throws -> Bool {
        let listed = try await target.objects()
        let present = try await target.list(listed)
        let copies = present.filter { $0.record?.source.identity == identity }
        let known = Dictionary(uniqueKeysWithValues: copies.map { ($0.name, $0) })
        // Such as those whose key has been distrusted since.
        let unreadable = Set(present.filter { $0.record == nil }.map(\.name))
        var room = Self.backupsPerPass
        var replacements = RefusalBudget()
        var note = try await LineNote.last(of: copies, in: target, listed: listed)
        let own = BackupOrder(originals.filter { $0.record?.source.identity == identity }).backups
        let newest = own.first { $0.flaw == nil }?.name
        for original in own {
            guard let record = original.record else { continue }
            if known[original.name] == nil {
                guard original.flaw == nil else { continue }
                guard room > 0 else { return false }
                if unreadable.contains(original.name) {
                    let place = try target.key(original.name, BackupStore.recordName)
                    guard try await replacements.attempt({ try await target.store.remove(place, when: .always) }) else {
                        continue
                    }
                }
                let next =
                    original.name == newest && record.source.epoch == epoch
                    ? LineNote(for: record, among: own, copies: copies, after: note, now: now) : nil
                // A locked bucket keeps the note of an interrupted pass.
                let isWritten = next.map { listed[original.name]?.contains($0.objectName) == true } == true
                guard try await copy(record, with: isWritten ? nil : next) else { continue }
                note = next ?? note
                room -= 1
            }
            // Anybody can put an earlier proof back into the state store, but a date in the future says nothing.
            let copied = known[original.name]
            if let proof = original.proof, proof != copied?.proof,
                proof.tried > copied?.proof?.tried ?? "" || copied?.tried ?? now > now
            {
                try await replacements.attempt { try await target.write(proof, of: original.name) }
            }
        }
        let all = try await target.list().filter { $0.record?.source.identity == identity }
        let order = BackupOrder(copies: all, note: note)
        var needed = Set(originals.map(\.name))
        if let note, !Set(note.passed).isDisjoint(with: all.map(\.name)) { needed.insert(note.backup) }
        var deletions = RefusalBudget()
        for name in retention.expired(order, now: now, needed: needed) {
            try await deletions.attempt { try await target.delete(name) }
        }
        try await deletions.attempt { try await target.sweep(takenBefore: order.confirmed(now) - Self.garbageAge) }
        return true
    }

    /// Returns `false` if the original is damaged or has been pruned, which others report.
    private func copy(_ record: BackupRecord, with note: LineNote?) async throws -> Bool {
        for chunk in record.chunks {
            let bytes: [UInt8]
            do { bytes = try await source.read(chunk, of: record.name) } catch is BackupDamage { return false }
            let place = try target.key(record.name, chunk.name)
            _ = try await LongOperation.within(BackupStore.pieceLimit) {
                try await target.store.write(bytes, to: place, when: .always)
            }
        }
        if let note {
            try await target.store.write(
                encodeForStore(note),
                to: target.key(record.name, note.objectName),
                when: .always
            )
        }
        try await target.store.write(
            record.encoded(),
            to: target.key(record.name, BackupStore.recordName),
            when: .always
        )
        return true
    }
}
