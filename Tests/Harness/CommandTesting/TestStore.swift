// SPDX-License-Identifier: Apache-2.0
import StateStore

/// Another way to a store, on which a test sees each request and can make it fail.
struct HookedStore: StateStore {
    struct Request: Sendable {
        enum Kind { case read, list, write, remove }

        let kind: Kind
        let key: StoreKey
        var bytes: [UInt8] = []

        var isChange: Bool { kind == .write || kind == .remove }
    }

    typealias Hook = @Sendable (Request) async throws -> Void

    let base: any StateStore
    /// If it throws, the request does not reach the store.
    var before: Hook = { _ in }
    /// If it throws, the request has had its effect, and the answer is lost.
    var after: Hook = { _ in }

    var url: String { base.url }

    func read(_ key: StoreKey) async throws -> StoredObject? {
        try await pass(Request(kind: .read, key: key)) { try await base.read(key) }
    }

    func list(_ prefix: StoreKey) async throws -> [StoreKey] {
        try await pass(Request(kind: .list, key: prefix)) { try await base.list(prefix) }
    }

    func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
        try await pass(Request(kind: .write, key: key, bytes: bytes)) {
            try await base.write(bytes, to: key, when: condition)
        }
    }

    func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        try await pass(Request(kind: .remove, key: key)) { try await base.remove(key, when: condition) }
    }

    private func pass<Answer>(_ request: Request, _ send: () async throws -> Answer) async throws -> Answer {
        try await before(request)
        let answer = try await send()
        try await after(request)
        return answer
    }
}

/// The store of the commands' tests: a `MemoryStore` with hooks that count, record and fail its requests.
actor TestStore: StateStore {
    private static let marker = "kopslite-store.json"

    nonisolated let url: String
    private var memory: Task<MemoryStore, Never>
    private var hooks: (before: HookedStore.Hook, after: HookedStore.Hook) = ({ _ in }, { _ in })
    /// The number of writes that have had their effect.
    private(set) var count = 0
    /// The write that has made each object.
    private var origins: [StoreKey: ObjectVersion] = [:]
    private var writesLeft = Int.max
    private var isOnlyFull = false
    private var oldCopies: [StoreKey: StoredObject] = [:]
    private var showsOldCopy: @Sendable (Int) -> Bool = { _ in false }
    /// How often objects with an old copy have been read.
    private(set) var contestedReads = 0
    private var requests: [String: Int] = [:]

    /// Creates a store that has been used before.
    init(url: String = "memory://store") {
        self.url = url
        let marker = try? [StoreKey(Self.marker): Array("{\"format\": 1}".utf8)]
        memory = Self.memory(at: url, with: marker ?? [:])
    }

    private static func memory(at url: String, with objects: [StoreKey: [UInt8]]) -> Task<MemoryStore, Never> {
        Task {
            let memory = MemoryStore(url: url)
            for (key, bytes) in objects { _ = try? await memory.write(bytes, to: key, when: .always) }
            return memory
        }
    }

    /// Shows each further request to two hooks, as ``HookedStore`` does.
    func hook(before: @escaping HookedStore.Hook = { _ in }, after: @escaping HookedStore.Hook = { _ in }) {
        hooks = (before, after)
    }

    /// Makes a write fail after the given number, and every change from then on; a store that is only full still removes.
    func failAfter(writes: Int, isOnlyFull: Bool = false) { (writesLeft, self.isOnlyFull) = (writes, isOnlyFull) }

    /// A copy of all objects. Its versions name the writes, so two copies differ even if the same bytes were written again.
    var objects: [StoreKey: StoredObject] {
        get async {
            let memory = await memory.value
            var copy: [StoreKey: StoredObject] = [:]
            for key in await allKeys {
                guard let bytes = await memory.read(key)?.bytes else { continue }
                copy[key] = StoredObject(bytes: bytes, version: origins[key] ?? ObjectVersion("write 0"))
            }
            return copy
        }
    }

    /// All keys except for the store's own marker.
    var keys: [String] { get async { await allKeys.map(\.description).filter { $0 != Self.marker } } }

    private var allKeys: [StoreKey] { get async { (try? await memory.value.list(StoreKey(parts: []))) ?? [] } }

    /// Restores a copy of all objects.
    func restore(_ copy: [StoreKey: StoredObject]) {
        memory = Self.memory(at: url, with: copy.mapValues(\.bytes))
        origins = copy.mapValues(\.version)
    }

    /// Answers some reads with old copies; the reads of these objects are numbered from 1.
    func swapIn(_ copies: [StoreKey: StoredObject], atReads isChosen: @escaping @Sendable (Int) -> Bool) {
        oldCopies = copies.mapValues { StoredObject(bytes: $0.bytes, version: .digest(of: $0.bytes)) }
        showsOldCopy = isChosen
        contestedReads = 0
    }

    /// How often each object was read, and each `folder/` listed, since this was last asked.
    func takeRequests() -> [String: Int] {
        defer { requests = [:] }
        return requests
    }

    func read(_ key: StoreKey) async throws -> StoredObject? {
        let found = try await hooked.read(key)
        guard let old = oldCopies[key] else { return found }
        contestedReads += 1
        return showsOldCopy(contestedReads) ? old : found
    }

    func list(_ prefix: StoreKey) async throws -> [StoreKey] { try await hooked.list(prefix) }

    @discardableResult
    func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
        do { return try await hooked.write(bytes, to: key, when: condition) } catch let error as StoreError {
            if case .conflict = error { writesLeft += 1 }
            throw error
        }
    }

    func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        try await hooked.remove(key, when: condition)
    }

    private var hooked: HookedStore {
        get async {
            HookedStore(
                base: await memory.value,
                before: { try await self.admit($0) },
                after: { try await self.record($0) }
            )
        }
    }

    private func admit(_ request: HookedStore.Request) async throws {
        switch request.kind {
        case .read: requests["\(request.key)", default: 0] += 1
        case .list: requests["\(request.key)/", default: 0] += 1
        case .write: writesLeft -= 1
        case .remove: break
        }
        if writesLeft < 0, isOnlyFull ? request.kind == .write : request.isChange {
            throw StoreError.unavailable(url: url, reason: isOnlyFull ? "it is full" : "it takes no changes")
        }
        try await hooks.before(request)
    }

    private func record(_ request: HookedStore.Request) async throws {
        if request.kind == .write {
            count += 1
            origins[request.key] = ObjectVersion("write \(count)")
        }
        try await hooks.after(request)
    }
}
