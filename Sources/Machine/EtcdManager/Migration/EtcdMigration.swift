// SPDX-License-Identifier: Apache-2.0
import Core

/// Copies a running cluster's version 2 keys to version 3, which Kubernetes uses from 1.13 on.
///
/// Paths and values stay the same; expiring keys get leases for their remaining time. Version 2 is only read, so there
/// is a way back until the switch, and a migration can be resumed after a crash at any point. Keys below a name that
/// begins with `_` are not copied: version 2 never lists them, and Kubernetes has none.
///
/// - Differs: kops stops etcd and runs `etcdctl migrate` on its files; here etcd keeps serving, and members may come
///   and go.
/// - Units: copies of expiring keys are deleted up to three seconds after the original; etcd restarts a lease when its
///   leader changes.
public struct EtcdMigration: Sendable {
    /// How often version 2 is read again because it has changed meanwhile.
    static let rounds = 10
    /// The largest value that fits into a request to etcd, in bytes.
    static let valueLimit = 1_500_000

    let client: MigrationClient
    let record: any MigrationRecord
    let progress: @Sendable (MigrationProgress) -> Void

    /// Creates a migration.
    ///
    /// - Parameters:
    ///   - gateway: The client for the members.
    ///   - endpoints: The members' client URLs, at least one.
    ///   - record: Stores the migration's state.
    ///   - clock: Measures the remaining time of expiring keys.
    ///   - progress: Called with the progress.
    public init(
        gateway: EtcdGateway,
        endpoints: [String],
        record: any MigrationRecord,
        clock: any Clock<Duration> = ContinuousClock(),
        progress: @escaping @Sendable (MigrationProgress) -> Void = { _ in }
    ) {
        client = MigrationClient(gateway: gateway, endpoints: endpoints, clock: clock)
        self.record = record
        self.progress = progress
    }

    /// Starts or resumes the migration until every key is copied and compared; after the switch, it only cleans up.
    ///
    /// - Throws: ``Failure``: `migration-foreign-keys`, `migration-no-v2`, `migration-other-cluster`,
    ///   `migration-value-not-text`, `migration-value-too-large` (permanent), `migration-source-changes` (waiting);
    ///   ``EtcdError`` if no member responds; the errors of the record.
    @discardableResult
    public func run() async throws -> MigrationState {
        var state = try await planned()
        if state.phase == .switched {
            try await tidy()
            return state
        }
        // Written before the first key, so that whoever finds a copy also finds its explanation.
        if state.phase != .copying {
            state.phase = .copying
            try await record.write(state)
        }
        let snapshot = try await converge()
        state.phase = .verified
        state.index = snapshot.index
        state.keys = snapshot.entries.count
        try await record.write(state)
        return state
    }

    /// Switches to version 3, after everything that writes version 2 has been stopped.
    ///
    /// It copies the latest changes and compares every key once more; from then on nobody may write version 2.
    ///
    /// - Throws: As ``run()``, and `migration-not-begun` (permanent).
    public func switchOver() async throws {
        guard try await record.read() != nil else {
            throw Failure(
                .permanent,
                code: "migration-not-begun",
                "there is no migration to complete",
                hint: "start one; if there was one, it has been rolled back"
            )
        }
        var state = try await run()
        guard state.phase != .switched else { return }
        state.phase = .switched
        try await record.write(state)
        try await tidy()
    }

    /// Undoes the migration by deleting the copies, and nothing but copies.
    ///
    /// - Throws: ``Failure`` `migration-switched` (permanent) after the switch; ``EtcdError``; the errors of the
    ///   record.
    public func rollBack() async throws {
        guard let state = try await record.read() else { return }
        guard state.phase != .switched else {
            throw Failure(
                .permanent,
                code: "migration-switched",
                "version 3 has been in use since the switch, so its keys are no longer copies",
                hint: "restore a backup from before the switch"
            )
        }
        try await check(state)
        // Compared with an empty snapshot, every copy is surplus.
        let nothing = V2Snapshot(index: 0, time: client.now(), entries: [:])
        for _ in 0..<Self.rounds {
            let fence = try await raiseFence()
            let difference = try await compare(nothing)
            progress(.undoing(difference.deletions.count))
            guard !difference.deletions.isEmpty else {
                try await tidy()
                try await revokeLeases()
                return try await record.write(nil)
            }
            try await apply(difference, of: nothing, behind: fence)
        }
        throw sourceChanges("version 3 keys change faster than the copies can be deleted")
    }

    /// Reads or creates the record, and refuses a cluster that already uses version 3.
    private func planned() async throws -> MigrationState {
        if let state = try await record.read() {
            try await check(state)
            return state
        }
        let gateway = client.gateway
        for var range in MigrationMarker.others {
            range.limit = 3
            range.isKeysOnly = true
            let page = try await client.ask { [range] in try await gateway.range(range, at: $0) }
            guard page.pairs.isEmpty else { throw foreign(page.pairs.map(\.key), page.count) }
        }
        // Fails early if there is nothing to migrate.
        _ = try await client.ask(gateway.v2Index)
        let state = MigrationState(phase: .planned, clusterID: try await clusterID())
        try await record.write(state)
        return state
    }

    private func check(_ state: MigrationState) async throws {
        let found = try await clusterID()
        guard found == state.clusterID else {
            throw Failure(
                .permanent,
                code: "migration-other-cluster",
                "the recorded migration is of cluster \(String(state.clusterID, radix: 16)), but this one is"
                    + " \(String(found, radix: 16))",
                hint: "check the endpoints and the path of the record"
            )
        }
    }

