// SPDX-License-Identifier: Apache-2.0
import Core
import Synchronization

/// Reports once when the speed drops below the policy's minimum; driven by the transfer, so no timer is needed.
final class SpeedGauge: Sendable {
    private struct Window {
        var start: Duration = .zero
        var bytes = 0
        var isOver = false
    }

    private let policy: HedgePolicy
    private let elapsed: @Sendable () -> Duration
    private let onSlow: @Sendable () -> Void
    private let window = Mutex(Window())

    init(policy: HedgePolicy, clock: any Clock<Duration>, onSlow: @escaping @Sendable () -> Void) {
        self.policy = policy
        self.elapsed = clock.stopwatch()
        self.onSlow = onSlow
    }

    /// Counts received bytes; called with 0 if none arrive.
    func count(_ bytes: Int) {
        let now = elapsed()
        let isSlow = window.withLock { window in
            window.bytes += bytes
            let time = now - window.start
            guard !window.isOver, time >= policy.window else { return false }
            window.isOver = Double(window.bytes) < Double(policy.floor) * (time / .seconds(1))
            window.start = now
            window.bytes = 0
            return window.isOver
        }
        if isSlow { onSlow() }
    }
}
