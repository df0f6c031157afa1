// SPDX-License-Identifier: Apache-2.0
import Synchronization

/// Tracks a restart of the API server: the old one keeps answering until kubelet stops it.
final class APIServerRestart: Sendable {
    private struct State {
        /// When a restart first became necessary.
        var due: Duration?
        var isUnderWay = false
        var wasSilent = false
    }

    /// How long a restart may wait for another API server to come up.
    private static let growth: Duration = .seconds(300)

    private let now: @Sendable () -> Duration
    private let state = Mutex(State())

    init(now: @escaping @Sendable () -> Duration) { self.now = now }

    var isUnderWay: Bool { state.withLock { $0.isUnderWay } }
    /// Whether the API server has stopped answering since the restart began.
    var wasSilent: Bool { state.withLock { $0.wasSilent } }

    /// Whether a restart that has become necessary may still wait.
    func isPatient() -> Bool {
        let now = now()
        return state.withLock { state in
            let due = state.due ?? now
            state.due = due
            return now - due < Self.growth
        }
    }

    func begin() { state.withLock { $0 = State(isUnderWay: true) } }
    func noteSilence() { state.withLock { $0.wasSilent = true } }
    func end() { state.withLock { $0 = State() } }
}
