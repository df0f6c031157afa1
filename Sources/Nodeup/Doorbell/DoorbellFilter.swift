// SPDX-License-Identifier: Apache-2.0
import Turns

/// Decides when a ring or a call is worth a read of the store.
///
/// Each is answered once. After a false one, the next of its kind waits for a minute.
struct DoorbellFilter {
    enum Reason: Equatable {
        case generation(Int)
        case turn
    }

    private static let quietTime = Duration.seconds(60)

    private let share: () -> Double
    private var lastRing: Int?
    private var ringDue: Duration?
    private var ringsQuietUntil = Duration.zero
    private var lastCall: String?
    private var isCalled = false
    private var callsQuietUntil = Duration.zero

    /// `share` chooses the point in a ring's spread at which the machine reads, from 0 to 1.
    init(share: @escaping () -> Double) { self.share = share }

    /// Whether there is something that ``take(at:)`` will return in time.
    var isPending: Bool { ringDue != nil || isCalled }

    /// `known` is the newest generation that the machine has found in the store.
    mutating func hear(_ ring: Doorbell, knowing known: Int, at now: Duration) {
        defer { lastRing = ring.generation }
        if ring.generation <= known {
            ringDue = nil
        } else if ring.generation != lastRing, ringDue == nil {
            // Machines whose quiet times end together must not read together.
            ringDue = max(now, ringsQuietUntil) + ring.spread * share()
        }
    }

    /// `nil` says that there is no call, or that the machine does not wait.
    mutating func hear(call: String?) {
        if call != lastCall { isCalled = call != nil }
        lastCall = call
    }

    /// Why the store should be read now; `nil` if it should not.
    mutating func take(at now: Duration) -> Reason? {
        if isCalled, now >= callsQuietUntil {
            isCalled = false
            return .turn
        }
        guard let due = ringDue, now >= due, let lastRing else { return nil }
        ringDue = nil
        return .generation(lastRing)
    }

    mutating func noteFalse(_ reason: Reason, at now: Duration) {
        switch reason {
        case .generation: ringsQuietUntil = now + Self.quietTime
        case .turn: callsQuietUntil = now + Self.quietTime
        }
    }
}
