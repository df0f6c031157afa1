// SPDX-License-Identifier: Apache-2.0
import NodeTesting
import StateStore
import Synchronization
import Testing

/// The simulation covers what real stores and networks do.
@Suite struct SimulatedStoreTests {
    private let key: StoreKey

    init() throws { key = try StoreKey("a") }

    /// What one client's writes leave behind, and how they ended: "done", "died" or an error's code, over many seeds.
    private func outcomes(
        faults: Int = 60,
        _ client: @escaping @Sendable (any StateStore, StoreKey) async throws -> Void
    ) async throws -> [(left: [UInt8]?, end: String)] {
        var outcomes: [(left: [UInt8]?, end: String)] = []
        // Always the same seeds, since some outcomes only occur over many of them.
        for seed in 1...UInt64(300) {
            var random = Seeded(seed)
            let store = SimulatedStore(faults: faults)
            let end = Mutex("died")
            try await store.run(
                &random,
                clients: [
                    { [key] handle in
                        do {
                            try await client(handle, key)
                            end.withLock { $0 = "done" }
                        } catch let error as StoreError {
                            end.withLock { $0 = error.code }
                        }
                    }
                ],
                changed: { _ in }
            )
            outcomes.append((try await store.snapshot().read(key)?.bytes, end.withLock { $0 }))
        }
        return outcomes
    }

    @Test func anUnconditionalWriteThatComesTwiceUndoesALaterOne() async throws {
        let outcomes = try await outcomes { store, key in
            try await store.write([1], to: key, when: .always)
            try await store.write([2], to: key, when: .always)
            // With two writers neither would notice, so unconditional writes are for keys with a single writer.
            for _ in 0..<4 { _ = try? await store.read(key) }
        }
        let done = outcomes.filter { $0.end == "done" }
        #expect(done.contains { $0.left == [1] } && done.contains { $0.left == [2] })
    }

    @Test func aConditionalWriteThatComesTwiceChangesNothing() async throws {
        let outcomes = try await outcomes { store, key in
            let first = try await store.write([1], to: key, when: .absent)
            try await store.write([2], to: key, when: .version(first))
            // An acknowledged success is final.
            for _ in 0..<4 { _ = try? await store.read(key) }
        }
        let done = outcomes.filter { $0.end == "done" }
        #expect(!done.isEmpty && done.allSatisfy { $0.left == [2] })
    }

    /// A lost answer looks like a refusal; only the store knows which it was.
    @Test func anErrorDoesNotSayWhetherTheWriteHappened() async throws {
        let outcomes = try await outcomes { store, key in try await store.write([1], to: key, when: .absent) }
        let unknown = outcomes.filter { $0.end == "store-unreadable" }
        #expect(unknown.contains { $0.left == [1] } && unknown.contains { $0.left == nil })
        // A client that died got no answer either.
        let died = outcomes.filter { $0.end == "died" }
        #expect(died.contains { $0.left == [1] } && died.contains { $0.left == nil })
    }

    @Test func withoutFaultsEverythingIsAnswered() async throws {
        let outcomes = try await outcomes(faults: 0) { store, key in
            let version = try await store.write([1], to: key, when: .absent)
            guard try await store.list(StoreKey(parts: [])) == [key] else { return }
            try await store.remove(key, when: .version(version))
            guard try await store.read(key) == nil else { return }
            try await store.write([2], to: key, when: .absent)
        }
        #expect(outcomes.allSatisfy { $0.left == [2] && $0.end == "done" })
    }

    /// Every interleaving of two clients' requests occurs.
    @Test func everyOrderComesUp() async throws {
        var orders: Set<[String]> = []
        for seed in 1...UInt64(200) {
            var random = Seeded(seed)
            let store = SimulatedStore(faults: 0)
            let key = key
            try await store.run(
                &random,
                clients: (0..<2).map { _ in { for _ in 0..<3 { _ = try await $0.read(key) } } },
                changed: { _ in }
            )
            orders.insert(store.trace)
        }
        // Six turns, three of them for each client: 6 choose 3.
        #expect(orders.count == 20)
    }
}
