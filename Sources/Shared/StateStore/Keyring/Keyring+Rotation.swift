// SPDX-License-Identifier: Apache-2.0
import Crypto

/// The succession of reader keys; see <doc:0021-rotating-reader-keys>.
extension Keyring {
    /// A reader's keys that are not distrusted, oldest first.
    package func keys(of reader: SecretReader) -> [ReaderKey] { readers.filter { $0.reader == reader } }

    /// The key with which a reader's codes are written.
    package func primaryKey(of reader: SecretReader) throws -> ReaderKey {
        try keys(of: reader).last { $0.id != pending } ?? key(of: reader)
    }

    /// Accepts the codes of a reader's keys that are not distrusted.
    package func authentication(by reader: SecretReader, isRequired: Bool = true) -> Authentication {
        Authentication(by: keys(of: reader).map { ObjectAuthenticator($0) }, isRequired: isRequired)
    }

    /// The successor of a reader's key.
    ///
    /// A role's is derived, so that an older copy of the keyring arrives at the same one. The operators' is random, so
    /// that it does not.
    ///
    /// - Throws: ``KeyringError/damaged(reason:)``.
    public func nextKey(of reader: SecretReader) throws -> ReaderKey {
        guard reader != .admin else { return ReaderKey(reader: .admin) }
        let issuer = try key(of: .admin)
        let seed = try issuer.derivedKey(for: "successor of \(key(of: reader).id)")
        var next = ReaderKey(reader: reader, key: try .init(rawRepresentation: seed))
        next.issuer = issuer.id
        return next
    }

    /// Distrusts a key; nothing lasting is sealed to a worker's, so that is forgotten.
    package mutating func retire(_ key: ReaderKey) {
        readers.removeAll { $0.id == key.id }
        if key.reader != .node { retired = (retired ?? []) + [key] }
    }

    /// Takes over the reader keys of a newer copy.
    package mutating func adoptReaders(of newer: Keyring) {
        (readers, retired, pending) = (newer.readers, newer.retired, newer.pending)
    }
}
