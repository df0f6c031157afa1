// SPDX-License-Identifier: Apache-2.0
import Synchronization

/// Keeps the API servers' address off this machine while its own API server or etcd is stopped.
///
/// ``begin(for:)`` returns only after the address has been released, so that another machine can take it before
/// anything stops here.
final class AddressSuspension: Sendable {
    /// The identity of a caller, which has one recess at most and can end no other.
    final class Holder: Sendable {}

    private struct State {
        /// The callers whose recesses are under way.
        var holders: [Holder] = []
        /// Whether an ``AddressKeeper`` is running.
        var isKept = false
        /// Callers that wait for the address to be released.
        var waiting: [CheckedContinuation<Void, Never>] = []
    }

    private let state = Mutex(State())
    private let bell = WakeSignal()

    /// Whether the address must be elsewhere now.
    var isUnderWay: Bool { state.withLock { !$0.holders.isEmpty } }

    /// Begins a recess, and returns once the address is not on this machine.
    func begin(for holder: Holder) async {
        await withCheckedContinuation { continuation in
            let isKept = state.withLock { state in
                state.holders.append(holder)
                if state.isKept { state.waiting.append(continuation) }
                return state.isKept
            }
            if isKept { bell.alarm() } else { continuation.resume() }
        }
    }

    /// Ends the holder's recess, if it has one; the address may come back once no recess is left.
    func end(for holder: Holder) {
        state.withLock { $0.holders.removeAll { $0 === holder } }
    }

    /// Runs `body` while the address is elsewhere.
    func during<Value>(_ body: () async throws -> Value) async rethrows -> Value {
        let holder = Holder()
        await begin(for: holder)
        defer { end(for: holder) }
        return try await body()
    }

    /// Notes that an ``AddressKeeper`` starts or stops on this machine.
    func keep(_ isKept: Bool) {
        state.withLock { $0.isKept = isKept }
        if !isKept { released() }
    }

    /// Notes that the address is not on this machine.
    func released() {
        let waiting = state.withLock { state in
            defer { state.waiting = [] }
            return state.waiting
        }
        for continuation in waiting { continuation.resume() }
    }

    /// Sleeps until the time is up or a recess begins.
    func sleep(for duration: Duration, on clock: any Clock<Duration>) async {
        try? await bell.sleep(for: duration, on: clock)
        _ = bell.takeAlarm()
    }
}
