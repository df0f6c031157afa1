// SPDX-License-Identifier: Apache-2.0
import Core
package import FoundationEssentials
import SwiftASN1
import X509

extension Keyset.Pair {
    /// Why an operator's certificate or key cannot be used.
    package struct Refusal: Error {
        package let reason: String
        package let remedy: String
    }

    /// An operator's own certificate and key in PEM; a key alone gets a certificate with a name and a lifetime.
    package static func own(
        certificate: String?,
        key: String?,
        name: String,
        years: Int,
        isBare: Bool,
        now: Date
    ) throws -> Self {
        let id = KeysetGenerator.identifier(now)
        let key = try key.map { try block("PRIVATE KEY", in: $0) }
        let signer = try key.map { try CertificateInspector.parseKey($0, what: "key") }
        let parsed =
            if certificate == nil, let signer {
                try KeysetGenerator.selfSigned(name, by: signer, now: now, years: years)
            } else {
                try CertificateInspector.parse(block("CERTIFICATE", in: certificate ?? ""), what: "certificate")
            }
        if let signer, signer.publicKey != parsed.publicKey {
            throw Refusal(
                reason: "the key does not fit the certificate",
                remedy: "pass the key that the certificate was made with"
            )
        }
        guard try isBare || CertificateFacts(parsed).isAuthority && parsed.extensions.keyUsage?.keyCertSign != false
        else {
            throw Refusal(
                reason: "the certificate is not a CA",
                remedy: "pass one with CA:TRUE and the key usage keyCertSign"
            )
        }
        guard isBare || parsed.notValidBefore <= now + KeysetGenerator.clockSkew && now < parsed.notValidAfter else {
            let dates = [parsed.notValidBefore, parsed.notValidAfter].map { $0.formatted(.iso8601) }
            throw Refusal(
                reason: "the certificate is only valid from \(dates[0]) to \(dates[1])",
                remedy: "pass a current one"
            )
        }
        return try Self(id: id, certificate: parsed.serializeAsPEM().pemString, privateKey: key, isBare: isBare)
    }

    /// The first block of a kind, whatever else the file holds.
    private static func block(_ kind: String, in text: String) throws -> String {
        let lines = text.split(whereSeparator: \.isNewline).map {
            $0.withoutByteOrderMark.split(separator: " ").joined(separator: " ")
        }
        let block = lines.drop { !$0.hasSuffix("\(kind)-----") }
        guard let end = block.firstIndex(where: { $0.hasPrefix("-----END") }),
            !block[...end].joined().contains("ENCRYPTED")
        else {
            throw Refusal(
                reason: "no \(kind.lowercased()) was found",
                remedy: "pass a file in PEM, without a passphrase"
            )
        }
        return PEMText.line(block[...end].joined(separator: "\n"))
    }
}
