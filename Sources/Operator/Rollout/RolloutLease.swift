// SPDX-License-Identifier: Apache-2.0
package import ClusterState
import Foundation
import StateStore

/// The right to run a cluster's rolling update, and to write its record.
///
/// Every step is recorded by compare-and-swap before it is taken, so a holder that was only slow stops as soon as
/// another has taken over.
package final class RolloutLease {
    /// How long a holder may be silent, in seconds.
    static let duration: TimeInterval = 30

    private(set) var record: RolloutRecord
    /// Whether there was an unfinished record.
    let isResumed: Bool
    private var condition: WriteCondition
    private let id = UUID().uuidString
    private let isTakeover: Bool
    private let cluster: String
    private let repository: ClusterRepository
    private let world: any World

    /// Takes over the record, or starts one.
    ///
    /// - Throws: ``CommandFailure`` if somebody else runs a rolling update.
    package init(
        of cluster: String,
        in repository: ClusterRepository,
        _ world: any World,
        isTakeover: Bool = false,
        note: (String) -> Void
    ) async throws {
        self.isTakeover = isTakeover
        self.cluster = cluster
        self.repository = repository
        self.world = world
        let found = try await Self.vacant(cluster, in: repository, world, note: note)
        let unfinished = found.flatMap { $0.record.isFinished == true ? nil : $0.record }
        isResumed = unfinished != nil
        record = unfinished ?? RolloutRecord()
        condition = found.map { .version($0.version) } ?? .absent
        (record.request, record.interruption) = (nil, nil)
        try await change { _ in }
    }

    /// The record, once its last holder has been silent for long enough.
    ///
    /// - Throws: ``CommandFailure`` if the holder is alive.
    @discardableResult
    static func vacant(
        _ cluster: String,
        in repository: ClusterRepository,
        _ world: any World,
        note: (String) -> Void
    ) async throws -> (record: RolloutRecord, version: ObjectVersion)? {
        let first = try await repository.lastRollout(of: cluster)
        guard let holder = first?.record.holder else { return first }
        let seconds = Int(min(duration, duration - world.now.timeIntervalSince(holder.renewed)).rounded(.up))
        if seconds > 0 {
            let work = holder.isTakeover == true ? "a takeover" : "a rolling update"
            note("\(holder.author) has started \(work); waiting up to \(seconds) s to see if it still runs")
        }
        for _ in 0..<max(0, seconds) {
            try await world.clock.sleep(for: .seconds(1))
            let found = try await repository.lastRollout(of: cluster)
            guard let other = found?.record.holder else { return found }
            if found?.version != first?.version { throw busy(cluster, other) }
        }
        return first
    }

    /// Changes the record and renews the lease.
    ///
    /// - Throws: ``CommandFailure`` if somebody else has taken over.
    package func change(_ edit: (inout RolloutRecord) -> Void) async throws {
        try await write {
            $0.holder = .init(author: world.author, id: id, renewed: world.now, isTakeover: isTakeover ? true : nil)
            edit(&$0)
        }
    }

    /// Leaves the record to whoever resumes the update.
    func release(because reason: String) async throws {
        try await write { ($0.holder, $0.request, $0.interruption) = (nil, nil, reason) }
    }

    /// Clears the record of a finished update.
    package func finish() async throws { try await write { $0 = RolloutRecord(isFinished: true) } }

    private func write(_ edit: (inout RolloutRecord) -> Void) async throws {
        let key = try ClusterLayout(clusterName: cluster).rollout()
        for triesLeft in (0..<8).reversed() {
            var next = record
            edit(&next)
            do {
                condition = .version(try await repository.store.write(encodeForStore(next), to: key, when: condition))
                record = next
                return
            } catch StoreError.conflict where triesLeft > 0 {
                // Other operators only add requests.
                let found = try await repository.rollout(of: cluster)
                guard let found, found.record.holder?.id == id else { throw Self.busy(cluster, found?.record.holder) }
                (record, condition) = (found.record, .version(found.version))
            }
        }
    }

    private static func busy(_ cluster: String, _ holder: RolloutRecord.Holder?) -> CommandFailure {
        guard let holder else {
            return CommandFailure(
                "somebody else has taken over the rolling update of \(cluster)",
                remedy: "see what is left to do: kopslite rolling-update cluster \(cluster)"
            )
        }
        if holder.isTakeover == true {
            return CommandFailure(
                "\(holder.author) is taking \(cluster) over from kops",
                remedy: "wait for that; to see where it stands: kopslite adopt cluster \(cluster)"
            )
        }
        return CommandFailure(
            "\(holder.author) is running a rolling update of \(cluster)",
            remedy: "wait for it, or stop it: kopslite rolling-update cluster \(cluster) --pause"
        )
    }
}

/// Requests to the rolling update that somebody else runs.
struct RolloutRequests {
    private let repository: ClusterRepository

    init(in repository: ClusterRepository) { self.repository = repository }

    /// Asks whoever runs a cluster's rolling update to stop, and returns who that is; `nil` if nobody does.
    ///
    /// - Throws: ``CommandFailure`` if there is no unfinished rolling update.
    func request(_ request: RolloutRecord.Request, of cluster: String, now: Date) async throws -> String? {
        let key = try ClusterLayout(clusterName: cluster).rollout()
        for triesLeft in (0..<8).reversed() {
            guard let found = try await repository.rollout(of: cluster) else { break }
            var record = found.record
            guard let holder = record.holder, now.timeIntervalSince(holder.renewed) < RolloutLease.duration else {
                return nil
            }
            record.request = request
            do {
                try await repository.store.write(encodeForStore(record), to: key, when: .version(found.version))
                return holder.author
            } catch StoreError.conflict where triesLeft > 0 {}
        }
        throw CommandFailure("\(cluster) has no unfinished rolling update to \(request.rawValue)")
    }
}
