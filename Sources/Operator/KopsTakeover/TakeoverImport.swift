// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Etcd
import EtcdRecords
import Foundation
import Processes
import StateStore
import SystemPackage
import Update

/// Writes what a cluster has had under kops into our store: first its specs and keys, and later a snapshot of etcd.
struct TakeoverImport: Sendable {
    let name: String
    let repository: ClusterRepository
    let world: any World

    private var place: EtcdPlace { EtcdPlace(name, "main", in: repository.store) }

    /// No machine founds a cluster beside anything below the backups, so none can serve an empty one with kops' CA.
    private var pendingMark: StoreKey {
        get throws {
            try StoreKey(parts: ClusterLayout(clusterName: name).backups(of: "main").parts + ["import-pending"])
        }
    }

    func write(_ specs: [JSONValue], withKeysOf kops: KopsCluster) async throws {
        try await repository.store.write([], to: pendingMark, when: .always)
        if try await !repository.hasSpec(name) {
            let declaration = try Declaration(of: name, importing: specs)
            _ = try await repository.writingMany {
                try await declaration.create(in: repository.store, now: world.now, by: world.author)
            }
        }
        let secrets = try await repository.secrets(of: name)
        let sealed = SecretStore(store: repository.store, layout: secrets.layout)
        for (name, keyset) in kops.keysets.sorted(by: { $0.key < $1.key }) {
            if try await !sealed.has(name, for: .controlPlane) { try await secrets.write(keyset, when: .absent) }
        }
        for (secret, bytes) in kops.secrets.sorted(by: { $0.key < $1.key }) {
            let file = SecretStore.fileName(secret)
            for reader in secret == WellKnownName.kopsEncryptionSecret
                ? [SecretReader.controlPlane] : [.controlPlane, .node]
            {
                if try await sealed.has(file, for: reader) { continue }
                try await sealed.write(bytes, as: file, for: reader, keyring: secrets.keyring, when: .absent)
            }
        }
    }

    /// Verifies a snapshot, and stores it as the only backup, whose name it returns.
    func write(
        snapshot taken: FreezeAnswer.Snapshot,
        from pieces: [KopsFolder],
        with tools: EtcdTools
    ) async throws -> String {
        try await PrivateDirectory.with { directory in
            let path = directory.appending("snapshot")
            let file = try FileDescriptor.open(
                path,
                .writeOnly,
                options: [.create, .closeOnExec],
                permissions: .ownerReadWrite
            )
            defer { try? file.close() }
            for piece in pieces {
                guard let bytes = try await piece.bytes() else {
                    throw CommandFailure("the snapshot does not verify: \(piece.place) is missing")
                }
                try file.writeAll(bytes)
            }
            let snapshot = ForeignSnapshot(path, tools: tools, runner: SubprocessRunner())
            let facts: SnapshotFacts
            do { facts = try await snapshot.examine() } catch let failure as Failure {
                throw CommandFailure("the snapshot does not verify: \(failure.message)")
            }
            guard facts.sha256 == taken.sha256 else {
                throw CommandFailure("the snapshot does not verify: it has changed on its way")
            }
            guard facts.revision >= taken.revision else {
                throw CommandFailure(
                    "the snapshot does not verify: it ends at revision \(facts.revision), but etcd has reached \(taken.revision)"
                )
            }
            // Those of earlier attempts lack later writes.
            for backup in try await place.backups.list() { try await place.backups.delete(backup.name) }
            try await place.backups.sweep(takenBefore: .distantFuture)
            let keyring = try await repository.secrets(of: name).keyring
            let identity = UUID().uuidString.lowercased().filter { $0 != "-" }
            return try await snapshot.upload(
                with: facts,
                as: BackupSource(clusterName: name, etcdCluster: "main", identity: identity, epoch: 1),
                to: place.backups,
                sealedTo: try keyring.backupRecipients(),
                now: world.now
            ).name.description
        }
    }

    /// Tells the control planes that are to come to test the backup and to start from it, as after the loss of all volumes.
    func orderRestore(of backup: String, members: [String]) async throws {
        if try await place.registers.readReplaceable(.record).value == nil {
            let backups = try await place.backups.list()
            guard let record = backups.first(where: { $0.name.description == backup })?.record else {
                throw TakeoverObstacle("the state store has lost the backup \(backup), which has the snapshot")
            }
            var command = OperatorCommand(id: "takeover-\(backup)", restore: backup, lost: members)
            command.digest = try record.digest()
            guard let rebuilt = RebuiltRecord(record, among: backups, members: members, command: command, last: nil)
            else {
                throw TakeoverObstacle("the spec of \(name) has no member of etcd")
            }
            try await place.registers.write(rebuilt.record, to: .record, replacing: nil)
        }
    }

    /// Once the restore is ordered, no machine would found a cluster anyway.
    func removePendingMark() async throws { try await repository.store.remove(pendingMark, when: .always) }

    /// Whether a control plane has begun with the snapshot, so that there may be later writes.
    func hasStarted() async throws -> Bool {
        try await place.registers.readReplaceable(.record).value.map { !$0.isRebuilt } ?? false
    }
}
