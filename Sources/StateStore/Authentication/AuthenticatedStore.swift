// SPDX-License-Identifier: Apache-2.0

/// A store that adds an authentication code to the objects that generations do not cover, and checks it on every read.
///
/// An object that fails the check is read as empty, so that every reader treats it as damaged; its version stays, so
/// that it can be replaced. See <doc:0005-authenticated-objects>.
public struct AuthenticatedStore<Keys: AuthenticationKeys>: StateStore {
    /// The store as anybody sees it.
    public let base: any StateStore
    /// Where the keys come from.
    public let keys: Keys

    /// Wraps a store.
    public init(_ base: any StateStore, keys: Keys) {
        self.base = base
        self.keys = keys
    }

    /// See ``StateStore/url``.
    public var url: String { base.url }

    /// See ``StateStore/read(_:)``; without a key, nothing is checked.
    public func read(_ key: StoreKey) async throws -> StoredObject? {
        guard let kind = ProtectedObject(at: key) else { return try await base.read(key) }
        // The key comes first: somebody may be adding codes, and requires them only afterwards.
        let authenticator = kind.authenticator(try await keys.key(of: kind.writer, toRead: key))
        guard let object = try await base.read(key) else { return nil }
        if authenticator?.accepts(object.bytes, at: key) == false { return StoredObject(rejected: object.version) }
        // A generation names the digest of a secret as machines read it.
        if kind == .secret { return object }
        return StoredObject(bytes: ObjectAuthenticator.removingCode(from: object.bytes), version: object.version)
    }

    /// See ``StateStore/write(_:to:when:)``.
    @discardableResult
    public func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion
    {
        guard let kind = ProtectedObject(at: key),
            let authenticator = kind.authenticator(try await keys.key(of: kind.writer, toWrite: key))
        else { return try await base.write(bytes, to: key, when: condition) }
        return try await base.write(authenticator.adding(to: bytes, at: key), to: key, when: condition)
    }

    /// See ``StateStore/list(_:)``.
    public func list(_ prefix: StoreKey) async throws -> [StoreKey] { try await base.list(prefix) }

    /// See ``StateStore/remove(_:when:)``.
    public func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        try await base.remove(key, when: condition)
    }
}

/// The keys of whoever uses an ``AuthenticatedStore``.
public protocol AuthenticationKeys: Sendable {
    /// The key with which to check an object; `nil` if it is not at hand, or if codes are not required yet.
    func key(of writer: SecretReader, toRead place: StoreKey) async throws -> ReaderKey?
    /// The key with which to write an object; `nil` if there is none, and an error if it is merely not at hand.
    func key(of writer: SecretReader, toWrite place: StoreKey) async throws -> ReaderKey?
}
