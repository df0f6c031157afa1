// SPDX-License-Identifier: Apache-2.0

/// The lease of the machine that leads an etcd cluster.
///
/// Machines' clocks are never compared: a lease counts as abandoned for those who have seen it unchanged for its whole
/// length on their own clock. Each new holder gets a higher token.
///
/// - Shape: JSON, `etcd/<name>/lease.json`.
public struct LeaderLease: Codable, Sendable, Equatable {
    /// The holder, which is different every time the program starts.
    public var holder: String
    /// Incremented with each new holder.
    public var token: Int
    /// Incremented with each renewal.
    public var renewals: Int
    /// The number of the declaration that the holder uses; `nil` if declarations have none.
    public var generation: Int?

    /// How long a lease is respected without a renewal.
    public static let length: Duration = .seconds(25)
}

/// One machine's part in holding the lease.
package struct Leadership: Sendable {
    /// How long the holder itself relies on the lease; shorter, because its clock may be slow.
    static let trusted: Duration = .seconds(16)

    /// How long a leader may fail to reach any member; its own certificates may be at fault, so it then resigns.
    static let patience: Duration = .seconds(60)
    /// How long it then leaves the lease to others, which take over once it has not been renewed for its length.
    static let rest: Duration = .seconds(60)

    let holder: String
    package private(set) var token: Int?
    private var renewed: Duration = .zero
    private var deafSince: Duration?
    private var restsUntil: Duration = .zero
    private var seen: (lease: LeaderLease?, since: Duration)?
    /// The highest token seen in the cluster record; 0 if none.
    package var fence = 0

    package init(holder: String) { self.holder = holder }

    /// The token, as long as it can be relied on.
    package func token(at now: Duration) -> Int? { now - renewed < Self.trusted ? token : nil }

    /// Renews the lease, or takes over an abandoned one.
    ///
    /// A machine with an older declaration than the last holder must not lead, since it would undo that one's work.
    ///
    /// - Throws: ``RegisterError``.
    package mutating func pursue(_ registers: some Registers, generation: Int? = nil, now: () -> Duration) async throws
    {
        let began = now()
        guard began >= restsUntil else { return }
        let (lease, version) = try await registers.readReplaceable(.lease)
        let isOutdated = (lease?.generation).map { $0 > generation ?? 0 } ?? false
        let next = next(after: lease, now: began)
        if lease?.holder != holder || isOutdated { token = nil }
        guard var wanted = next, !isOutdated else { return }
        wanted.generation = generation
        do {
            try await registers.write(wanted, to: .lease, replacing: version)
        } catch RegisterError.conflict {
            return
        }
        // Measured from before the request: however late the answer, nobody took the lease before that plus its length.
        token = wanted.token
        renewed = began
    }

    /// Gives the holder the whole length of the lease again, before it counts as abandoned.
    package mutating func forgetSeen() { seen = nil }

    /// Stops leading at once; others take over when the lease has run out.
    package mutating func resign() { token = nil }

    /// Notes whether a leader can reach a member, or does not need to; after a long time without, it resigns.
    package mutating func note(hears: Bool, at now: Duration) {
        guard !hears else {
            deafSince = nil
            return
        }
        let since = deafSince ?? now
        deafSince = since
        guard now - since >= Self.patience else { return }
        (token, deafSince, restsUntil) = (nil, nil, now + Self.rest)
    }

    /// A lease that was lost or restored from an older copy of the store is treated as held by somebody.
    private mutating func next(after lease: LeaderLease?, now: Duration) -> LeaderLease? {
        if let lease, lease.holder == holder, lease.token >= fence {
            return LeaderLease(holder: holder, token: lease.token, renewals: lease.renewals + 1)
        }
        guard lease != nil || fence > 0 else { return LeaderLease(holder: holder, token: 1, renewals: 0) }
        guard let seen, seen.lease == lease else {
            seen = (lease, now)
            return nil
        }
        guard now - seen.since >= LeaderLease.length else { return nil }
        return LeaderLease(holder: holder, token: max(lease?.token ?? 0, fence) + 1, renewals: 0)
    }
}
