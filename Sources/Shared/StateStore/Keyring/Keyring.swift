// SPDX-License-Identifier: Apache-2.0
import Core
public import FoundationEssentials
public import NodeAPI

/// The operators' keys: they sign generations and open secrets.
///
/// - Shape: JSON, in a file on the operator's machine; older releases kept it in the store.
public struct Keyring: Codable, Sendable, Equatable, CustomStringConvertible, CustomReflectable {
    /// The cluster it belongs to.
    public let cluster: String
    /// The keys that sign every head, oldest first.
    public var signing: [SigningKey]
    /// The public half of the key that is kept offline; `nil` if there is none.
    public private(set) var recovery: TrustedKey?
    /// The keys that open secrets, oldest first; a reader has several during a rotation.
    public var readers: [ReaderKey]
    /// The distrusted keys of operators and the control plane, oldest first; old backups still need them.
    package var retired: [ReaderKey]?
    /// The ID of the control plane's new key until it is promoted, since not every machine has it.
    package var pending: String?
    /// Whether specs, keysets and secrets need an authentication code; `nil` until an update has added them.
    public var requiresCodes: Bool?
    /// Whether reports need the code of their ``MachineKey``; `nil` while machines of an older release remain.
    public var requiresMachineKeys: Bool?
    /// Counts changes of the keys, so that an outdated copy is noticed; `nil` before the first.
    public var revision: Int?
    /// Whether the cloud's secret manager has the keyring, so that a file is only a copy; `nil` means no.
    package var isShared: Bool?
    /// The members that only a later release knows, which are written back as they are.
    private var unknown: UnknownMembers?

    private enum CodingKeys: String, CodingKey {
        case cluster, signing, recovery, readers, retired, pending, requiresCodes, requiresMachineKeys, revision
        case isShared
    }

    /// Creates the keyring of a new cluster.
    public init(cluster: String, notAfter: Date) {
        self.cluster = cluster
        signing = [SigningKey(notAfter: notAfter)]
        readers = SecretReader.allCases.map { ReaderKey(reader: $0) }
        requiresMachineKeys = true
    }

    /// Adds a recovery key, and returns the only keyring that can sign with it.
    public mutating func makeRecoveryKeyring() -> Keyring {
        let key = SigningKey(notAfter: .distantFuture)
        recovery = key.trusted
        recovery?.isRecovery = true
        var offline = self
        offline.signing = [key]
        return offline
    }

    /// Whether it can sign with the recovery key.
    public var isRecovering: Bool { signing.contains { $0.id == recovery?.id } }

    /// Decodes a keyring.
    ///
    /// - Throws: ``KeyringError``.
    public init(decoding bytes: [UInt8], for cluster: String) throws(KeyringError) {
        guard let keyring = try? JSONDecoder().decode(Self.self, from: Data(bytes)), !keyring.signing.isEmpty else {
            throw .damaged(reason: "not valid JSON of a keyring")
        }
        guard keyring.cluster == cluster else { throw .foreign(cluster: cluster, found: keyring.cluster) }
        self = keyring
        unknown = try? UnknownMembers(of: bytes, besides: encodeForStore(keyring))
    }

    /// The keyring's JSON.
    public func encoded() throws -> [UInt8] {
        let bytes = try encodeForStore(self)
        return try unknown.map { try encodeForStore($0.adding(to: JSONValue(parsing: bytes))) } ?? bytes
    }

    /// The keys that machines trust.
    public var trust: [TrustedKey] {
        signing.map(\.trusted).filter { $0.id != recovery?.id } + [recovery].compactMap(\.self)
    }

    /// A reader's newest key, with which machines are launched; except for workers, it carries its predecessors.
    ///
    /// - Throws: ``KeyringError/damaged(reason:)`` if it is missing.
    public func key(of reader: SecretReader) throws(KeyringError) -> ReaderKey {
        guard var key = readers.last(where: { $0.reader == reader }) else {
            throw .damaged(reason: "the \(reader.rawValue) key is missing")
        }
        let former = ((retired ?? []) + readers).filter { $0.reader == reader }.dropLast()
        if reader != .node, !former.isEmpty { key.former = Array(former) }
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
            "pass the file it is kept in with --keyring FILE or KOPSLITE_KEYRING, or restore it from a copy; if all"
                + " copies are lost, use the recovery keyring as docs/operate/keys.md#if-the-keyring-is-lost describes"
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
