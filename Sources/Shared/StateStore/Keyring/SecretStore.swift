// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI

/// The keysets and secrets of a cluster, each sealed to its reader.
///
/// Objects are below `private/<reader>/`, so access to that prefix is all a reader needs. Operators can open all of
/// them.
public struct SecretStore: Sendable {
    /// A secret with its version.
    public struct Found: Sendable, CustomStringConvertible, CustomReflectable {
        /// The secret's bytes.
        public let bytes: [UInt8]
        /// The version, for conditional writes.
        public let version: ObjectVersion
        /// The SHA-256 of the sealed object, as in ``SecretStore/digests(for:)``.
        public let digest: String
        package let stamp: Int

        /// Never contains the secret.
        public var description: String { "secret of version \(version)" }
        /// Empty, since `dump` ignores `description`.
        public var customMirror: Mirror { Mirror(self, children: [:]) }
    }

    private let store: any StateStore
    private let layout: ClusterLayout

    /// Opens the secrets of a cluster.
    public init(store: any StateStore, layout: ClusterLayout) {
        self.store = store
        self.layout = layout
    }

    /// The names of a reader's secrets, sorted, without the keyring.
    public func names(for reader: SecretReader) async throws -> [String] {
        let prefix = try layout.secrets(for: reader)
        return try await store.list(prefix).compactMap { key in
            guard key.parts.count == prefix.parts.count + 1, let name = key.parts.last, name.hasSuffix(".json") else {
                return nil
            }
            return String(name.dropLast(".json".count))
        }.filter { reader != .admin || $0 != ClusterLayout.keyringName }
    }

    /// The SHA-256 of each of a reader's sealed objects, by name.
    ///
    /// A generation names them, because anyone can seal a secret to a public key, or put back an older one.
    public func digests(for reader: SecretReader) async throws -> [String: String] {
        var digests: [String: String] = [:]
        for name in try await names(for: reader) {
            digests[name] = try await store.read(layout.secret(name, for: reader)).map { $0.bytes.sha256 }
        }
        return digests
    }

    /// The stored name of an operators' secret, which keeps it apart from keysets.
    public static func fileName(_ name: String) -> String { filePrefix + name }
    static let filePrefix = "file-"

    /// The names of the operators' secrets for a reader, sorted.
    public func files(for reader: SecretReader) async throws -> [String] {
        try await names(for: reader).filter { $0.hasPrefix(Self.filePrefix) }.map {
            String($0.dropFirst(Self.filePrefix.count))
        }
    }

    /// Whether a reader has a secret.
    public func has(_ name: String, for reader: SecretReader) async throws -> Bool {
        try await store.read(layout.secret(name, for: reader)) != nil
    }

    /// A reader's secret, opened; `nil` if it does not exist.
    ///
    /// - Throws: ``KeyringError`` if the key does not open it, ``StoreError``.
    public func read(_ name: String, of reader: SecretReader, with key: ReaderKey) async throws -> Found? {
        let place = try layout.secret(name, for: reader)
        guard let object = try await store.read(place) else { return nil }
        if object.isRejected { throw StoreError.corrupt(key: place.description, reason: StoredObject.rejection) }
        try StoredFormat.check(object.bytes, of: place)
        guard let sealed = try? JSONDecoder().decode(SealedSecret.self, from: Data(object.bytes)), sealed.format == 1
        else { throw StoreError.corrupt(key: place.description, reason: "not valid JSON of a sealed secret") }
        return Found(
            bytes: try sealed.open(at: place, with: key),
            version: object.version,
            digest: object.bytes.sha256,
            stamp: object.stamp
        )
    }

    /// Writes a secret, sealed to a reader and to the operators.
    ///
    /// - Throws: ``StoreError/conflict(key:expected:found:)`` if the condition does not hold.
    @discardableResult
    public func write(
        _ bytes: [UInt8],
        as name: String,
        for reader: SecretReader,
        keyring: Keyring,
        when condition: WriteCondition
    ) async throws -> ObjectVersion {
        let place = try layout.secret(name, for: reader)
        var keys = [try keyring.key(of: .admin)]
        if reader != .admin { keys += keyring.readers.filter { $0.reader == reader } }
        return try await store.write(
            encodeForStore(try SealedSecret(bytes, at: place, to: keys.map(\.recipient))),
            to: place,
            when: condition
        )
    }

    /// Removes a reader's secret; a missing one is not an error.
    public func remove(_ name: String, for reader: SecretReader) async throws {
        try await store.remove(layout.secret(name, for: reader), when: .always)
    }
}
