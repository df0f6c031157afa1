// SPDX-License-Identifier: Apache-2.0
import Crypto
import FoundationEssentials
import SwiftASN1
import X509

/// A server's key with a certificate that it has signed itself, and that clients trust as it is.
///
/// It depends on no CA and never expires (RFC 5280, 4.1.2.5), so nobody has to renew it.
package struct ServerIdentity: Codable, Sendable {
    /// In PEM.
    package let certificate: String
    package let privateKey: String

    package init(certificate: String, privateKey: String) {
        (self.certificate, self.privateKey) = (certificate, privateKey)
    }

    /// Makes one for an IPv4 address, given as its four bytes.
    package init(address: [UInt8]) throws {
        let key = P256.Signing.PrivateKey()
        let signer = Certificate.PrivateKey(key)
        let subject = try DistinguishedName { CommonName("kopslite store") }
        let certificate = try Certificate(
            version: .v3,
            serialNumber: Certificate.SerialNumber(),
            publicKey: signer.publicKey,
            notValidBefore: Date(timeIntervalSince1970: 0),
            notValidAfter: Date(timeIntervalSince1970: 253_402_300_799),
            issuer: subject,
            subject: subject,
            extensions: Certificate.Extensions {
                Critical(BasicConstraints.notCertificateAuthority)
                try ExtendedKeyUsage([.serverAuth])
                SubjectAlternativeNames([.ipAddress(ASN1OctetString(contentBytes: address[...]))])
            },
            issuerPrivateKey: signer
        )
        self.certificate = PEMText.line(try certificate.serializeAsPEM().pemString)
        privateKey = PEMText.line(key.pemRepresentation)
    }
}
