// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import EtcdRecords
import Foundation
import Keys
import ObjectStores
import Processes
import Synchronization
import SystemPackage
import Update

/// Restores kops' newest backup into a scratch etcd, and decrypts its Secrets.
struct SnapshotTest {
    private static let metadata = "/_etcd_backup.meta"

    let kops: KopsCluster
    /// The cluster with the release of etcd that it is to have.
    let cluster: Cluster
    let binaries: String?
    let world: any World

    /// Returns what it has shown.
    ///
    /// - Throws: What stands in the way of the real restore.
    func run() async throws -> String {
        let encryption =
            try kops.secrets[WellKnownName.kopsEncryptionSecret].map { try EncryptionConfiguration($0) }
            ?? EncryptionConfiguration()
        let paths = try await kops.backups.paths()
        if paths.contains(where: { $0.hasPrefix("control/") && $0.hasSuffix("_command.json") }) {
            throw CommandFailure(
                "etcd-manager has yet to carry out a restore",
                remedy: "wait for it, or remove it with etcd-manager-ctl"
            )
        }
        guard let name = paths.filter({ $0.hasSuffix(Self.metadata) }).max()?.dropLast(Self.metadata.count) else {
            throw CommandFailure(
                "\(kops.backups.place) has no backup of etcd",
                remedy: "see why in the log of kops' pod etcd-manager-main"
            )
        }
        let backup = kops.backups[String(name)]
        try await requireRelease(of: backup)
        return try await PrivateDirectory.with { directory in
            let tools = try await EtcdTools(for: cluster, in: binaries, downloadingTo: directory, world)
            let counts = Mutex((all: 0, encrypted: 0))
            do {
                let snapshot = ForeignSnapshot(
                    try await unpack(backup, in: directory),
                    tools: tools,
                    runner: SubprocessRunner()
                )
                let facts = try await snapshot.examine(visiting: "/registry/secrets/") { key, value in
                    let isEncrypted = EncryptionConfiguration.isEncrypted(value)
                    counts.withLock { $0 = ($0.all + 1, $0.encrypted + (isEncrypted ? 1 : 0)) }
                    guard isEncrypted, !encryption.opens(value, at: key) else { return }
                    throw CommandFailure(
                        "no key in kops' secret encryptionconfig decrypts the Secret \(key.dropFirst("/registry/secrets/".count))",
                        remedy: "add the key that the API servers have with kops create secret encryptionconfig --force"
                    )
                }
                let (all, encrypted) = counts.withLock { $0 }
                return
                    "kops' backup \(name) was restored into a scratch etcd, with \(Count.of(Int(facts.keys ?? 0), "key")) at revision"
                    + " \(facts.revision). Its Secrets could all be read: \(encrypted) encrypted and \(all - encrypted) plain."
            } catch let failure as Failure where failure.code.hasPrefix("backup-") {
                throw CommandFailure(
                    "kops' backup \(backup.place) cannot be restored: \(failure.message)",
                    remedy: "try again once kops has taken the next one, which it does every 15 minutes"
                )
            }
        }
    }

    private func requireRelease(of backup: KopsFolder) async throws {
        let file = backup[Self.metadata]
        let stated = try await file.bytes().flatMap { try? JSONValue(parsing: $0) }?["etcdVersion"]?.string
        guard let running = stated.flatMap({ EtcdVersion(reported: $0) }) else {
            throw CommandFailure("\(file.place) is damaged", remedy: "try again once kops has taken the next backup")
        }
        guard running.minor >= 5, running.isSupported else {
            throw CommandFailure(
                "it runs etcd \(running), but only 3.5 to 3.7 can be taken over",
                remedy: running.minor < 5
                    ? "upgrade etcd under kops first" : "create a new cluster from its files instead"
            )
        }
        let declared = cluster.spec.etcdClusters.first { $0.name == "main" }?.version ?? ""
        guard EtcdVersion(declared)?.minor == running.minor else {
            throw CommandFailure(
                "it runs etcd \(running), but its spec has \(declared)",
                remedy: "finish the upgrade with kops rolling-update cluster --yes"
            )
        }
    }

    private func unpack(_ backup: KopsFolder, in directory: FilePath) async throws -> FilePath {
        let (packed, source) = (directory.appending("snapshot.gz"), backup["etcd.backup.gz"])
        let file = try FileDescriptor.open(
            packed,
            .writeOnly,
            options: [.create, .closeOnExec],
            permissions: .ownerReadWrite
        )
        defer { try? file.close() }
        guard try await source.store.readInPieces(source.key, { try file.writeAll($0) }) else {
            throw Failure(.permanent, code: "backup-not-restorable", "it has no etcd.backup.gz")
        }
        try await SubprocessRunner().run(
            Command("gzip", ["--decompress", packed.string], timeout: .seconds(900)),
            failing: "backup-not-restorable",
            .permanent
        )
        return directory.appending("snapshot")
    }
}
