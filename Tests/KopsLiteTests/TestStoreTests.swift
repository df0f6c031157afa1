// SPDX-License-Identifier: Apache-2.0
import NodeTesting
import StateStore
import Testing

@testable import CommandTesting

/// The store of the commands' tests is no kinder than a real one.
struct TestStoreTests {
    private let store = TestStore()

    @Test(arguments: StoreContract.Law.allCases) func obeys(law: StoreContract.Law) async throws {
        await store.restore([:])
        try await StoreContract(store).check(law)
    }

    @Test func aStoreThatHasFailedRemovesNothing() async throws {
        let key = try StoreKey("a")
        await store.failAfter(writes: 1)
        try await store.write([1], to: key, when: .absent)
        await #expect(throws: StoreError.self) { try await store.write([2], to: key, when: .always) }
        await #expect(throws: StoreError.self) { try await store.remove(key, when: .always) }
        #expect(try await store.read(key)?.bytes == [1])
    }

    @Test(arguments: [false, true]) func aHookFailsARequestOrLosesItsAnswer(isLost: Bool) async throws {
        let fault: HookedStore.Hook = { _ in throw StoreError.unavailable(url: "", reason: "no answer") }
        if isLost { await store.hook(after: fault) } else { await store.hook(before: fault) }
        await #expect(throws: StoreError.self) { try await store.write([1], to: StoreKey("a"), when: .absent) }
        #expect(await store.keys == (isLost ? ["a"] : []))
    }
}
