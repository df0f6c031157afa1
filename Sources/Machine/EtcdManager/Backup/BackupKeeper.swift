// SPDX-License-Identifier: Apache-2.0
public import FoundationEssentials

/// Keeps one etcd cluster backed up; what is due follows from the backups in the store, so any leader can take over at
/// any time.
public struct BackupKeeper: Sendable {
    /// The result of a pass.
    public struct Pass: Sendable {
        /// The backup that was taken.
        public var taken: BackupName?
        /// The backups that were tested, with their proofs; damaged ones should be reported.
        public var tried: [StoredBackup] = []
        /// The backups that were removed, including the remains of unfinished ones.
        public var removed: [BackupName] = []
        /// The errors, by step; one failing step does not stop the others.
        public var failures: [any Error] = []
        /// The current state of the backups.
        public var summary: BackupSummary
    }

    /// The longest pause between failing test restores, in seconds.
    static let longestProofPause: Double = 3600

    /// The age in seconds at which chunks without a record cannot belong to an upload in progress any more.
    static let garbageAge: Double = 86_400

    private let backups: BackupStore
    private let taker: BackupTaker
    private let prover: BackupProver
    private let policy: BackupPolicy
    private let attempts: BackupAttempts
    private let now: @Sendable () -> Date

    /// Creates a keeper; `attempts` outlives it.
    public init(
        backups: BackupStore,
        taker: BackupTaker,
        prover: BackupProver,
        policy: BackupPolicy = .standard,
        attempts: BackupAttempts = BackupAttempts(),
        now: @escaping @Sendable () -> Date = { Date() }
    ) {
        self.backups = backups
        self.taker = taker
        self.prover = prover
        self.policy = policy
        self.attempts = attempts
        self.now = now
    }

    /// Does what is due; call it every minute, on the leader only.
    ///
    /// Failed work is retried after increasing pauses, during which it stays among the failures.
    ///
    /// - Parameters:
    ///   - members: The members to take a backup from.
    ///   - source: The cluster that the data belongs to.
    ///   - origin: The backup from which the data has started.
    ///   - needed: Backups that are in use and must be kept; asked last, since a pass may take minutes.
    /// - Returns: What was done, and what failed.
    /// - Throws: ``StoreError`` if the backups cannot be listed.
    public func pass(
        of members: [BackupMember],
        source: BackupSource,
        origin: ClusterRecord.Origin? = nil,
        needed: () async throws -> Set<BackupName> = { [] }
    ) async throws -> Pass {
        var pass = Pass(summary: BackupSummary(of: []))
        func order() async throws -> BackupOrder {
            BackupOrder(try await backups.list(), identity: source.identity, origin: origin)
        }
        if policy.isBackupDue(try await order(), of: source.epoch, own: attempts.lastScheduled, now: now()) {
            await attempt(&pass) {
                $0.taken = try await attempts.run(.scheduled, pausingAtMost: policy.interval, now: now) {
                    try await taker.take(of: members, source: source, reason: .scheduled).name
                }
                attempts.lastScheduled = $0.taken
            }
        }
        let listed = try await backups.list()
        if policy.isProofDue(listed, now: now()) || !prover.misjudged(among: listed).isEmpty {
            await attempt(&pass) { pass in
                try await attempts.run(.proofs, pausingAtMost: Self.longestProofPause, now: now) {
                    try await prover.proveDue(after: attempts, into: &pass.tried)
                }
            }
        }
        await attempt(&pass) {
            let all = try await order()
            let spared = prover.misjudged(among: all.backups)
            var expired = policy.retention.expired(all, now: now(), needed: spared)
            // Asking costs requests, which most passes can save.
            if !expired.isEmpty {
                expired = policy.retention.expired(all, now: now(), needed: spared.union(try await needed()))
            }
            for name in expired {
                try await backups.delete(name)
                $0.removed.append(name)
            }
            $0.removed += try await backups.sweep(takenBefore: all.confirmed(now()) - Self.garbageAge)
        }
        pass.summary = BackupSummary(of: try await order())
        return pass
    }

    private func attempt(_ pass: inout Pass, _ step: (inout Pass) async throws -> Void) async {
        do { try await step(&pass) } catch { pass.failures.append(error) }
    }
}
