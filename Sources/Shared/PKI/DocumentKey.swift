// SPDX-License-Identifier: Apache-2.0
import Crypto
import SwiftASN1
import X509

/// An Ed25519 key that signs documents, in the formats of openssl(1).
public struct DocumentKey: Sendable {
    private let key: Certificate.PrivateKey

    /// Creates a new key.
    public init() { key = Certificate.PrivateKey(Curve25519.Signing.PrivateKey()) }

    /// Reads a private key in PEM (RFC 8410); `nil` if the text is none, or one of another algorithm.
    public init?(pem: String) {
        guard let key = try? Certificate.PrivateKey(pemEncoded: pem),
            Curve25519.Signing.PublicKey(key.publicKey) != nil
        else { return nil }
        self.key = key
    }

    /// The public key as a SubjectPublicKeyInfo in DER.
    public func publicKey() throws -> [UInt8] { try key.publicKey.serializeAsPEM().derBytes }

    /// The signature of a document, 64 bytes.
    public func sign(_ document: [UInt8]) throws -> [UInt8] {
        try key.sign(bytes: document, signatureAlgorithm: .ed25519).rawRepresentation
    }

    /// Whether the key with this ``publicKey()`` has signed a document.
    public static func verifies(_ signature: [UInt8], of document: [UInt8], by publicKey: [UInt8]) -> Bool {
        let key = try? Certificate.PublicKey(derEncoded: publicKey)
        return key?.isValidSignature(signature, for: document, signatureAlgorithm: .ed25519) == true
    }
}
