// SPDX-License-Identifier: Apache-2.0
import Core
import Crypto
public import FoundationEssentials
import SwiftASN1
import X509

/// Parses certificates.
public enum CertificateInspector {
    /// Parses a certificate; if the text contains several, as in a chain, only the first one.
    ///
    /// - Throws: ``PKIError/unreadable(what:reason:)``.
    public static func inspect(pem: String) throws -> CertificateFacts {
        try CertificateFacts(parse(pem, what: "certificate"))
    }

    /// Whether a text has a certificate, followed by the private key that belongs to it.
    package static func isPair(pem: String) -> Bool {
        let documents = (try? PEMDocument.parseMultiple(pemString: pem)) ?? []
        guard let key = documents.first(where: { $0.discriminator.hasSuffix("PRIVATE KEY") }) else { return false }
        return (try? inspect(pem: pem))?.belongs(toPrivateKey: key.pemString) == true
    }

    /// Takes a text with a certificate and its key apart: the certificate alone, and what signs with the key.
    package static func holder(of pem: String) throws -> (certificate: String, sign: ([UInt8]) throws -> [UInt8]) {
        let certificate = try parse(pem, what: "certificate").serializeAsPEM().pemString
        let key = try PEMDocument.parseMultiple(pemString: pem).first { $0.discriminator.hasSuffix("PRIVATE KEY") }
        let signer = try parseKey(key?.pemString ?? "", what: "private key")
        return (certificate, { try signer.sign(bytes: $0, signatureAlgorithm: .ecdsaWithSHA256).rawRepresentation })
    }

    static func parse(_ pem: String, what: String) throws -> Certificate {
        do {
            guard let document = try PEMDocument.parseMultiple(pemString: pem).first else {
                throw PKIError.unreadable(what: what, reason: "it does not contain PEM")
            }
            return try Certificate(pemDocument: document)
        } catch let error as PKIError {
            throw error
        } catch {
            throw PKIError.unreadable(what: what, reason: "it is not a PEM certificate (\(error))")
        }
    }

    /// The parser's error is dropped, since it could quote the key.
    static func parseKey(_ pem: String, what: String) throws -> Certificate.PrivateKey {
        do {
            return try Certificate.PrivateKey(pemEncoded: pem)
        } catch {
            throw PKIError.unreadable(what: what, reason: "it is not a supported private key in PEM")
        }
    }
}

extension Keyset {
    /// When certificates signed by the primary pair expire at the latest; the distant past if the pair cannot be
    /// parsed.
    public var end: Date {
        guard let pair = primaryPair, let authority = try? CertificateInspector.inspect(pem: pair.certificate) else {
            return .distantPast
        }
        return authority.notAfter
    }
}

extension Keyset.Pair {
    /// Whether the private key exists and matches the certificate, or the public key if there is no certificate.
    public var isWhole: Bool {
        guard let privateKey else { return false }
        guard certificate.isEmpty else {
            return (try? CertificateInspector.inspect(pem: certificate))?.belongs(toPrivateKey: privateKey) == true
        }
        guard let key = try? CertificateInspector.parseKey(privateKey, what: "private key"), let publicKey else {
            return false
        }
        return key.publicKey == (try? Certificate.PublicKey(pemEncoded: publicKey))
    }
}

extension Keyset.Pair {
    /// The key ID in service account tokens: the SHA-256 of the public key in unpadded URL-safe Base64.
    ///
    /// - Source: Kubernetes `pkg/serviceaccount/jwt.go`.
    public var tokenKeyID: String? {
        guard let publicKey, let document = try? PEMDocument(pemString: publicKey) else { return nil }
        let text = Data(SHA256.hash(data: document.derBytes)).base64EncodedString()
        return String(text.compactMap { $0 == "+" ? "-" : $0 == "/" ? "_" : $0 == "=" ? nil : $0 })
    }
}

