// SPDX-License-Identifier: Apache-2.0
public import Core
public import FoundationEssentials
public import StateStore

/// The backups in a state store, as the manager's decisions need them.
public struct StoreBackups: BackupVault {
    private let open: @Sendable () throws -> any StateStore
    private let layout: ClusterLayout
    private let etcdCluster: String
    private let pendingBackup: PendingBackup
    private let taker: @Sendable (BackupStore) async throws -> BackupTaker
    private let prover: @Sendable (BackupStore) async throws -> BackupProver
    private let source: @Sendable () async throws -> BackupSource
    private let now: @Sendable () -> Date
    private let attempts = BackupAttempts()

    /// Creates the backups of an etcd cluster.
    ///
    /// - Parameters:
    ///   - layout: The cluster's paths in the store.
    ///   - etcdCluster: The etcd cluster.
    ///   - open: Opens the store, on every use.
    ///   - pendingBackup: Runs the work in the background.
    ///   - taker: Takes backups for a store.
    ///   - prover: Tests the backups in a store.
    ///   - source: The currently recorded cluster.
    ///   - now: The time.
    public init(
        layout: ClusterLayout,
        etcdCluster: String,
        open: @escaping @Sendable () throws -> any StateStore,
        pendingBackup: PendingBackup,
        taker: @escaping @Sendable (BackupStore) async throws -> BackupTaker,
        prover: @escaping @Sendable (BackupStore) async throws -> BackupProver,
        source: @escaping @Sendable () async throws -> BackupSource,
        now: @escaping @Sendable () -> Date = { Date() }
    ) {
        self.open = open
        self.layout = layout
        self.etcdCluster = etcdCluster
        self.pendingBackup = pendingBackup
        self.taker = taker
        self.prover = prover
        self.source = source
        self.now = now
    }

    private var store: BackupStore {
        get throws { BackupStore(store: try open(), layout: layout, etcdCluster: etcdCluster) }
    }

    /// Whether there is no trace of a backup: even a damaged or unfinished one shows that there was a cluster.
    public func isEmpty() async throws -> Bool {
        try await open().list(try layout.backups(of: etcdCluster)).isEmpty
    }

    /// Takes a backup from a member in the background; a failed one is retried after increasing pauses.
    public func take(before step: String, from endpoint: String) async throws {
        let (store, source) = (try store, try await source())
        // After a restore, the same step affects other data.
        let key = "\(source.epoch) \(step)"
        try await pendingBackup.take(before: step, key) {
            try await attempts.run(.before(key), pausingAtMost: BackupPolicy.standard.interval, now: now) {
                _ = try await (try await taker(store)).take(
                    of: [BackupMember(name: "asked", endpoint: endpoint)],
                    source: source,
                    reason: .before(step)
                )
            }
        }
    }

    /// The newest backup of the recorded cluster that was taken before a step.
    public func taken(before step: String) async throws -> String? {
        let source = try await source()
        return BackupOrder(try await store.list()).backups.first { backup in
            backup.record?.reason == .before(step) && backup.record?.source.epoch == source.epoch
        }?.name.description
    }

    /// The digest of a backup's record; `nil` if that cannot be read.
    public func digest(of backup: String) async throws -> String? { try await store.named(backup).record?.digest() }

    /// Why a backup cannot be restored; if nobody has tested it yet, that is done in the background.
    public func fault(of backup: String) async throws -> Failure? {
        let store = try store
        let found = try await store.named(backup)
        guard found.proofStatus == .unproven else { return found.fault(store.commands) }
        // This throws at once if the backup cannot be tested on this machine.
        let prover = try await prover(store)
        try await pendingBackup.prove(found.name) {
            try await attempts.run(.trial(found.name), pausingAtMost: BackupPolicy.standard.interval, now: now) {
                do {
                    _ = try await prover.prove(found)
                } catch let error as KeyringError {
                    throw Failure(
                        .permanent,
                        code: "backup-sealed",
                        "backup \(found.name) cannot be decrypted on this machine",
                        hint: "check that \(ReaderKey.path) exists and holds the key of control-plane machines",
                        cause: error
                    )
                }
            }
        }
        return try await store.named(backup).fault(store.commands)
    }
}
