// SPDX-License-Identifier: Apache-2.0
import Synchronization

/// A clock on which sleeping returns at once and advances the time, so that hours of waiting pass instantly.
public final class SimulatedClock: Clock, Sendable {
    /// A point in time, relative to the clock's creation.
    public struct Instant: InstantProtocol {
        /// The time since the clock was created.
        public var offset: Duration
        /// The instant after a duration.
        public func advanced(by duration: Duration) -> Instant { Instant(offset: offset + duration) }
        /// The time until another instant.
        public func duration(to other: Instant) -> Duration { other.offset - offset }
        /// Compares offsets.
        public static func < (left: Instant, right: Instant) -> Bool { left.offset < right.offset }
    }

    private let state = Mutex<(now: Duration, sleeps: [Duration])>((.zero, []))

    /// Creates a clock at zero.
    public init() {}

    /// The current time.
    public var now: Instant { Instant(offset: state.withLock { $0.now }) }
    /// The smallest step.
    public var minimumResolution: Duration { .nanoseconds(1) }
    /// The duration of every sleep so far.
    public var sleeps: [Duration] { state.withLock { $0.sleeps } }

    /// Advances the time without a sleep.
    public func advance(by duration: Duration) { state.withLock { $0.now += duration } }

    /// Advances the time to a deadline.
    public func sleep(until deadline: Instant, tolerance: Duration?) async throws {
        try Task.checkCancellation()
        state.withLock { state in
            guard deadline.offset > state.now else { return }
            state.sleeps.append(deadline.offset - state.now)
            state.now = deadline.offset
        }
    }
}
