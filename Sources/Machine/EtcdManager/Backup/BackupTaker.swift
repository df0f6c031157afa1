// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdRecords
public import FoundationEssentials
public import NodeProtocols
public import Processes
public import StateStore
public import SystemPackage

/// A member that a backup can be taken from.
public struct BackupMember: Sendable, Equatable {
    /// The member's name.
    public var name: String
    /// The URL at which clients reach it.
    public var endpoint: String
}

/// Takes a backup: saves a snapshot, checks it, and uploads its chunks and record.
///
/// Meanwhile the snapshot is a file on this machine; if the process is killed, the next run removes it.
public struct BackupTaker: Sendable {
    private let backups: BackupStore
    private let node: any NodeWriter
    private let etcd: any EtcdAPI
    private let runner: any CommandRunner
    private let tools: EtcdTools
    private let client: EtcdClientFiles?
    private let directory: FilePath
    private let space: FreeSpace
    private let recipients: [RecipientKey]
    private let now: @Sendable () -> Date

    /// Creates a taker.
    ///
    /// - Parameters:
    ///   - backups: The store for the backups.
    ///   - node: This machine.
    ///   - etcd: The client that knows which members are healthy.
    ///   - runner: Runs etcdctl.
    ///   - tools: The binaries of the release that the cluster runs.
    ///   - client: The client certificate; `nil` if the members do not ask for one.
    ///   - directory: An existing directory for scratch files.
    ///   - space: Measures that directory's disk.
    ///   - recipients: Who can decrypt the backups; if empty, they are not encrypted.
    ///   - now: The time.
    public init(
        backups: BackupStore,
        node: any NodeWriter,
        etcd: any EtcdAPI,
        runner: any CommandRunner,
        tools: EtcdTools,
        client: EtcdClientFiles?,
        directory: FilePath,
        space: FreeSpace = FreeSpace(),
        recipients: [RecipientKey] = [],
        now: @escaping @Sendable () -> Date = { Date() }
    ) {
        self.backups = backups
        self.node = node
        self.etcd = etcd
        self.runner = runner
        self.tools = tools
        self.client = client
        self.directory = directory
        self.space = space
        self.recipients = recipients
        self.now = now
    }

    /// Takes a backup from the most suitable member: followers are preferred to the leader, members that see a leader
    /// to others.
    ///
    /// - Throws: ``Failure`` `backup-no-member` (waiting), `backup-disk-full` (permanent), `etcd-not-answering`,
    ///   `backup-snapshot-failed` (transient) and as ``CommandRunner`` says; ``StoreError``. No backup is listed then.
    public func take(
        of members: [BackupMember],
        source: BackupSource,
        reason: BackupReason
    ) async throws -> BackupRecord {
        let (member, status) = try await choose(members, source)
        return try await ScratchDirectory(
            node: node,
            volume: directory,
            purpose: .backup,
            room: status.databaseSize,
            space: space
        ).with { scratch in
            let file = scratch.appending("snapshot.db")
            let commands = EtcdCommands(runner: runner, tools: tools, endpoint: member.endpoint, client: client)
            let taken = now()
            try await commands.save(to: file, expecting: status.databaseSize)
            let facts = try await facts(of: file, commands)
            let record = BackupRecord(
                name: BackupName(taken: taken, revision: facts.revision),
                source: source,
                member: member.name,
                etcdRelease: status.version,
                reason: reason,
                taken: taken.formatted(.iso8601),
                snapshot: facts,
                chunks: [],
                encryption: nil
            )
            return try await backups.upload(file, as: record, sealedTo: recipients)
        }
    }

    private func facts(of file: FilePath, _ commands: EtcdCommands) async throws -> SnapshotFacts {
        let status = try await commands.status(of: file)
        // If the member stops responding now, its snapshot is still good.
        var asked = commands
        asked.limit = .seconds(60)
        let data: EtcdCommands.DataStatus?
        do { data = try await asked.data(at: status.revision) } catch { data = nil }
        let snapshot = SnapshotFile(path: file)
        return SnapshotFacts(
            size: try snapshot.size(),
            sha256: try snapshot.sha256(),
            hash: status.hash,
            revision: status.revision,
            keys: data?.keys,
            records: status.totalKey,
            hashKV: data?.hashKV
        )
    }

    /// All members are asked at once, so that a dead one causes no delay.
    private func choose(_ members: [BackupMember], _ source: BackupSource) async throws -> (BackupMember, EtcdStatus) {
        let etcd = etcd
        let answers = await withTaskGroup(of: (BackupMember, EtcdStatus)?.self) { group in
            for member in members {
                group.addTask { (try? await etcd.status(of: member.endpoint)).map { (member, $0) } }
            }
            var answers: [(BackupMember, EtcdStatus)] = []
            for await case let answer? in group where !answer.1.isLearner { answers.append(answer) }
            return answers
        }
        let best = answers.max { left, right in
            let (one, other) = (Self.rank(left.1), Self.rank(right.1))
            return one == other ? left.0.name > right.0.name : one < other
        }
        guard let best else {
            let names = members.map { "\($0.name) (\($0.endpoint))" }.joined(separator: ", ")
            throw Failure(
                .waiting,
                code: "backup-no-member",
                "no member of etcd \(source.etcdCluster) responds: \(names.isEmpty ? "none is known" : names)",
                hint: "see journalctl -u etcd-\(source.etcdCluster) on these machines"
            )
        }
        return best
    }

    /// Followers have less to do than the leader; a member without a leader may be behind.
    private static func rank(_ status: EtcdStatus) -> (Int, UInt64) {
        let place = status.leader == 0 ? 0 : status.leader == status.memberID ? 1 : 2
        return (place, status.raftAppliedIndex)
    }
}
