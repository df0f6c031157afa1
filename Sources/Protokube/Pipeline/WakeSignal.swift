// SPDX-License-Identifier: Apache-2.0
import NodeOS
import Synchronization

/// Wakes the pipeline from its sleep, and queues device events until the pipeline collects them.
final class WakeSignal: Sendable {
    private struct State {
        var events: [DeviceEvent] = []
        /// Whether something that had converged may no longer be.
        var isAlarmed = false
        /// The names of the steps for which something has changed.
        var woken: Set<String> = []
        /// Ends the sleep under way.
        var pause: AsyncStream<Void>.Continuation?
    }

    /// Beyond this many, a single `missed` event replaces them all.
    private static let limit = 256

    private let state = Mutex(State())

    /// Wakes the pipeline at each event, until the stream ends or the task is cancelled.
    func ring(at events: AsyncStream<DeviceEvent>) async {
        for await event in events { ring(event) }
    }

    func ring(_ event: DeviceEvent) {
        state.withLock { state in
            if state.events.count >= Self.limit { state.events = [DeviceEvent(.missed)] }
            state.events.append(event)
            state.pause?.finish()
        }
    }

    /// Wakes the pipeline because something that had converged may no longer be.
    func alarm() {
        state.withLock { state in
            state.isAlarmed = true
            state.pause?.finish()
        }
    }

    /// Wakes the pipeline for one step.
    func wake(_ step: String) {
        state.withLock { state in
            state.woken.insert(step)
            state.pause?.finish()
        }
    }

    /// The steps that were woken since the last call.
    func takeWoken() -> Set<String> {
        state.withLock { state in
            defer { state.woken = [] }
            return state.woken
        }
    }

    /// Whether there was an alarm since the last call.
    func takeAlarm() -> Bool {
        state.withLock { state in
            defer { state.isAlarmed = false }
            return state.isAlarmed
        }
    }

    /// The device events since the last call.
    func take() -> [DeviceEvent] {
        state.withLock { state in
            defer { state.events = [] }
            return state.events
        }
    }

    /// Sleeps until the time is up or a wake-up arrives; returns at once if one is pending.
    ///
    /// - Throws: `CancellationError`.
    func sleep(for duration: Duration, on clock: any Clock<Duration>) async throws {
        let (rings, pause) = AsyncStream.makeStream(of: Void.self)
        let hasRung = state.withLock { state in
            state.pause = pause
            return state.isAlarmed || !state.events.isEmpty || !state.woken.isEmpty
        }
        defer { state.withLock { $0.pause = nil } }
        if hasRung { return }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await clock.sleep(for: duration) }
            group.addTask { for await _ in rings {} }
            try await group.next()
            group.cancelAll()
        }
        try Task.checkCancellation()
    }
}