/// The contents of a certificate.
public struct CertificateFacts: Sendable, Equatable {
    /// The last common name (CN) of the subject; empty if there is none.
    public let commonName: String
    /// The organizations (O) of the subject, in order.
    public let organizations: [String]
    /// DNS subject alternative names, in order.
    public let dnsNames: [String]
    /// IP subject alternative names, in order, as text.
    public let ipAddresses: [String]
    /// Extended key usages, in order; only server and client authentication.
    public let usages: [CertificateProfile.Usage]
    /// The subject of the authority that signed it, as in `CN=example`.
    public let issuer: String
    /// The start of the validity period.
    public let notBefore: Date
    /// The end of the validity period.
    public let notAfter: Date
    /// Whether it is a CA certificate.
    public let isAuthority: Bool
    private let certificate: Certificate

    init(_ certificate: Certificate) throws {
        do {
            let attributes = certificate.subject.flatMap(Array.init)
            func values(_ type: ASN1ObjectIdentifier) -> [String] {
                attributes.compactMap { $0.type == type ? String($0.value) : nil }
            }
            let names = try certificate.extensions.subjectAlternativeNames.map(Array.init) ?? []
            let usages = try certificate.extensions.extendedKeyUsage.map(Array.init) ?? []
            commonName = values(.RDNAttributeType.commonName).last ?? ""
            organizations = values(.RDNAttributeType.organizationName)
            dnsNames = names.compactMap { if case .dnsName(let name) = $0 { name } else { nil } }
            ipAddresses = names.compactMap {
                if case .ipAddress(let address) = $0 { IPAddressText.text(of: address.bytes) } else { nil }
            }
            self.usages = usages.compactMap { $0 == .serverAuth ? .server : $0 == .clientAuth ? .client : nil }
            if case .isCertificateAuthority = try certificate.extensions.basicConstraints {
                isAuthority = true
            } else {
                isAuthority = false
            }
        } catch {
            throw PKIError.unreadable(what: "certificate", reason: "an extension is malformed (\(error))")
        }
        issuer = "\(certificate.issuer)"
        notBefore = certificate.notValidBefore
        notAfter = certificate.notValidAfter
        self.certificate = certificate
    }

    /// Whether the keyset's primary pair issued the certificate, according to the issuer's name and the signature.
    ///
    /// A certificate by another pair must be renewed while that pair is still trusted everywhere. Dates are not
    /// checked. If the pair cannot be parsed, the result is `false`.
    public func isIssued(by keyset: Keyset) -> Bool {
        let pem = keyset.primaryPair?.certificate ?? ""
        return (try? CertificateInspector.parse(pem, what: keyset.name)).map(isIssued) ?? false
    }

    /// Whether any authority in a PEM bundle issued the certificate; dates are not checked.
    public func isIssued(byAnyOf bundle: String) -> Bool {
        ((try? PEMDocument.parseMultiple(pemString: bundle)) ?? []).compactMap { try? Certificate(pemDocument: $0) }
            .contains(where: isIssued)
    }

    private func isIssued(byAuthority authority: Certificate) -> Bool {
        authority.subject == certificate.issuer
            && authority.publicKey.isValidSignature(certificate.signature, for: certificate)
    }

    /// Whether a time is within the validity period.
    package func isValid(at time: Date) -> Bool { time >= notBefore && time < notAfter }

    /// Whether the certificate's own key (ECDSA, as kubelet makes them) has signed a message.
    package func verifies(_ signature: [UInt8], of message: [UInt8]) -> Bool {
        certificate.publicKey.isValidSignature(signature, for: message, signatureAlgorithm: .ecdsaWithSHA256)
    }

    /// Whether a private key (PEM, PKCS #8 or SEC 1) belongs to the certificate; `false` if the text is not a key.
    public func belongs(toPrivateKey pem: String) -> Bool {
        (try? CertificateInspector.parseKey(pem, what: "private key"))?.publicKey == certificate.publicKey
    }
}
