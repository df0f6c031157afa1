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

    /// Whether there was an unfinished record.
    let isResumed: Bool
    private var lease: Lease<RolloutRecord>
    private let cluster: String

    var record: RolloutRecord { lease.record }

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
        self.cluster = cluster
        let found = try await Self.vacant(cluster, in: repository, world, note: note)
        let unfinished = found.flatMap { $0.record.isFinished == true ? nil : $0.record }
        isResumed = unfinished != nil
        lease = try Lease(of: cluster, in: repository, world)
        if isTakeover { lease.holder.isTakeover = true }
        lease.begin(with: unfinished ?? RolloutRecord(), over: found?.version)
        try await change { ($0.request, $0.interruption) = (nil, nil) }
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
    ) async throws -> Lease<RolloutRecord>.Found? {
        let lease = try Lease(of: cluster, in: repository, world)
        guard let first = try await lease.read() else { return nil }
        guard let holder = first.record.holder else { return first }
        let seconds = lease.patience(with: holder, within: 0...duration)
        if seconds > 0 {
            let work = holder.isTakeover == true ? "a takeover" : "a rolling update"
            note("\(holder.author) has started \(work); waiting up to \(seconds) s to see if it still runs")
        }
        let found = try await lease.watch(first, for: seconds)
        if let other = found?.record.holder, found?.version != first.version { throw busy(cluster, other) }
        return found
    }

    /// Changes the record and renews the lease.
    ///
    /// - Throws: ``CommandFailure`` if somebody else has taken over.
    package func change(_ edit: (inout RolloutRecord) -> Void) async throws { try await write(holding: true, edit) }

    /// Leaves the record to whoever resumes the update.
    func release(because reason: String) async throws {
        try await write(holding: false) { ($0.request, $0.interruption) = (nil, reason) }
    }

    /// Clears the record of a finished update.
    package func finish() async throws { try await write(holding: false) { $0 = RolloutRecord(isFinished: true) } }

    private func write(holding: Bool, _ edit: (inout RolloutRecord) -> Void) async throws {
        var next = lease
        do { try await next.write(holding: holding, edit) } catch let lost as Lease<RolloutRecord>.Lost {
            throw Self.busy(cluster, lost.holder)
        }
        lease = next
    }

    private static func busy(_ cluster: String, _ holder: LeaseHolder?) -> CommandFailure {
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

extension Lease<RolloutRecord> {
    fileprivate init(of cluster: String, in repository: ClusterRepository, _ world: any World) throws {
        let key = try ClusterLayout(clusterName: cluster).rollout()
        self.init(of: RolloutRecord(), at: key, in: repository.store, world) {
            try await repository.lastRollout(of: cluster)
        }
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
