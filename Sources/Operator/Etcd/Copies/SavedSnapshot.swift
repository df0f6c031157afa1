// SPDX-License-Identifier: Apache-2.0
import ClusterState
package import EtcdRecords
package import Foundation
package import StateStore

/// A backup of etcd outside of the state store.
package struct SavedSnapshot {
    package let record: BackupRecord
    /// The backups beside it in a second store, whose epochs a recovery has to exceed.
    package var neighbours: [StoredBackup] = []
    /// A path or a store's URL, for messages.
    private let origin: String
    private let pieces: SnapshotPieces

    /// The one in a file that has been verified.
    package init?(in file: BackupFile, named path: String, _ state: SavedState) {
        guard let backup = state.backup else { return nil }
        record = backup
        origin = path
        pieces = { try await file.read($0) }
    }

    /// One of a store's backups, which is read once to verify it.
    package init(_ record: BackupRecord, in backups: BackupStore, named url: String, with key: ReaderKey) async throws {
        self.record = record
        origin = url
        pieces = { take in
            do { try await backups.read(record, with: key, take) } catch let damage as BackupDamage {
                throw CommandFailure(
                    "backup \(record.name) in \(url) cannot be restored: \(damage)",
                    remedy: "name another one with --backup"
                )
            }
        }
        try await pieces { _ in }
    }

    /// Stores it, sealed to today's keys; one that is about to be restored needs a new name, or it might be pruned first.
    package func upload(to place: EtcdPlace, with keyring: Keyring, renamedAt now: Date?) async throws -> BackupRecord {
        var copy = record
        copy.member = BackupRecord.importer
        if let now {
            copy.name = BackupName(taken: now, revision: record.name.revision)
            copy.taken = now.formatted(.iso8601)
            copy.reason = .before("restore of \(record.name)")
            // An interrupted command has imported it already.
            if let last = try await place.backups.list().last?.record, last.reason == copy.reason {
                copy.name = last.name
            }
        }
        if let earlier = try await place.backups.find(copy.name)?.record, earlier.snapshot == copy.snapshot {
            do {
                try await place.backups.read(earlier, with: keyring.key(of: .admin)) { _ in }
                return earlier
            } catch let error
                where error is BackupDamage || error is KeyringError || (error as? StoreError)?.isDamage == true
            {}
        }
        // An interrupted import has left chunks, or the earlier one is damaged.
        try await place.backups.delete(copy.name)
        return try await place.backups.upload(
            origin,
            in: record.chunks.count,
            as: copy,
            sealedTo: keyring.backupRecipients(),
            pieces: pieces
        )
    }
}

extension Keyring {
    /// The keys to which an imported backup is sealed.
    package func backupRecipients() throws -> [RecipientKey] {
        try ([key(of: .admin)] + keys(of: .controlPlane)).map(\.recipient)
    }
}
