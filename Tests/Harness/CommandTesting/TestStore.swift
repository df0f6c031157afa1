// SPDX-License-Identifier: Apache-2.0
import StateStore

/// A store in memory that counts writes and can be made to fail.
actor TestStore: StateStore {
    nonisolated let url: String
    private(set) var objects: [StoreKey: StoredObject]
    private static let marker = "kopslite-store.json"
    private var writes = 0
    private var writesLeft = Int.max
    private var oldCopies: [StoreKey: StoredObject] = [:]
    private var showsOldCopy: @Sendable (Int) -> Bool = { _ in false }
    /// How often objects with an old copy have been read.
    private(set) var contestedReads = 0
    private var requests: [String: Int] = [:]

    /// Creates a store that has been used before.
    init(url: String = "memory://store") {
        self.url = url
        let marker = StoredObject(bytes: Array("{\"format\": 1}".utf8), version: ObjectVersion("v0"))
        objects = Dictionary(uniqueKeysWithValues: (try? StoreKey(Self.marker)).map { ($0, marker) }.map { [$0] } ?? [])
    }

    /// Makes every write fail after the given number.
    func failAfter(writes: Int) { writesLeft = writes }

    /// Restores a copy of all objects.
    func restore(_ copy: [StoreKey: StoredObject]) { objects = copy }

    /// Answers some reads with old copies; the reads of these objects are numbered from 1.
    func swapIn(_ copies: [StoreKey: StoredObject], atReads isChosen: @escaping @Sendable (Int) -> Bool) {
        oldCopies = copies
        showsOldCopy = isChosen
        contestedReads = 0
    }

    /// How often each object was read, and each `folder/` listed, since this was last asked.
    func takeRequests() -> [String: Int] {
        defer { requests = [:] }
        return requests
    }

    var count: Int { writes }
    /// All keys except for the store's own marker.
    var keys: [String] { objects.keys.sorted().map(\.description).filter { $0 != Self.marker } }

    func read(_ key: StoreKey) -> StoredObject? {
        requests[key.description, default: 0] += 1
        guard let old = oldCopies[key] else { return objects[key] }
        contestedReads += 1
        return showsOldCopy(contestedReads) ? old : objects[key]
    }

    func list(_ prefix: StoreKey) -> [StoreKey] {
        requests["\(prefix)/", default: 0] += 1
        return objects.keys.filter { $0.parts.count > prefix.parts.count && $0.parts.starts(with: prefix.parts) }
            .sorted()
    }

    @discardableResult
    func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) throws -> ObjectVersion {
        guard writesLeft > 0 else { throw StoreError.unavailable(url: url, reason: "it is full") }
        let found = objects[key]?.version
        let expected: ObjectVersion? = if case .version(let version) = condition { version } else { nil }
        guard condition == .always || found == expected else {
            throw StoreError.conflict(
                key: key.description,
                expected: expected?.text ?? "nothing",
                found: found?.text ?? "nothing"
            )
        }
        writes += 1
        writesLeft -= 1
        let version = ObjectVersion("v\(writes)")
        objects[key] = StoredObject(bytes: bytes, version: version)
        return version
    }

    func remove(_ key: StoreKey, when condition: WriteCondition) { objects[key] = nil }
}
