// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials

extension CertificateIssuer {
    /// The certificate and private key, PEM, with which a worker has a day to request its lasting certificate.
    package func joinCertificate(of machine: String, now: Date) throws -> String {
        let profile = CertificateProfile(
            commonName: "system:node:\(machine)",
            organizations: ["system:nodes"],
            usages: [.client],
            lifetime: .seconds(86400)
        )
        let issued = try issue(profile, now: now)
        return issued.certificate + issued.privateKey
    }
}
