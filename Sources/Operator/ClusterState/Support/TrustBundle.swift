// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
package import Foundation
import PKI

/// The certificates of `spec.additionalTrustBundle`.
package struct TrustBundle {
    private static let field = "spec.additionalTrustBundle"

    private let stated: String
    /// Each in DER; `nil` if it is damaged.
    private let certificates: [Data?]

    package init(of cluster: ResolvedCluster) {
        stated = cluster.cluster.spec.additionalTrustBundle ?? ""
        certificates = stated.components(separatedBy: "-----BEGIN CERTIFICATE-----").dropFirst().map { block in
            let parts = block.components(separatedBy: "-----END CERTIFICATE-----")
            return parts.count == 2 ? Data(base64Encoded: parts[0].filter { !$0.isWhitespace }) : nil
        }
    }

    /// What machines get: nothing but the certificates, however they were written; `nil` if there are none.
    package var text: String? { certificates.isEmpty ? nil : certificates.compactMap { $0.map(Self.pem) }.joined() }

    /// What a plan says of the certificates.
    ///
    /// - Throws: ``CommandFailure`` for one that is damaged, since OpenSSL would then trust no authority at all.
    package func warnings(at now: Date) throws -> [String] {
        let remedy =
            "paste the authorities' certificates in PEM, each from its line BEGIN CERTIFICATE to its line END CERTIFICATE"
        if certificates.isEmpty, stated.contains(where: { !$0.isWhitespace }) {
            throw CommandFailure("\(Self.field) holds no certificate", remedy: remedy)
        }
        return try certificates.enumerated().compactMap { index, bytes in
            let name = "\(Self.field): certificate \(index + 1) of \(certificates.count)"
            let facts: CertificateFacts
            do { facts = try CertificateInspector.inspect(pem: bytes.map(Self.pem) ?? "") } catch {
                // Machines know more algorithms than this program, such as RSA-PSS.
                guard "\(error)".contains(/unsupported\w+Algorithm/) else {
                    throw CommandFailure("\(name) cannot be read", remedy: remedy)
                }
                return "\(name) has an algorithm that kopslite cannot read, so it goes to the machines unchecked"
            }
            let end = facts.notAfter.formatted(.iso8601.year().month().day())
            return facts.notAfter < now
                ? "\(name), \(facts.commonName), has ended on \(end), so machines trust nothing that it has signed"
                : nil
        }
    }

    private static func pem(_ bytes: Data) -> String {
        let lines = bytes.base64EncodedString(options: [.lineLength64Characters, .endLineWithLineFeed])
        return "-----BEGIN CERTIFICATE-----\n\(lines.trimmingCharacters(in: .newlines))\n-----END CERTIFICATE-----\n"
    }
}
