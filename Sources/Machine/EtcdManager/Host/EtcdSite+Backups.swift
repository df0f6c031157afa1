// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import Processes
import StateStore

/// The backups of the etcd cluster.
extension EtcdSite {
    /// Takes, tests and prunes backups as due.
    ///
    /// Pass the same instances on every call, so that failed work is not repeated at once, nor records read again.
    ///
    /// - Returns: What was done, and what failed.
    /// - Throws: ``Failure``, `StoreError`.
    public func keepBackups(_ attempts: BackupAttempts, cache: BackupCache? = nil) async throws -> BackupKeeper.Pass {
        let volume = try await volume()
        var store = try backupStore()
        store.cache = cache
        let keeper = BackupKeeper(
            backups: store,
            taker: try await taker(store, volume),
            prover: try await prover(store, volume),
            policy: try await backupPolicy(),
            attempts: attempts
        )
        let record = try await record()
        return try await keeper.pass(
            of: try await running(in: record),
            source: BackupSource(of: record),
            origin: record.origin,
            needed: neededBackups
        )
    }

    /// The backups that a restore needs right now, even if this machine is idle and has not noticed the command.
    package func neededBackups() async throws -> Set<BackupName> {
        try await refresh(layout.etcdRegister(etcdCluster, Slot.command.path))
        let command = try await registers.readReplaceable(.command).value
        return BackupName.needed(by: try await record(), command: command)
    }

    /// Removes the leftovers of killed runs from the member's volume, which may include snapshots as large as the
    /// database.
    ///
    /// Call it on every machine, since one that no longer leads would keep them until it leads again.
    ///
    /// - Throws: ``Failure``.
    public func clearScratch() async throws {
        try await ScratchDirectory.clearStale(on: try await volume().directory, of: node)
    }

    /// Takes a backup if operators have requested one.
    ///
    /// - Parameter attempts: The same instance on every call, so that failed work is not repeated at once.
    /// - Returns: The backup; `nil` if there was no request.
    /// - Throws: ``RegisterError``, ``Failure``, `StoreError`.
    public func answerBackupRequest(_ attempts: BackupAttempts) async throws -> BackupName? {
        try await RequestedBackups(registers: registers, attempts: attempts).answer { reason in
            let record = try await record()
            return try await taker(try backupStore(), try await volume())
                .take(of: try await running(in: record), source: BackupSource(of: record), reason: reason).name
        }
    }

    /// The members that a backup can be taken from.
    private func running(in record: ClusterRecord) async throws -> [BackupMember] {
        var running: [BackupMember] = []
        for name in record.members.keys.sorted() {
            guard let report = try await registers.readReplaceable(.report(of: name)).value, report.isRunning else {
                continue
            }
            running.append(BackupMember(name: name, endpoint: report.clientURL))
        }
        return running
    }

    func backups(on volume: MemberVolume) -> StoreBackups {
        StoreBackups(
            layout: layout,
            etcdCluster: etcdCluster,
            open: { try openStore() },
            pendingBackup: PendingBackup(now: now, inBackground: { runInBackground($0) }),
            taker: { try await taker($0, volume) },
            prover: { store in
                try await volume.requireMounted()
                return try await prover(store, volume)
            },
            source: { BackupSource(of: try await record()) }
        )
    }

    /// Tries new minors in the background; a failed trial is repeated after increasing pauses.
    func rehearsal(on volume: MemberVolume) -> @Sendable (MinorUpgrade) async throws -> Void {
        let (pending, attempts) = (PendingBackup(now: now, inBackground: { runInBackground($0) }), BackupAttempts())
        return { upgrade in
            let work = "\(upgrade.start.token) \(upgrade.step)"
            try await pending.take(before: upgrade.step, work) {
                let store = try backupStore()
                let trial = ReleaseTrial(upgrade: upgrade, site: self, volume: volume, backups: store)
                // Without a pause, so that the upgrade goes on as soon as there is room.
                try await trial.requireRoom()
                try await attempts.run(.before(work), pausingAtMost: BackupKeeper.longestProofPause, now: { Date() }) {
                    try await trial.run(with: try await taker(store, volume), of: BackupSource(of: try await record()))
                }
            }
        }
    }

    private func backupStore() throws -> BackupStore {
        BackupStore(store: try openStore(), layout: layout, etcdCluster: etcdCluster)
    }

    private func taker(_ store: BackupStore, _ volume: MemberVolume) async throws -> BackupTaker {
        BackupTaker(
            backups: store,
            node: node,
            etcd: try await gateway(),
            runner: SubprocessRunner(),
            tools: try await tools(),
            client: try await client(),
            directory: volume.directory,
            recipients: try await backupRecipients()
        )
    }

    private func prover(_ store: BackupStore, _ volume: MemberVolume) async throws -> BackupProver {
        BackupProver(
            backups: store,
            node: node,
            runner: SubprocessRunner(),
            tools: try await tools(),
            key: try await backupKey(),
            directory: volume.directory
        )
    }

    private func record() async throws -> ClusterRecord {
        if let record = try await registers.read(.record)?.value { return record }
        throw Failure(
            .waiting,
            code: "etcd-record-missing",
            "the store has no record of etcd \(etcdCluster)",
            hint: "the leader writes it before etcd first starts; see what that is waiting for: kopslite watch cluster"
                + " \(clusterName); without Kubernetes, see the log of protokube"
        )
    }

    /// Restores a backup, after testing it if nobody has.
    func restore(_ backup: String, _ start: EtcdStart, on volume: MemberVolume) async throws {
        let (tools, store) = (try await tools(), try backupStore())
        try start.requireRelease(tools.release)
        let restore = SnapshotRestore(
            backups: store,
            node: node,
            runner: SubprocessRunner(),
            tools: tools,
            restorer: tools,
            key: try await backupKey()
        )
        var found = try await store.named(backup)
        if found.proofStatus == .unproven { found.proof = try await prover(store, volume).prove(found) }
        if let fault = found.fault(store.commands) { throw fault }
        let peers = start.peers.map { EtcdUnit.Peer(name: $0.key, url: $0.value) }
        try await restore.restore(
            found.name,
            of: BackupSource(of: try await record()),
            as: RestoredMember(
                name: start.member,
                peerURL: start.peers[start.member] ?? "",
                peers: peers,
                token: start.token
            ),
            into: volume.dataDirectory
        )
    }
}

extension BackupSource {
    /// The cluster that a record describes.
    fileprivate init(of record: ClusterRecord) {
        self.init(
            clusterName: record.clusterName,
            etcdCluster: record.etcdCluster,
            identity: record.id,
            epoch: record.epoch
        )
    }
}

extension BackupName {
    /// The backup used by the current restore, and the one in a command that has not been started yet.
    static func needed(by record: ClusterRecord?, command: OperatorCommand?) -> Set<BackupName> {
        var names: [String?] = []
        if case .restore(let restore)? = record?.operation { names.append(restore.backup) }
        if let command, command.id != record?.lastCommand { names.append(command.restore) }
        return Set(names.compactMap { $0.flatMap { BackupName($0) } })
    }
}
