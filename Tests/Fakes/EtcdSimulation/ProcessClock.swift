// SPDX-License-Identifier: Apache-2.0
import Synchronization

/// The clock of a simulated process.
final class ProcessClock: Sendable {
    private let time = Mutex(Duration.zero)
    var now: Duration { time.withLock { $0 } }
    func set(_ now: Duration) { time.withLock { $0 = now } }
}
