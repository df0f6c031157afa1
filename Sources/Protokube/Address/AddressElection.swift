// SPDX-License-Identifier: Apache-2.0

/// Decides which machine may hold the address, from what it reads and writes and from its own clock alone.
///
/// Clocks of different machines are never compared. A machine that waits counts from when it last saw the Lease change,
/// and takes over when nothing has changed for a whole lease. The holder counts from before it sent its last renewal,
/// which nobody can have seen earlier, and releases the address after part of that time. As long as all clocks run at
/// the same rate, the address is released before another machine takes it. Only a holder that
/// is sound but slow keeps it beyond that time (``AddressKeeper``).
///
/// - Units: instants are durations since an arbitrary moment on this machine.
struct AddressElection: Sendable {
    struct Timing: Sendable, Equatable {
        /// How long the Lease must stay unchanged before another machine may take it.
        var lease: Duration = .seconds(10)
        var renewal: Duration = .seconds(2)
        /// Between two reads of another machine's Lease; short, because nobody has the address after it is given back.
        var look: Duration = .seconds(1)
        /// After an error.
        var retry: Duration = .milliseconds(500)
        /// How long the address may be held after a renewal.
        var tenure: Duration { lease * 2 / 3 }
    }

    let identity: String
    var timing = Timing()
    /// The Lease as last read, and when this version was first seen.
    private var seen: (lease: MachineLease?, since: Duration)?
    private var hasSeenLease = false
    /// When the address must be released; `nil` if it may not be held.
    private var tenureEnd: Duration?

    init(identity: String, timing: Timing = Timing()) {
        self.identity = identity
        self.timing = timing
    }

    /// The current holder of the Lease, as far as is known; `nil` if there is none.
    var holder: String? { seen?.lease.flatMap { $0.holder.isEmpty ? nil : $0.holder } }

    /// Processes a read of the Lease.
    ///
    /// - Parameters:
    ///   - lease: The Lease; `nil` if there is none.
    ///   - now: When the answer had arrived, and thus after the Lease was written.
    ///   - latency: How long the answer took; the holder's requests may be as slow.
    ///   - isReady: Whether this machine's API server is ready; if not, the others go first.
    /// - Returns: The Lease to write; `nil` to leave it alone.
    mutating func read(
        _ lease: MachineLease?,
        at now: Duration,
        latency: Duration = .zero,
        isReady: Bool = true
    ) -> MachineLease? {
        if seen.map({ $0.lease?.version != lease?.version }) ?? true { seen = (lease, now) }
        let isStale = now - (seen?.since ?? now) >= timing.lease * (isReady ? 1 : 2) + latency * 4
        guard let lease else {
            // A Lease that was deleted may still have a holder, which counts its tenure by itself. A machine that has
            // never seen a Lease takes the cluster for new, because waiting would delay every first boot.
            let mayHaveHolder = hasSeenLease && tenureEnd.map { $0 <= now } ?? true
            return (mayHaveHolder || !isReady) && !isStale ? nil : MachineLease(holder: identity)
        }
        hasSeenLease = true
        if lease.holder == identity { return lease }
        tenureEnd = nil
        guard lease.holder.isEmpty && isReady || isStale else { return nil }
        return MachineLease(holder: identity, transitions: lease.transitions + 1, version: lease.version)
    }

    /// Processes a successful write of the Lease.
    ///
    /// - Parameters:
    ///   - lease: The Lease as written.
    ///   - asked: When the request was about to be sent.
    ///   - now: When the answer had arrived.
    mutating func wrote(_ lease: MachineLease, asked: Duration, at now: Duration) {
        seen = (lease, now)
        hasSeenLease = true
        tenureEnd = asked + timing.tenure
    }

    /// When the holder has to find out by other means whether it may stay; `nil` if it has given the address up.
    var doubtBegins: Duration? { tenureEnd.map { $0 - timing.renewal } }

    /// Gives up the address, even if the Lease would still allow it.
    mutating func giveUp() { tenureEnd = nil }

    /// How long the address may still be held; `nil` if it may not.
    ///
    /// - Units: whole seconds, as the kernel counts; it may be one second late.
    func tenure(at now: Duration) -> Int? {
        guard let tenureEnd, tenureEnd - now >= .seconds(1) else { return nil }
        return Int((tenureEnd - now).components.seconds)
    }

    /// The Lease to write to give it back; `nil` if another machine has it.
    var resignation: MachineLease? {
        guard var lease = seen?.lease, lease.holder == identity else { return nil }
        lease.holder = ""
        return lease
    }

    /// When to read the Lease again, given when the last read began: a Lease that goes stale is taken at once.
    func nextLook(after began: Duration) -> Duration {
        guard let seen, seen.lease?.holder != identity else { return began + timing.renewal }
        return min(began + timing.look, max(seen.since + timing.lease, began + timing.retry))
    }
}
