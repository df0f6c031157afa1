// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdRecords
public import FoundationEssentials
public import NodeProtocols
public import Processes
public import StateStore
public import SystemPackage

/// Test-restores backups and records the result.
///
/// A backup is proven when all its chunks are intact, etcd restores and serves them, and the served data has the
/// revision, number of keys and checksum from the backup's record. Only what means the same in every release of etcd
/// is compared, since another one may have taken the backup.
public struct BackupProver: Sendable {
    private let backups: BackupStore
    private let node: any NodeWriter
    private let runner: any CommandRunner
    private let tools: EtcdTools
    private let key: ReaderKey?
    private let directory: FilePath
    private let space: FreeSpace
    private let limit: Duration
    private let now: @Sendable () -> Date

    /// Creates a prover.
    ///
    /// - Parameters:
    ///   - backups: The store with the backups.
    ///   - node: This machine.
    ///   - runner: Runs etcd's binaries.
    ///   - tools: The binaries of the release that the cluster runs.
    ///   - key: The key for encrypted backups.
    ///   - directory: An existing directory for scratch files.
    ///   - space: Measures that directory's disk.
    ///   - limit: How long one etcd command may take.
    ///   - now: The time.
    public init(
        backups: BackupStore,
        node: any NodeWriter,
        runner: any CommandRunner,
        tools: EtcdTools,
        key: ReaderKey?,
        directory: FilePath,
        space: FreeSpace = FreeSpace(),
        limit: Duration = .seconds(900),
        now: @escaping @Sendable () -> Date = { Date() }
    ) {
        self.backups = backups
        self.node = node
        self.runner = runner
        self.tools = tools
        self.key = key
        self.directory = directory
        self.space = space
        self.limit = limit
        self.now = now
    }

    /// The backups to test next: the newest untested one, and the one whose last test is oldest, since data can rot.
    ///
    /// One that was misjudged comes with them, however old it is.
    ///
    /// Backups that only another release can serve are left out, or they would stay the oldest for ever. For the same
    /// reason, backups that could not be tested come after the others, ordered by the number of attempts.
    ///
    /// - Parameters:
    ///   - backups: All backups.
    ///   - release: The release of the installed etcd.
    ///   - failures: How often each backup could not be tested.
    /// - Returns: At most three names.
    public static func due(
        _ backups: [StoredBackup],
        servedBy release: String,
        failures: [BackupName: Int] = [:]
    ) -> [BackupName] {
        let backups = backups.filter { isTestable($0, by: release) }
        func count(_ name: BackupName) -> Int { failures[name] ?? 0 }
        func next(_ some: [StoredBackup]) -> BackupName? {
            BackupOrder(some).backups.map(\.name).min { count($0) < count($1) }
        }
        let untried = next(backups.filter { $0.proof == nil && !$0.isMisjudged })
        let oldest = backups.compactMap { backup in backup.proof.map { ($0.tried, backup.name) } }
            .min { (count($0.1), $0.0, $0.1) < (count($1.1), $1.0, $1.1) }
        return [untried, oldest?.1, next(backups.filter(\.isMisjudged))].compactMap(\.self)
    }

    /// The backups that wait for this machine to replace a wrong verdict, and must be kept until then.
    func misjudged(among backups: [StoredBackup]) -> Set<BackupName> {
        Set(backups.filter { $0.isMisjudged && Self.isTestable($0, by: tools.release) }.map(\.name))
    }

    private static func isTestable(_ backup: StoredBackup, by release: String) -> Bool {
        do { try backup.record?.requireServable(by: release) } catch { return false }
        return true
    }

    /// Tests the backups that are due; `tried` gets the tested ones even if others could not be tested.
    func proveDue(after attempts: BackupAttempts, into tried: inout [StoredBackup]) async throws {
        var failure: (any Error)?
        let listed = try await backups.list()
        let due = Self.due(listed, servedBy: tools.release, failures: attempts.failures(of: listed))
        for name in due {
            guard let backup = listed.first(where: { $0.name == name }) else { continue }
            do {
                var backup = backup
                backup.proof = try await prove(backup)
                tried.append(backup)
                attempts.note(name, couldBeTried: true)
            } catch {
                attempts.note(name, couldBeTried: false)
                failure = failure ?? error
            }
        }
        if let failure { throw failure }
    }

