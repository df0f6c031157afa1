// SPDX-License-Identifier: Apache-2.0
public import StateStore
import Synchronization

/// A simulated store with faults, whose clients take turns in an order determined by a seed.
///
/// Each client is a task with at most one request in progress. Once all living clients are waiting, one of them is
/// chosen, and so is the fate of its request: it is answered, its answer is lost, it is refused, it is applied a second
/// time later, or the client dies before or after it. The same seed gives the same run, independent of time and
/// threads.
public final class SimulatedStore: Sendable {
    /// Thrown to a client that has died.
    public struct Died: Error {}

    /// A guarantee that the store breaks, to verify that tests notice.
    public enum Defect: Sendable, Equatable {
        case none
        case ignoresAbsent
        case ignoresVersions
    }

    private enum Fate: String {
        case answered
        case answerLost
        case refused
        case repeatedLater
        case diedBefore
        case diedAfter
    }

    private struct Waiting {
        var request: SimulatedRequest
        var continuation: CheckedContinuation<SimulatedRequest.Answer, any Error>
    }

    private struct State {
        var objects: [StoreKey: [UInt8]] = [:]
        /// Waiting requests by client.
        var waiting: [Int: Waiting] = [:]
        /// The number of clients that are not waiting.
        var running = 0
        var dead: Set<Int> = []
        /// Writes that will be applied a second time.
        var repeats: [SimulatedRequest] = []
        var trace: [String] = []
        var driver: CheckedContinuation<Void, Never>?
    }

    private let state = Mutex(State())
    private let defect: Defect
    /// The percentage of requests with a fault.
    private let faults: Int

    /// Creates an empty store.
    public init(faults: Int = 15, defect: Defect = .none) {
        self.faults = faults
        self.defect = defect
    }

    /// The events so far, one line per turn.
    public var trace: [String] { state.withLock { $0.trace } }

    /// A fault-free store with the present objects.
    public func snapshot() async throws -> MemoryStore {
        let copy = MemoryStore()
        for (key, bytes) in state.withLock({ $0.objects }) { try await copy.write(bytes, to: key, when: .always) }
        return copy
    }

    /// Runs clients until they finish.
    ///
    /// - Parameters:
    ///   - random: Determines the order of turns and the faults.
    ///   - clients: The work of each client with its store; an error ends the client.
    ///   - changed: Called after every write that changed an object, before the next turn.
    /// - Throws: Whatever `changed` throws; all clients are dead by then.
    public func run(
        _ random: inout some RandomNumberGenerator,
        clients: [@Sendable (any StateStore) async throws -> Void],
        changed: (StoreKey) async throws -> Void
    ) async throws {
        state.withLock { $0.running = clients.count }
        try await withThrowingTaskGroup(of: Void.self) { group in
            for (number, client) in clients.enumerated() {
                group.addTask { [self] in
                    // A client's own errors do not concern the others.
                    try? await client(Handle(store: self, client: number))
                    rest()
                }
            }
            do {
                while let turn = await nextTurn(&random) {
                    if let key = take(turn) { try await changed(key) }
                }
            } catch {
                end(clients.count)
                throw error
            }
            try await group.waitForAll()
        }
    }

    /// Makes every client die, so that none waits for a turn that never comes.
    private func end(_ clients: Int) {
        let waiting = state.withLock { state in
            state.dead.formUnion(0..<clients)
            defer { state.waiting = [:] }
            return state.waiting.values.map(\.continuation)
        }
        for continuation in waiting { continuation.resume(throwing: Died()) }
    }

    private enum Turn {
        case client(Int, Waiting, Fate)
        case again(SimulatedRequest)
    }

