// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import Synchronization

/// Tells how old the turns and grants in the Lease are, although other machines' clocks have stamped them.
final class StampAges: Sendable {
    /// How far a clock may be off without ending anything early, in seconds.
    private static let tolerance: TimeInterval = 660

    /// When each stamp was first seen.
    private let sightings = Mutex<[Date: Date]>([:])

    /// The least age of a stamp that nobody has watched.
    static func leastAge(of stamp: Date, at now: Date) -> TimeInterval { abs(now.timeIntervalSince(stamp)) - tolerance }

    /// Notes the stamps that the Lease has now, and returns the age of any of them.
    func watching(_ state: TurnState, at now: Date) -> (Date) -> TimeInterval {
        let stamps = state.turns.map(\.renewed) + state.grants.values.map(\.since)
        let known = sightings.withLock { sightings in
            let earlier = sightings
            sightings = stamps.reduce(into: [:]) { $0[$1] = min(earlier[$1] ?? now, now) }
            return sightings
        }
        return { max(now.timeIntervalSince(known[$0] ?? now), Self.leastAge(of: $0, at: now)) }
    }
}
