// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdRecords
import FoundationEssentials
import NodeProtocols
import Processes
import SystemPackage

/// Takes the backup before a new minor, and has the new release serve it in a scratch etcd.
///
/// A failure is not stored as the backup's damage: the release is the likelier cause, and the backup is the way back.
struct ReleaseTrial {
    let upgrade: MinorUpgrade
    let site: any EtcdSite
    let volume: MemberVolume
    let backups: BackupStore

    private var database: FilePath { volume.dataDirectory.appending("member/snap/db") }

    /// Throws `backup-disk-full` if a backup would be taken in vain.
    func requireRoom() async throws {
        try await volume.requireMounted()
        let size =
            if let endpoint = upgrade.endpoint {
                try await site.gateway().status(of: endpoint).databaseSize
            } else {
                try SnapshotFile(path: database).size()
            }
        try FreeSpace().require(2 * size, in: volume.directory)
    }

    func run(with taker: BackupTaker, of source: BackupSource) async throws {
        let tools = try await site.tools()
        let record =
            if let endpoint = upgrade.endpoint {
                try await taker.take(
                    of: [BackupMember(name: "asked", endpoint: endpoint)],
                    source: source,
                    reason: .before(upgrade.step)
                )
            } else {
                try await backUpFiles(of: source, tools)
            }
        let found = try await scratch(.proof, room: 2 * record.snapshot.size).with { scratch in
            let file = scratch.appending("snapshot.db")
            try await backups.fetch(record, into: file, with: try await site.backupKey())
            let etcd = ScratchEtcd(runner: SubprocessRunner(), tools: tools, directory: scratch, limit: .seconds(900))
            try await etcd.restore(file)
            try await site.node.remove(file)
            return try await etcd.holdings()
        }
        guard found.revision >= record.snapshot.revision, found.keys == record.snapshot.keys ?? found.keys else {
            throw BackupDamage("backup-differs", "it serves other data than \(record.name) holds")
        }
        // The programs are replaced when the declaration changes.
        try upgrade.start.requireRelease(try await site.tools().release)
    }

    /// A snapshot is the database followed by its SHA-256; the copy fails if the database changes meanwhile.
    private func backUpFiles(of source: BackupSource, _ tools: EtcdTools) async throws -> BackupRecord {
        let original = SnapshotFile(path: database)
        return try await scratch(.backup, room: try original.size()).with { scratch in
            let (file, digest, taken) = (scratch.appending("snapshot.db"), try original.sha256(), Date())
            try await site.node.install(database, sha256: digest, to: file, attributes: FileAttributes(mode: 0o600))
            let digits = digest.compactMap(\.hexDigitValue)
            let bytes = stride(from: 0, to: digits.count, by: 2).map { UInt8(digits[$0] * 16 + digits[$0 + 1]) }
            try await site.node.append(bytes, to: file)
            let status = try await EtcdCommands(runner: SubprocessRunner(), tools: tools).status(of: file)
            let copy = SnapshotFile(path: file)
            let record = BackupRecord(
                name: BackupName(taken: taken, revision: status.revision),
                source: source,
                member: upgrade.start.member,
                etcdRelease: upgrade.former,
                reason: .before(upgrade.step),
                taken: taken.formatted(.iso8601),
                snapshot: SnapshotFacts(
                    size: try copy.size(),
                    sha256: try copy.sha256(),
                    hash: status.hash,
                    revision: status.revision,
                    keys: nil,
                    records: status.totalKey,
                    hashKV: nil
                ),
                chunks: [],
                encryption: nil
            )
            return try await backups.upload(file, as: record, sealedTo: try await site.backupRecipients())
        }
    }

    private func scratch(_ purpose: ScratchDirectory.Purpose, room: Int64) -> ScratchDirectory {
        ScratchDirectory(node: site.node, volume: volume.directory, purpose: purpose, room: room, space: FreeSpace())
    }
}
