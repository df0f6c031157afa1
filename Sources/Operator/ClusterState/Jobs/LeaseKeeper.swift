// SPDX-License-Identifier: Apache-2.0
import Core
import StateStore

/// Renews a ``ClusterLease`` while its job runs, and tells that job when it has lost it.
actor LeaseKeeper {
    /// How often the lease is renewed; GCS takes one write a second to an object.
    static let interval = Duration.seconds(2)
    /// For how long after the start of a renewal its holder may write; nobody takes the lease over within that time.
    static let validity = Duration.seconds(4)

    private var lease: Lease<ClusterLease.Record>
    private let cluster: String
    private let clock: any Clock<Duration>
    private var age: @Sendable () -> Duration
    private var lastWrite: Task<Void, any Error>?
    private var isReleased = false
    /// Set once somebody else has taken the lease.
    private(set) var loss: Failure?

    var id: String { lease.holder.id }

    /// Takes a lease; throws ``Lease/Lost`` if somebody else has been faster.
    init(taking lease: Lease<ClusterLease.Record>, of cluster: String, on clock: any Clock<Duration>) async throws {
        var taken = lease
        age = clock.stopwatch()
        try await taken.write()
        (self.lease, self.cluster, self.clock) = (taken, cluster, clock)
    }

    /// Renews the lease until it is cancelled or lost; ``confirm()`` reports a store that stays away.
    func keep() async {
        while loss == nil, (try? await Task.sleep(for: Self.interval / 4)) != nil {
            if age() >= Self.interval { try? await write() }
        }
    }

    /// Throws unless the lease is still this job's.
    func confirm() async throws {
        if let loss { throw loss }
        // A renewal that has stalled says nothing about the present.
        for _ in 0..<3 where age() >= Self.validity { try await write() }
    }

    /// Gives the lease up; if the store does not take that, it ends by itself.
    func release() async {
        isReleased = true
        try? await write(holding: false)
    }

    /// One write at a time, since each depends on the version of the one before.
    private func write(holding: Bool = true) async throws {
        let task = Task { [before = lastWrite] in
            _ = await before?.result
            if let loss { throw loss }
            guard !holding || !isReleased && age() >= Self.interval else { return }
            var (next, started) = (lease, clock.stopwatch())
            do {
                try await WriteFence.$check.withValue(WriteFence {}) { try await next.write(holding: holding) }
            } catch let lost as Lease<ClusterLease.Record>.Lost {
                loss = failure(after: lost.holder)
            }
            if let loss { throw loss }
            (lease, age) = (next, started)
        }
        lastWrite = task
        try await task.value
    }

    private func failure(after holder: LeaseHolder?) -> Failure {
        Failure(
            .permanent,
            code: "lease-lost",
            "this job has stopped, because \(holder?.author ?? "another job") has taken over the lease of \(cluster)",
            hint: "run the command again"
        )
    }
}
