// SPDX-License-Identifier: Apache-2.0
import Core

extension World {
    /// Starts a stopwatch; the result returns the elapsed time.
    package func stopwatch() -> () -> Duration { clock.stopwatch() }
}
