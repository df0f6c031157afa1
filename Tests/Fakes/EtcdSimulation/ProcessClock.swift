// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import Synchronization

/// The clocks of a simulated process: the monotonic one, and the date, which may be wrong.
final class ProcessClock: Sendable {
    private let time = Mutex((now: Duration.zero, date: BackupArchive.start))
    var now: Duration { time.withLock { $0.now } }
    var date: Date { time.withLock { $0.date } }
    func set(_ now: Duration, date: Date) { time.withLock { $0 = (now, date) } }
}
