// SPDX-License-Identifier: Apache-2.0

/// Keeps an etcd cluster from running out of space: it defragments one member at a time, and disarms the quota alarm
/// once there is space again.
public struct SpaceKeeper: Sendable {
    private let etcd: EtcdGateway
    private let history: SpaceHistory
    private let growth: String
    private let now: @Sendable () -> Duration
    private let pauses: @Sendable (String?) -> Void
    var turn = DefragmentationTurn()

    /// Creates a keeper.
    ///
    /// - Parameters:
    ///   - etcd: The client for the members' etcd.
    ///   - history: The history, which outlives the keeper.
    ///   - growth: How to make a member's volume larger.
    ///   - now: A monotonic clock, measured from any fixed instant.
    ///   - pauses: Called with the member that stops serving, and with `nil` once all serve again.
    public init(
        etcd: EtcdGateway,
        history: SpaceHistory,
        growth: String,
        now: @escaping @Sendable () -> Duration,
        pauses: @escaping @Sendable (String?) -> Void
    ) {
        self.etcd = etcd
        self.history = history
        self.growth = growth
        self.now = now
        self.pauses = pauses
    }

    /// Does what is due; call it every few seconds, on the leader only.
    ///
    /// - Parameter view: The cluster as the leader last saw it.
    /// - Throws: ``Failure`` `etcd-alarm-nospace` or `etcd-alarm-corrupt` (permanent) while the alarm is raised;
    ///   ``EtcdError``.
    public func pass(_ view: MembershipView) async throws {
        guard let endpoint = view.endpoint else { return }
        let old = history.revision(after: view.statuses.values.map(\.revision).max() ?? 0, at: now())
        var alarms = try await etcd.alarms(at: endpoint)
        let isFull = alarms.contains(where: \.isOfSpace)
        // API servers compact every five minutes, but start with a write, which now fails.
        if isFull, let old { try await forget(old, at: endpoint) }
        // While writes are rejected, all members get their turn; otherwise one is enough.
        for _ in 0..<(isFull ? 2 * view.record.voters.count : 1) {
            guard try await step(view, isFull: isFull) else { break }
        }
        if isFull, try await hasRoom(view) {
            for alarm in alarms where alarm.isOfSpace { try await etcd.disarm(alarm, at: endpoint) }
            alarms = try await etcd.alarms(at: endpoint)
        }
        if let alarm = alarms.first { throw alarm.failure(in: view.record, growth: growth) }
    }

    private func forget(_ revision: Int64, at endpoint: String) async throws {
        do {
            try await etcd.compact(to: revision, at: endpoint)
        } catch EtcdError.rejected {
            // It is already compacted.
        }
        history.compacted(revision, at: now())
    }

    /// Takes a step, and returns whether there was one.
    private func step(_ view: MembershipView, isFull: Bool) async throws -> Bool {
        let view = await fresh(view)
        let step = SpaceStep.next(
            view,
            isFull: isFull,
            mayPause: { history.mayPause($0, isFull: isFull, at: now()) },
            mayHideSpace: { history.mayHideSpace($0) }
        )
        switch step {
        case .defragment(let member):
            guard let report = view.reports[member] else { return false }
            // A full etcd serves nobody, and could not note a turn either.
            if !isFull, await !turn.take(report) { return false }
            history.paused(member, at: now())
            pauses(member)
            defer { pauses(nil) }
            try await etcd.defragment(report.clientURL)
            if !isFull { await turn.giveBack(report) }
        case .handOver(let leader, let heir):
            guard let endpoint = view.reports[leader]?.clientURL, let id = view.statuses[heir]?.memberID else {
                return false
            }
            try await etcd.transferLeadership(to: id, at: endpoint)
        case nil: return false
        }
        return true
    }

    /// The same cluster with the members' current status.
    private func fresh(_ view: MembershipView) async -> MembershipView {
        var view = view
        let answers = await etcd.statuses(of: view.reports.values.map(\.clientURL))
        view.statuses = view.reports.compactMapValues { answers[$0.clientURL] }
        return view
    }

    /// Whether every database is clearly below its quota; otherwise etcd would raise the alarm again at once.
    private func hasRoom(_ view: MembershipView) async throws -> Bool {
        let view = await fresh(view)
        for name in view.record.voters {
            guard let endpoint = view.reports[name]?.clientURL, let status = view.statuses[name],
                let quota = try await etcd.quota(of: endpoint), status.databaseSize < quota / 10 * 9
            else { return false }
        }
        return true
    }
}
