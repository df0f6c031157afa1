// SPDX-License-Identifier: Apache-2.0
public import StateStore

/// The laws that every store must obey.
public struct StoreContract: Sendable {
    /// A law.
    public enum Law: String, Sendable, CaseIterable {
        case whatIsWrittenIsReadWithItsVersion
        case aWriteWhoseConditionFailsChangesNothing
        case listsAreSortedDeepAndOnlyBelowThePrefix
        case removingTwiceIsNoError
        case ofManyWritersOfOneVersionExactlyOneWins
        case aSealedChunkOfABackupIsReadBack
        case namesAreKeptWhateverTheyHold
    }

    /// A violated law.
    public struct Violation: Error, CustomStringConvertible {
        /// What went wrong.
        public let description: String
    }

    private let store: any StateStore
    /// The number of concurrent writers, and of rounds.
    private let writers: Int
    private let rounds: Int

    /// Prepares to check an empty store.
    public init(_ store: any StateStore, writers: Int = 16, rounds: Int = 5) {
        self.store = store
        self.writers = writers
        self.rounds = rounds
    }

    /// Checks one law.
    ///
    /// - Throws: ``Violation``, or an error from the store.
    public func check(_ law: Law) async throws {
        switch law {
        case .whatIsWrittenIsReadWithItsVersion: try await reading()
        case .aWriteWhoseConditionFailsChangesNothing: try await conditions()
        case .listsAreSortedDeepAndOnlyBelowThePrefix: try await listing()
        case .removingTwiceIsNoError: try await removing()
        case .ofManyWritersOfOneVersionExactlyOneWins: try await racing()
        case .aSealedChunkOfABackupIsReadBack: try await readingAChunk()
        case .namesAreKeptWhateverTheyHold: try await naming()
        }
    }

    private func expect(_ holds: Bool, _ what: String) throws {
        guard holds else { throw Violation(description: what) }
    }

    private func reading() async throws {
        let key = try StoreKey("a/b/c.json")
        for bytes in [[], [0], Array("text".utf8), [UInt8](repeating: 7, count: 300_000)] as [[UInt8]] {
            let version = try await store.write(bytes, to: key, when: .always)
            let found = try await store.read(key)
            try expect(
                found == StoredObject(bytes: bytes, version: version),
                "\(bytes.count) bytes were not read back as written"
            )
        }
        try expect(try await store.read(StoreKey("a/b/d")) == nil, "an object that was never written exists")
        try expect(try await store.read(StoreKey("x/y")) == nil, "an object that was never written exists")
    }

    private func readingAChunk() async throws {
        let (key, size) = (try StoreKey("chunk"), (16 << 20) + 16)
        try await store.write([UInt8](repeating: 7, count: size), to: key, when: .absent)
        try expect(try await store.read(key)?.bytes.count == size, "\(size) bytes were not read back")
    }

    private func conditions() async throws {
        let key = try StoreKey("a")
        let first = try await store.write([1], to: key, when: .absent)
        try await conflicts("a", "nothing", first.text) { try await store.write([2], to: key, when: .absent) }
        let second = try await store.write([2], to: key, when: .version(first))
        try await conflicts("a", first.text, second.text) { try await store.write([3], to: key, when: .version(first)) }
        try await conflicts("a", first.text, second.text) {
            try await store.remove(key, when: .version(first))
            return second
        }
        try await conflicts("b", first.text, "nothing") {
            try await store.write([3], to: StoreKey("b"), when: .version(first))
        }
        try expect(try await store.read(key)?.bytes == [2], "a refused write changed the object")
        try expect(try await store.list(StoreKey(parts: [])) == [key], "a refused write created an object")
    }

    private func conflicts(
        _ key: String,
        _ expected: String,
        _ found: String,
        _ body: () async throws -> ObjectVersion
    ) async throws {
        let wanted = StoreError.conflict(key: key, expected: expected, found: found)
        do {
            _ = try await body()
        } catch let error as StoreError where error == wanted {
            return
        } catch {
            throw Violation(description: "expected \(wanted), got \(error)")
        }
        throw Violation(description: "expected a conflict, got none: \(wanted)")
    }

    private func listing() async throws {
        let keys = ["p/z", "p/a/b", "pp/x", "q", "p/m/n/o"]
        for key in keys.reversed() { try await store.write([1], to: StoreKey(key), when: .absent) }
        for (prefix, expected) in [
            ("p", ["p/a/b", "p/m/n/o", "p/z"]), ("q", []), ("nothing/here", []),
        ] {
            let found = try await store.list(StoreKey(prefix)).map(\.description)
            try expect(found == expected, "listing \(prefix) returned \(found)")
        }
        let all = try await store.list(StoreKey(parts: [])).map(\.description)
        try expect(all == keys.sorted(), "listing everything returned \(all)")
        for (parts, objects, folders) in [([], ["q"], ["p", "pp"]), (["p"], ["z"], ["a", "m"]), (["q"], [], [])] {
            let found = try await store.children(of: StoreKey(parts: parts))
            try expect(found.objects == Set(objects) && found.folders == Set(folders), "\(parts) has \(found)")
        }
    }

    private func removing() async throws {
        let key = try StoreKey("a/b")
        let version = try await store.write([1], to: key, when: .always)
        try await store.remove(key, when: .version(version))
        try await store.remove(key, when: .version(version))
        try await store.remove(StoreKey("x/y/z"), when: .always)
        try expect(try await store.read(key) == nil, "a removed object still exists")
        try await store.write([2], to: key, when: .absent)
    }

    private func racing() async throws {
        let key = try StoreKey("race/object")
        var version = try await store.write([0], to: key, when: .absent)
        for _ in 0..<rounds {
            let winners = await winners(over: version, at: key)
            try expect(winners.count == 1, "\(winners.count) writers replaced the same version")
            version = winners[0]
            try expect(try await store.read(key)?.version == version, "the winner's version is not current")
        }
    }

    private func winners(over old: ObjectVersion, at key: StoreKey) async -> [ObjectVersion] {
        await withTaskGroup { group in
            for writer in 1...writers {
                group.addTask {
                    try? await store.write([UInt8(writer)] + Array(old.text.utf8), to: key, when: .version(old))
                }
            }
            return await group.reduce(into: []) { if let won = $1 { $0.append(won) } }
        }
    }

    private func naming() async throws {
        let names = ["a b", "a+b", "a=b:c", "100%", "é", "a&b?c#d", "a'b\"c", "~a", "a\\b", "{a}"]
        let keys = try names.map { try StoreKey(parts: ["odd", $0]) }
        for key in keys { try await store.write(Array(key.description.utf8), to: key, when: .absent) }
        for key in keys {
            try expect(try await store.read(key)?.bytes == Array(key.description.utf8), "\(key) is read back changed")
        }
        let found = try await store.list(StoreKey("odd"))
        try expect(found == keys.sorted(), "listing returned \(found)")
        let children = try await store.children(of: StoreKey("odd"))
        try expect(children.objects == Set(names), "the children are \(children)")
    }
}
