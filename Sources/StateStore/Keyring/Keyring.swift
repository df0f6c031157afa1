// SPDX-License-Identifier: Apache-2.0
public import ClusterAPI
public import FoundationEssentials

/// The operators' keys: they sign generations and open secrets.
///
/// - Shape: JSON, in a file of the operator's choice or at `private/admin/keyring.json` in the store.
public struct Keyring: Codable, Sendable, Equatable, CustomStringConvertible, CustomReflectable {
    /// The cluster it belongs to.
    public let cluster: String
    /// The keys that sign every head, oldest first.
    public var signing: [SigningKey]
    /// One key per reader of secrets.
    public let readers: [ReaderKey]
    /// Whether specs, keysets and secrets need an authentication code; `nil` until an update has added them.
    public var requiresCodes: Bool?

    /// Creates the keyring of a new cluster.
    public init(cluster: String, notAfter: Date) {
        self.cluster = cluster
        signing = [SigningKey(notAfter: notAfter)]
        readers = SecretReader.allCases.map { ReaderKey(reader: $0) }
    }

    /// Decodes a keyring.
    ///
    /// - Throws: ``KeyringError``.
    public init(decoding bytes: [UInt8], for cluster: String) throws(KeyringError) {
        guard let keyring = try? JSONDecoder().decode(Self.self, from: Data(bytes)), !keyring.signing.isEmpty else {
            throw .damaged(reason: "not valid JSON of a keyring")
        }
        guard keyring.cluster == cluster else { throw .foreign(cluster: cluster, found: keyring.cluster) }
        self = keyring
    }

    /// The keyring's JSON.
    public func encoded() throws -> [UInt8] { try encodeForStore(self) }

    /// The keys that machines trust.
    public var trust: [TrustedKey] { signing.map(\.trusted) }

    /// A reader's key.
    ///
    /// - Throws: ``KeyringError/damaged(reason:)`` if it is missing.
    public func key(of reader: SecretReader) throws(KeyringError) -> ReaderKey {
        guard let key = readers.first(where: { $0.reader == reader }) else {
            throw .damaged(reason: "the \(reader.rawValue) key is missing")
        }
        return key
    }

    /// Never contains a key.
    public var description: String { "keyring of \(cluster)" }
    /// Empty, since `dump` ignores `description`.
    public var customMirror: Mirror { Mirror(self, children: [:]) }
}

/// An error of the keyring, or of a secret it protects.
public enum KeyringError: Error, Sendable, Equatable, CustomStringConvertible {
    /// The keyring is not where it should be.
    case missing(cluster: String, place: String)
    /// The cluster has no keyring yet.
    case unmade(cluster: String)
    /// The keyring cannot be decoded.
    case damaged(reason: String)
    /// The keyring belongs to another cluster.
    case foreign(cluster: String, found: String)
    /// The secret is not sealed to this key, was altered, or was moved from another place.
    case unopened(secret: String, key: String, reason: String)

    /// A stable identifier in kebab case.
    public var code: String {
        switch self {
        case .missing: "keyring-missing"
        case .unmade: "keyring-unmade"
        case .damaged: "keyring-damaged"
        case .foreign: "keyring-foreign"
        case .unopened: "secret-unopened"
        }
    }

    /// The remedy.
    public var hint: String {
        switch self {
        case .missing:
            "pass the file it is kept in with --keyring FILE or KOPSLITE_KEYRING, or restore it from a copy: machines"
                + " do not have it, and without it nothing new can be published"
        case .unmade(let cluster):
            "create it, without creating machines: kopslite update cluster \(cluster) --target store --yes"
        case .damaged: "restore it from a copy; without it nothing can be published that machines accept"
        case .foreign: "pass this cluster's keyring with --keyring FILE or KOPSLITE_KEYRING"
        case .unopened: "write the secret again, or use the key it was sealed to"
        }
    }

    /// One line for a person, without the remedy.
    public var description: String {
        switch self {
        case .unmade(let cluster): "cluster \(cluster) has no keyring yet"
        case .missing(let cluster, let place): "the keyring of cluster \(cluster) is not in \(place)"
        case .damaged(let reason): "the keyring cannot be used: \(reason)"
        case .foreign(let cluster, let found): "the keyring belongs to cluster \(found), not \(cluster)"
        case .unopened(let secret, let key, let reason): "\(secret) cannot be opened with \(key): \(reason)"
        }
    }
}