    private func clusterID() async throws -> UInt64 {
        let gateway = client.gateway
        return try await client.ask { try await gateway.status(of: $0).clusterID }
    }

    func foreign(_ keys: [[UInt8]], _ count: Int64? = nil) -> Failure {
        let names = keys.map { String(decoding: $0, as: UTF8.self) }.joined(separator: ", ")
        return Failure(
            .permanent,
            code: "migration-foreign-keys",
            "version 3 holds \(count.map { "\($0) keys" } ?? "keys") that are not copies, such as \(names)",
            hint: "stop whatever writes version 3, and delete the keys if nobody needs them"
        )
    }

    func sourceChanges(_ message: String) -> Failure {
        Failure(
            .waiting,
            code: "migration-source-changes",
            message,
            hint: "stop the API servers that use this etcd"
        )
    }
}

extension EtcdMigration {
    /// The number of concurrent transactions.
    private static let width = 4

    /// Copies keys until a full comparison finds no difference and version 2 has not changed meanwhile.
    ///
    /// Returns the version 2 snapshot that version 3 is equal to.
    func converge() async throws -> V2Snapshot {
        let gateway = client.gateway
        var snapshot = try await client.snapshot()
        for _ in 0..<Self.rounds {
            try check(snapshot)
            let fence = try await raiseFence()
            let difference = try await compare(snapshot)
            guard difference.foreign.isEmpty else { throw foreign(difference.foreign) }
            progress(.compared(snapshot.entries.count, difference.writes.count, difference.deletions.count))
            if difference.isEmpty {
                let index = try await client.ask(gateway.v2Index)
                if index == snapshot.index { return snapshot }
                let later = try await client.snapshot()
                if snapshot.differsByExpiryOnly(from: later, now: client.now()) { return later }
                snapshot = later
            } else {
                try await apply(difference, of: snapshot, behind: fence)
                snapshot = try await client.snapshot()
            }
        }
        throw sourceChanges("version 2 keys change faster than they can be copied")
    }

    /// Invalidates all earlier transactions, such as those without a response, and returns the revision that new ones
    /// depend on.
    func raiseFence() async throws -> Int64 {
        let gateway = client.gateway
        return try await client.ask { try await gateway.put(MigrationMarker.fence, [], at: $0) }
    }

    /// Compares version 3, as of one revision, with a snapshot.
    func compare(_ snapshot: V2Snapshot) async throws -> MigrationDifference {
        let gateway = client.gateway
        return try await client.ask { endpoint in
            var revisions: Set<Int64> = []
            var markers = EtcdRange.prefix(MigrationMarker.prefix)
            markers.isKeysOnly = true
            let revision = try await gateway.pages(markers, at: endpoint) { page in
                revisions.formUnion(page.pairs.map(\.modRevision))
            }
            var comparison = MigrationComparison(snapshot, revisions: revisions)
            var all = EtcdRange.all
            all.revision = revision
            try await gateway.pages(all, at: endpoint) { page in
                for pair in page.pairs { comparison.add(pair) }
            }
            return comparison.finish(now: client.now())
        }
    }

    /// Resolves a difference, except where somebody else makes changes meanwhile.
    func apply(
        _ difference: MigrationDifference,
        of snapshot: V2Snapshot,
        behind fence: Int64
    ) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for (number, batch) in MigrationBatch.batches(difference, of: snapshot, behind: fence).enumerated() {
                if number >= Self.width { try await group.next() }
                group.addTask { try await commit(batch, of: snapshot) }
            }
            try await group.waitForAll()
        }
    }

    private func commit(_ batch: MigrationBatch, of snapshot: V2Snapshot) async throws {
        let gateway = client.gateway
        do {
            for expiry in batch.expiries { try await grant(expiry, of: snapshot) }
            // The next comparison shows whether this worked, even if the response is lost.
            _ = try await client.ask { try await gateway.commit(batch.transaction, at: $0) }
        } catch EtcdError.rejected(_, let reason) where reason.hasSuffix("requested lease not found") {
            // The keys have expired meanwhile; the next snapshot will not include them.
        }
    }

    private func grant(_ expiry: V2Snapshot.Expiry, of snapshot: V2Snapshot) async throws {
        let gateway = client.gateway
        // Keys with the same expiry may differ by a second in their remaining time.
        let seconds = max(1, snapshot.remaining(of: expiry, now: client.now()) + 1)
        do {
            try await client.ask { endpoint in
                let id = MigrationMarker.lease(expiring: expiry.second)
                try await gateway.grantLease(id: id, seconds: seconds, at: endpoint)
            }
        } catch EtcdError.rejected(_, let reason) where reason.hasSuffix("lease already exists") {}
    }

    private func check(_ snapshot: V2Snapshot) throws {
        guard let (key, entry) = snapshot.entries.first(where: { $0.value.value.count > Self.valueLimit }) else {
            return
        }
        throw Failure(
            .permanent,
            code: "migration-value-too-large",
            "the value of \(String(decoding: key, as: UTF8.self)) has \(entry.value.count) bytes; version 3 allows"
                + " \(Self.valueLimit)",
            hint: "delete the key, or shorten its value"
        )
    }

    /// Deletes the markers, either because the copies are now originals or because they are gone.
    func tidy() async throws {
        let gateway = client.gateway
        _ = try await client.ask { try await gateway.deletePrefix(MigrationMarker.prefix, at: $0) }
    }

    /// Revokes leases that no longer have keys, rather than letting them expire.
    func revokeLeases() async throws {
        let gateway = client.gateway
        for id in try await client.ask(gateway.leases) where MigrationMarker.isLease(id) {
            try await client.ask { try await gateway.revokeLease(id, at: $0) }
        }
    }
}
