// SPDX-License-Identifier: Apache-2.0
import NodeTesting
import Synchronization

/// Ends the life of a simulated process.
struct Died: Error {}

/// What happens to a request.
enum Fate: String, Sendable, CaseIterable {
    case answered
    /// It is carried out, but the response is lost.
    case answerLost
    /// It is not carried out.
    case refused
    /// It is carried out, and again later.
    case repeated

    /// What can happen to a request that crosses a network.
    static let travelling: [Fate] = [.answerLost, .refused, .repeated]
}

/// Lets processes run one at a time, in an order determined by the seed alone.
///
/// Each process waits for its turn with one request. Once all are waiting, one request is chosen and carried out in a
/// single instant, and its process runs until it waits again. A seed therefore determines the run, regardless of how
/// threads are scheduled.
final class Turns: Sendable {
    /// A request that waits for its turn.
    struct Waiting: Sendable {
        var program: Int
        var label: String
        /// The earliest time for its turn.
        var due: Duration
        /// What may happen to it.
        var fates: [Fate]
        /// Carries out the request, and returns a closure that delivers the result.
        var run: @Sendable (inout World, Fate) -> @Sendable () -> Void
        /// Carries out the request once more, without delivering a result.
        var again: @Sendable (inout World) -> Void
        /// Ends the request along with its process.
        var die: @Sendable () -> Void
    }

    private struct State {
        var waiting: [Int: Waiting] = [:]
        var running = 0
        var driver: CheckedContinuation<Void, Never>?
        var lives: [Int: Int] = [:]
        var isOver = false
    }

    private let state = Mutex(State())

    /// Notes that processes were started.
    func began(_ programs: Int) { state.withLock { $0.running += programs } }
    /// Notes that a process has ended.
    func ended() { rest() }

    /// The number of a process's current life.
    func life(of program: Int) -> Int { state.withLock { $0.lives[program, default: 0] } }
    /// Whether all processes should end for good.
    var isOver: Bool { state.withLock { $0.isOver } }

    /// Waits for a turn, and accesses the world in it.
    func take<Value: Sendable>(
        _ program: Int,
        life: Int,
        _ label: String,
        due: Duration = .zero,
        fates: [Fate] = [],
        lost: any Error = Died(),
        _ body: @escaping @Sendable (inout World) throws -> Value
    ) async throws -> Value {
        try await withCheckedThrowingContinuation { continuation in
            let waiting = Waiting(
                program: program,
                label: label,
                due: due,
                fates: fates,
                run: { world, fate in
                    if fate == .refused { return { continuation.resume(throwing: lost) } }
                    let result = Result { try body(&world) }
                    if fate == .answerLost { return { continuation.resume(throwing: lost) } }
                    return { continuation.resume(with: result) }
                },
                again: { world in _ = try? body(&world) },
                die: { continuation.resume(throwing: Died()) }
            )
            let isDead = state.withLock { state in
                guard !state.isOver, state.lives[program, default: 0] == life else { return true }
                state.waiting[program] = waiting
                return false
            }
            if isDead { waiting.die() } else { rest() }
        }
    }

    /// Waits until no process is running, and returns the waiting requests, sorted by process.
    func settled() async -> [Waiting] {
        await withCheckedContinuation { continuation in
            let isQuiet = state.withLock { state in
                if state.running > 0 { state.driver = continuation }
                return state.running == 0
            }
            if isQuiet { continuation.resume() }
        }
        return state.withLock { $0.waiting.values.sorted { $0.program < $1.program } }
    }

    /// Gives a waiting process its turn.
    func give(_ waiting: Waiting, in world: inout World, _ fate: Fate) {
        state.withLock { state in
            state.waiting[waiting.program] = nil
            state.running += 1
        }
        let handOver = waiting.run(&world, fate)
        handOver()
    }

    /// Ends the life of a process, which then starts another one.
    func kill(_ program: Int) {
        let waiting = state.withLock { state in
            state.lives[program, default: 0] += 1
            let waiting = state.waiting.removeValue(forKey: program)
            if waiting != nil { state.running += 1 }
            return waiting
        }
        waiting?.die()
    }

    /// Ends all processes for good.
    func finish() {
        let waiting = state.withLock { state in
            state.isOver = true
            defer { state.waiting = [:] }
            state.running += state.waiting.count
            return state.waiting.values.map(\.die)
        }
        for die in waiting { die() }
    }

    /// Notes that a process has stopped running; after the last one, the next turn starts.
    private func rest() {
        let driver = state.withLock { state in
            state.running -= 1
            guard state.running == 0 else { return nil as CheckedContinuation<Void, Never>? }
            defer { state.driver = nil }
            return state.driver
        }
        driver?.resume()
    }
}
