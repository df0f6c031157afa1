// SPDX-License-Identifier: Apache-2.0

extension Clock where Duration == Swift.Duration {
    /// A function that returns the time since this call.
    package func stopwatch() -> @Sendable () -> Duration {
        let start = now
        return { start.duration(to: now) }
    }
}
