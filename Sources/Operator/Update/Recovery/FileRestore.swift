// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import Core
package import Etcd
package import EtcdRecords
import Foundation
import Keys
import Processes
import StateStore
import SystemPackage

/// Brings a backup from a file into the store of a running cluster, so that its machines can restore it.
package struct FileRestore {
    /// Gets the backup as it will be, and a function that stores it and returns its new name.
    package typealias Decision = (BackupRecord, () async throws -> BackupName) async throws -> Void

    private let path: String
    private let place: EtcdPlace
    private let repository: ClusterRepository
    private let world: any World

    package init(_ path: String, into place: EtcdPlace, of repository: ClusterRepository, _ world: any World) {
        self.path = path
        self.place = place
        self.repository = repository
        self.world = world
    }

    /// What an operator has to confirm about a ``BackupFile``, however old it is; `nil` if there is nothing.
    package func doubt() async throws -> String? {
        let keyring = try await repository.currentKeyring(of: place.clusterName, isPreview: true)
        return try BackupFile(path, with: keyring).distrustedKey().map { BackupFile.doubt(about: path, sealedWith: $0) }
    }

    /// Verifies a ``BackupFile``.
    package func examineSealed(_ decide: Decision) async throws {
        let keyring = try await repository.currentKeyring(of: place.clusterName, isPreview: true)
        let file = BackupFile(path, with: keyring)
        let saved = SavedSnapshot(in: file, named: path, try await file.read())
        guard let saved, saved.record.source.etcdCluster == place.etcdCluster else {
            throw CommandFailure(
                "\(path) has no backup of etcd \(place.etcdCluster)",
                remedy: saved.map { "add --etcd-cluster \($0.record.source.etcdCluster)" }
            )
        }
        try await decide(saved.record) { try await saved.upload(to: place, with: keyring, renamedAt: world.now).name }
    }

    /// Restores a plain snapshot into a scratch etcd on this host, and decrypts its Secrets.
    package func examinePlain(binaries: String?, _ decide: Decision) async throws {
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(place.clusterName)
        let keyring = try await repository.currentKeyring(of: place.clusterName, isPreview: true)
        let encryption = try await encryption(by: keyring)
        let record = try await place.record()
        let source = BackupSource(
            clusterName: place.clusterName,
            etcdCluster: place.etcdCluster,
            identity: record.id,
            epoch: record.epoch
        )
        let written = try FileManager.default.attributesOfItem(atPath: path)[.modificationDate] as? Date
        try await PrivateDirectory.with { directory in
            let tools = try await EtcdTools(for: cluster.cluster, in: binaries, downloadingTo: directory, world)
            let link = directory.appending("snapshot")
            try FileManager.default.createSymbolicLink(
                atPath: link.string,
                withDestinationPath: URL(fileURLWithPath: path).path
            )
            let snapshot = ForeignSnapshot(link, tools: tools, runner: SubprocessRunner())
            let facts = try await examine(snapshot, with: encryption)
            let step = "restore of a snapshot"
            try await decide(snapshot.record(with: facts, as: source, before: step, at: written ?? world.now)) {
                try await snapshot.upload(
                    with: facts,
                    as: source,
                    to: place.backups,
                    sealedTo: keyring.backupRecipients(),
                    before: step,
                    now: world.now
                ).name
            }
        }
    }

    private func examine(
        _ snapshot: ForeignSnapshot,
        with encryption: EncryptionConfiguration
    ) async throws -> SnapshotFacts {
        let prefix = "/registry/secrets/"
        do {
            return try await snapshot.examine(visiting: prefix) { [path, cluster = place.clusterName] key, value in
                guard EncryptionConfiguration.isEncrypted(value), !encryption.opens(value, at: key) else { return }
                throw CommandFailure(
                    "no key of \(cluster) decrypts the Secret \(key.dropFirst(prefix.count)) in \(path)",
                    remedy: "a snapshot can only be restored into a cluster with the keyring that it had"
                )
            }
        } catch let failure as Failure where failure.code.hasPrefix("backup-") {
            throw CommandFailure(
                "\(path) is neither a sealed backup nor a whole snapshot of etcd: \(failure.message)",
                remedy: "use a file from etcd export or from etcdctl snapshot save"
            )
        }
    }

    /// A cluster that has come from kops has its keys in a secret.
    private func encryption(by keyring: Keyring) async throws -> EncryptionConfiguration {
        let secrets = SecretStore(store: repository.store, layout: ClusterLayout(clusterName: place.clusterName))
        let name = SecretStore.fileName(WellKnownName.kopsEncryptionSecret)
        guard let imported = try await secrets.read(name, of: .controlPlane, with: keyring.key(of: .admin)) else {
            return EncryptionConfiguration(derivedFrom: try keyring.key(of: .controlPlane))
        }
        return try EncryptionConfiguration(imported.bytes)
    }
}
