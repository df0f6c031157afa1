// SPDX-License-Identifier: Apache-2.0
import Core
import SwiftASN1
import X509

/// The names that a certificate signing request asks for (PKCS #10, RFC 2986).
public struct CertificateRequest: Sendable, Equatable {
    /// The subject, as in `CN=system:node:a,O=system:nodes`.
    public let subject: String
    /// The subject alternative names, each as `DNS:a` or `IP:10.0.0.2`; `other` for any other type.
    public let alternativeNames: [String]

    /// 2.5.29.17 in DER; parsers disagree on which of several such extensions counts.
    private static let alternativeNamesOID: [UInt8] = [0x06, 0x03, 0x55, 0x1D, 0x11]

    /// Parses a request.
    ///
    /// - Throws: ``PKIError/unreadable(what:reason:)``, also if a signer could find other names in the same text.
    public init(pem: String) throws {
        do {
            let document = try PEMDocument(pemString: pem)
            let request = try CertificateSigningRequest(pemDocument: document)
            guard pem.split(separator: "\n") == document.pemString.split(separator: "\n"),
                document.derBytes.ranges(of: Self.alternativeNamesOID).count <= 1
            else { throw ASN1Error.invalidASN1Object(reason: "ambiguous request") }
            subject = "\(request.subject)"
            let names = try request.attributes.extensionRequest?.extensions.subjectAlternativeNames
            alternativeNames = names?.map(Self.text) ?? []
        } catch {
            throw PKIError.unreadable(what: "certificate request", reason: "it is not a single plain request in PEM")
        }
    }

    private static func text(of name: GeneralName) -> String {
        switch name {
        case .dnsName(let name): "DNS:\(name)"
        case .ipAddress(let address): "IP:\(IPAddressText.text(of: address.bytes) ?? "")"
        default: "other"
        }
    }
}
