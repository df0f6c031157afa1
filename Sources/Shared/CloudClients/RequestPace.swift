// SPDX-License-Identifier: Apache-2.0

import Core
import Synchronization

/// Keeps requests within the number that an API allows in any minute.
package final class RequestPace: Sendable {
    private let limit: Int
    private let clock: any Clock<Duration>
    private let elapsed: @Sendable () -> Duration
    /// When the latest requests were or will be sent, in order.
    private let times = Mutex<[Duration]>([])

    package init(perMinute limit: Int, on clock: any Clock<Duration>) {
        (self.limit, self.clock) = (limit, clock)
        elapsed = clock.stopwatch()
    }

    /// Returns once another request may be sent.
    func admit() async throws {
        let pause = times.withLock { times in
            let now = elapsed()
            let turn = times.count < limit ? now : max(now, times.removeFirst() + .seconds(60))
            times.append(turn)
            return turn - now
        }
        guard pause > .zero else { return }
        try await Wait(on: clock).pause(for: pause, because: "the cloud allows only \(limit) calls in a minute")
    }
}