    /// Waits until all clients are waiting and chooses the next turn; `nil` if there is none.
    private func nextTurn(_ random: inout some RandomNumberGenerator) async -> Turn? {
        await withCheckedContinuation { continuation in
            let isQuiet = state.withLock { state in
                if state.running > 0 { state.driver = continuation }
                return state.running == 0
            }
            if isQuiet { continuation.resume() }
        }
        let chance = Int.random(in: 0..<100, using: &random)
        let choice = Int.random(in: 0..<1 << 16, using: &random)
        return state.withLock { state in
            if !state.repeats.isEmpty, chance % 4 == 0 || state.waiting.isEmpty {
                return .again(state.repeats.remove(at: choice % state.repeats.count))
            }
            let clients = state.waiting.keys.sorted()
            guard !clients.isEmpty else { return nil }
            let client = clients[choice % clients.count]
            guard let waiting = state.waiting.removeValue(forKey: client) else { return nil }
            return .client(client, waiting, fate(chance))
        }
    }

    private func fate(_ chance: Int) -> Fate {
        guard chance < faults else { return .answered }
        return [.answerLost, .refused, .repeatedLater, .diedBefore, .diedAfter][chance % 5]
    }

    /// Executes a turn and returns the key of the object that it changed, if any.
    private func take(_ turn: Turn) -> StoreKey? {
        switch turn {
        case .again(let request):
            return state.withLock { state in
                state.trace.append("again: \(request.text)")
                let before = state.objects
                _ = try? request.apply(to: &state.objects, defect)
                return request.key.flatMap { before[$0] != state.objects[$0] ? $0 : nil }
            }
        case .client(let client, let waiting, let fate):
            let (result, changed) = state.withLock { state in
                state.trace.append("\(client) \(fate.rawValue): \(waiting.request.text)")
                state.running += 1
                if fate == .diedBefore || fate == .diedAfter { state.dead.insert(client) }
                if fate == .repeatedLater, waiting.request.key != nil {
                    state.repeats.append(waiting.request)
                }
                return Self.outcome(waiting.request, fate, &state.objects, defect)
            }
            waiting.continuation.resume(with: result)
            return changed
        }
    }

    private static func outcome(
        _ request: SimulatedRequest,
        _ fate: Fate,
        _ objects: inout [StoreKey: [UInt8]],
        _ defect: Defect
    ) -> (Result<SimulatedRequest.Answer, any Error>, StoreKey?) {
        let lost = StoreError.unavailable(url: "simulated://", reason: "no answer came")
        if fate == .refused { return (.failure(lost), nil) }
        if fate == .diedBefore { return (.failure(Died()), nil) }
        let before = request.key.flatMap { objects[$0] }
        let result = Result { try request.apply(to: &objects, defect) }
        let changed = request.key.flatMap { objects[$0] != before ? $0 : nil }
        switch fate {
        case .answerLost: return (.failure(lost), changed)
        case .diedAfter: return (.failure(Died()), changed)
        default: return (result, changed)
        }
    }

    // MARK: Clients

    private func wait(_ client: Int, _ request: SimulatedRequest) async throws -> SimulatedRequest.Answer {
        try await withCheckedThrowingContinuation { continuation in
            let isDead = state.withLock { state in
                guard !state.dead.contains(client) else { return true }
                state.waiting[client] = Waiting(request: request, continuation: continuation)
                return false
            }
            if isDead { continuation.resume(throwing: Died()) } else { rest() }
        }
    }

    /// Marks a client as no longer running; the last one starts the next turn.
    private func rest() {
        state.withLock { state in
            state.running -= 1
            guard state.running == 0, let driver = state.driver else { return }
            state.driver = nil
            driver.resume()
        }
    }

    private struct Handle: StateStore {
        let store: SimulatedStore
        let client: Int
        var url: String { "simulated://" }

        func read(_ key: StoreKey) async throws -> StoredObject? {
            guard case .object(let object) = try await store.wait(client, .read(key)) else { throw Died() }
            return object
        }

        func list(_ prefix: StoreKey) async throws -> [StoreKey] {
            guard case .keys(let keys) = try await store.wait(client, .list(prefix)) else { throw Died() }
            return keys
        }

        func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
            guard case .version(let version) = try await store.wait(client, .write(bytes, key, condition)) else {
                throw Died()
            }
            return version
        }

        func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
            _ = try await store.wait(client, .remove(key, condition))
        }
    }
}
