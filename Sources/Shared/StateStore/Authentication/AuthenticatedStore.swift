// SPDX-License-Identifier: Apache-2.0
import Core

/// A store that adds an authentication code to the objects that generations do not cover, and checks it on every read.
///
/// An object that fails the check is read as empty, so that every reader treats it as damaged; its version stays, so
/// that it can be replaced. See <doc:0005-authenticated-objects>.
public struct AuthenticatedStore<Keys: AuthenticationKeys>: StateStore {
    /// The store as anybody sees it.
    public let base: any StateStore
    /// Where the keys come from.
    public let keys: Keys
    /// Notes the versions that are read and written.
    public let witness: StoreWitness

    /// Wraps a store.
    public init(_ base: any StateStore, keys: Keys, witness: StoreWitness = StoreWitness()) {
        self.base = base
        self.keys = keys
        self.witness = witness
    }

    /// See ``StateStore/url``.
    public var url: String { base.url }

    /// See ``StateStore/read(_:)``; without a key, nothing is checked.
    public func read(_ key: StoreKey) async throws -> StoredObject? {
        guard let kind = ProtectedObject(at: key) else { return try await base.read(key) }
        // The key comes first: somebody may be adding codes, and requires them only afterwards.
        let check = try await keys.authentication(toRead: kind, of: key.parts[0])
        let found: StoredObject?
        do {
            found = try await base.read(key)
        } catch StoreError.refused(let refusal) where refusal.code == "object-too-large" {
            // No policy limits the size of a worker's report, and every update reads them all.
            guard case .report = kind else { throw StoreError.refused(refusal) }
            return StoredObject(rejected: ObjectVersion(""))
        }
        guard let object = found else { return nil }
        let isFromWorker = check?.isFromWorker(object.bytes, at: key) == true
        if !isFromWorker, check?.accepts(object.bytes, at: key) == false {
            return StoredObject(rejected: object.version)
        }
        // A generation names the digest of a secret as machines read it.
        let bytes = kind == .secret ? object.bytes : ObjectAuthenticator.removingCode(from: object.bytes)
        var authentic = StoredObject(bytes: bytes, version: object.version)
        (authentic.writtenAfter, authentic.stamp) = ObjectAuthenticator.order(of: object.bytes)
        authentic.isFromWorker = isFromWorker
        if check != nil { witness.note(authentic.stamp, at: key) }
        return authentic
    }

    /// See ``StateStore/write(_:to:when:)``.
    @discardableResult
    public func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion
    {
        try await WriteFence.check()
        guard let kind = ProtectedObject(at: key),
            var authenticator = try await keys.authenticator(toWrite: kind, of: key.parts[0], in: base)
        else { return try await base.write(bytes, to: key, when: condition) }
        authenticator.stamp = witness.nextStamp(for: key)
        let version = try await base.write(authenticator.adding(to: bytes, at: key), to: key, when: condition)
        witness.note(authenticator.stamp, at: key)
        await keys.note(OwnChange(key: key, stamp: authenticator.stamp, generation: authenticator.generation))
        return version
    }

    /// See ``StateStore/list(_:)``.
    public func list(_ prefix: StoreKey) async throws -> [StoreKey] { try await base.list(prefix) }

    /// See ``StateStore/children(of:)``.
    public func children(of prefix: StoreKey) async throws -> StoreChildren { try await base.children(of: prefix) }

    /// See ``StateStore/remove(_:when:)``.
    public func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        try await WriteFence.check()
        try await base.remove(key, when: condition)
        guard ProtectedObject(at: key) != nil else { return }
        await keys.note(OwnChange(key: key, stamp: witness.nextStamp(for: key), isRemoval: true))
        witness.forget(key)
    }
}

/// The keys of whoever uses an ``AuthenticatedStore``.
public protocol AuthenticationKeys: Sendable {
    /// How to check a cluster's object; `nil` if the key is not at hand.
    func authentication(toRead kind: ProtectedObject, of cluster: String) async throws -> Authentication?
    /// What to write an object to a store with; `nil` if there is no key, and an error if it is merely not at hand.
    func authenticator(
        toWrite kind: ProtectedObject,
        of cluster: String,
        in store: any StateStore
    ) async throws -> ObjectAuthenticator?
    /// Learns of a change that was made with these keys, in order to remember it beyond the life of the program.
    func note(_ change: OwnChange) async
}

extension AuthenticationKeys {
    /// Remembers nothing.
    public func note(_ change: OwnChange) {}
}

/// An object that an ``AuthenticatedStore`` has written or removed.
public struct OwnChange: Sendable {
    /// The object's place.
    public let key: StoreKey
    /// Greater than the stamp of every earlier version.
    public let stamp: Int
    /// The generation that was current, where the object says so.
    public var generation: Int?
    /// Whether the object is gone.
    public var isRemoval = false
}

/// What a reader demands of an object.
public struct Authentication: Sendable {
    private let writers: [ObjectAuthenticator]
    private let isRequired: Bool
    /// Those among the writers whose keys are issued to workers.
    var workers: [ObjectAuthenticator] = []

    /// Demands a code by one of the writers; unless it is required, an object without any code passes too.
    public init(by writers: [ObjectAuthenticator], isRequired: Bool = true) {
        self.writers = writers
        self.isRequired = isRequired
    }

    func isFromWorker(_ bytes: [UInt8], at place: StoreKey) -> Bool {
        workers.contains { $0.accepts(bytes, at: place) }
    }

    /// Whether an object, as it is stored, passes.
    public func accepts(_ bytes: [UInt8], at place: StoreKey) -> Bool {
        writers.contains { $0.accepts(bytes, at: place) } || !isRequired && !ObjectAuthenticator.hasCode(bytes)
    }
}
