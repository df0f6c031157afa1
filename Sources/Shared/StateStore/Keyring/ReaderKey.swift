// SPDX-License-Identifier: Apache-2.0
import Crypto
public import FoundationEssentials

/// Who can read a secret.
public enum SecretReader: String, Codable, Sendable, CaseIterable {
    /// Operators.
    case admin
    /// Machines that run the control plane.
    case controlPlane = "control-plane"
    /// Machines that run workloads.
    case node
}

/// The public half of a reader's key, to which secrets are sealed.
public struct RecipientKey: Codable, Sendable, Equatable {
    /// Who holds the private half.
    public let reader: SecretReader
    /// The first 16 hex digits of the SHA-256 of the public key.
    public let id: String
    /// X25519 (RFC 7748), 32 bytes, in Base64.
    public let publicKey: Data

    /// Creates the public half of a key.
    public init(reader: SecretReader, publicKey: Data) {
        self.reader = reader
        self.publicKey = publicKey
        id = keyIdentifier(publicKey)
    }
}

/// The key with which a reader opens its secrets.
///
/// - Shape: JSON; the cloud places it at ``path`` on each machine, outside of user-data.
public struct ReaderKey: Codable, Sendable, Equatable, CustomStringConvertible, CustomReflectable {
    /// Who holds it.
    public let reader: SecretReader
    /// The first 16 hex digits of the SHA-256 of the public key.
    public let id: String
    /// X25519 (RFC 7748), 32 bytes, in Base64.
    public let privateKey: Data
    /// The public half, to which secrets are sealed.
    public let publicKey: Data
    /// Whether the objects below `etcd/` have always carried a code made with this key; `nil` in older clusters.
    public let authenticatesEtcd: Bool?
    /// The ID of the operators' key from which this one is derived; `nil` for the keys that a cluster starts with.
    package var issuer: String?
    /// The keys that this one has succeeded, oldest first, which still open old backups; `nil` if there are none.
    package var former: [ReaderKey]?

    /// Where a machine finds the key of its role.
    public static let path = "/etc/kopslite/reader-key.json"

    /// Creates a new key.
    public init(reader: SecretReader) { self.init(reader: reader, key: .init()) }

    init(reader: SecretReader, key: Curve25519.KeyAgreement.PrivateKey) {
        self.reader = reader
        authenticatesEtcd = reader == .controlPlane ? true : nil
        privateKey = key.rawRepresentation
        publicKey = key.publicKey.rawRepresentation
        id = keyIdentifier(publicKey)
    }

    /// A key of 32 bytes for another purpose, which reveals nothing about this one (HKDF, RFC 5869).
    public func derivedKey(for purpose: String) -> Data {
        HKDF<SHA256>.deriveKey(
            inputKeyMaterial: SymmetricKey(data: privateKey),
            info: Array("kopslite \(purpose)".utf8),
            outputByteCount: 32
        ).withUnsafeBytes { Data($0) }
    }

    /// The key with which API servers encrypt Secrets.
    package var encryptionKey: Data { derivedKey(for: "encryption at rest") }

    /// The former keys and this one, oldest first.
    package var lineage: [ReaderKey] { (former ?? []) + [self] }

    /// Those of the lineage that a generation names, in its order; one from before any rotation names none.
    package func keys(named ids: [String]?) -> [ReaderKey] {
        let named = (ids ?? []).compactMap { id in lineage.first { $0.id == id } }
        return named.isEmpty ? [lineage[0]] : named
    }

    /// The public half.
    public var recipient: RecipientKey { RecipientKey(reader: reader, publicKey: publicKey) }

    /// Never contains the key.
    public var description: String { "\(reader.rawValue) key \(id)" }
    /// Empty, since `dump` ignores `description`.
    public var customMirror: Mirror { Mirror(self, children: [:]) }

    /// The key's JSON.
    public func encoded() throws -> [UInt8] { try encodeForStore(self) }

    /// Decodes a key.
    ///
    /// - Throws: ``KeyringError/damaged(reason:)``.
    public init(decoding bytes: [UInt8]) throws(KeyringError) {
        guard let key = try? JSONDecoder().decode(Self.self, from: Data(bytes)) else {
            throw .damaged(reason: "not valid JSON of a reader's key")
        }
        self = key
    }
}
