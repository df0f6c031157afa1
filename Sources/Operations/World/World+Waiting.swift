// SPDX-License-Identifier: Apache-2.0

extension World {
    /// Starts a stopwatch; the result returns the elapsed time.
    package func stopwatch() -> () -> Duration { Self.stopwatch(on: clock) }

    private static func stopwatch(on clock: some Clock<Duration>) -> () -> Duration {
        let start = clock.now
        return { start.duration(to: clock.now) }
    }
}