    /// Tests one backup.
    ///
    /// - Returns: The proof, which has been written to the store; if the test failed, it names the damage.
    /// - Throws: ``Failure`` `backup-newer`, `backup-older`, `backup-disk-full` and as ``CommandRunner`` says,
    ///   ``KeyringError``, ``StoreError`` if it cannot be tested here and now; nothing is written then.
    public func prove(_ backup: StoredBackup) async throws -> BackupProof {
        var proof = BackupProof(
            tried: now(),
            etcdRelease: "",
            record: try backup.record?.digest() ?? "",
            comparedHash: false,
            damage: backup.damage
        )
        if let record = backup.record {
            try record.requireServable(by: tools.release)
            do {
                proof.comparedHash = try await bringBack(record)
                proof.etcdRelease = tools.release
            } catch let damage as BackupDamage {
                try requireOwnMinor(toCondemn: record, for: damage)
                proof.damage = damage
            }
        }
        try await backups.write(proof, of: backup.name)
        return proof
    }

    /// The programs of a newer minor may be at fault themselves, and the way back from them needs the backup.
    private func requireOwnMinor(toCondemn record: BackupRecord, for damage: BackupDamage) throws {
        guard ["backup-not-serving", "backup-not-restorable"].contains(damage.code),
            try EtcdRelease(record.etcdRelease).minor != EtcdRelease(tools.release).minor
        else { return }
        throw Failure(
            .permanent,
            code: "backup-refused-by-release",
            "etcd \(tools.release) does not serve backup \(record.name), whose bytes are intact: \(damage.description)",
            hint: "choose another backup, or declare the minor of etcd \(record.etcdRelease), with which it was taken"
        )
    }

    /// Whether the checksum of keys and values could be compared, too.
    private func bringBack(_ record: BackupRecord) async throws -> Bool {
        try await ScratchDirectory(
            node: node,
            volume: directory,
            purpose: .proof,
            room: 2 * record.snapshot.size,
            space: space
        ).with { scratch in
            let file = scratch.appending("snapshot.db")
            try await backups.fetch(record, into: file, with: key)
            let etcd = ScratchEtcd(runner: runner, tools: tools, directory: scratch, limit: limit)
            try await compare(try await fileStatus(file, etcd.commands), record)
            try await etcd.restore(file)
            // The data directory now has a second copy.
            try await node.remove(file)
            return try compare(try await etcd.holdings(), record)
        }
    }

    private func fileStatus(_ file: FilePath, _ commands: EtcdCommands) async throws -> EtcdCommands.FileStatus {
        do {
            return try await commands.status(of: file)
        } catch let failure as Failure where failure.code == "backup-snapshot-unreadable" {
            throw BackupDamage(failure.code, failure.message)
        }
    }

    private func compare(_ found: EtcdCommands.FileStatus, _ record: BackupRecord) async throws {
        let expected = record.snapshot
        try same("revision", found.revision, expected.revision)
        try same("checksum of the file", Int64(found.hash), Int64(expected.hash))
    }

    private func compare(_ found: EtcdCommands.DataStatus, _ record: BackupRecord) throws -> Bool {
        let expected = record.snapshot
        try same("revision", found.revision, expected.revision)
        if let keys = expected.keys { try same("number of keys", found.keys, keys) }
        guard let hash = expected.hashKV, record.etcdRelease == tools.release,
            hash.compactRevision == found.hashKV.compactRevision
        else { return false }
        try same("checksum of keys and values", Int64(found.hashKV.hash), Int64(hash.hash))
        return true
    }

    private func same(_ what: String, _ found: Int64, _ expected: Int64) throws {
        guard found != expected else { return }
        throw BackupDamage("backup-differs", "the \(what) is \(found) when restored, but should be \(expected)")
    }
}
