// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import Foundation
package import PKI

/// Who a client certificate says that its holder is; the API server takes its word.
package struct UserIdentity: Sendable, Equatable {
    package let name: String
    package let groups: [String]

    package init(name: String, groups: [String]) {
        self.name = name
        self.groups = groups
    }

    /// An operator, whom the audit log tells from the others.
    package init(administrator author: String) {
        self.init(name: "kopslite-admin:\(author)", groups: ["system:masters"])
    }

    package func profile(lifetime: Duration) -> CertificateProfile {
        CertificateProfile(commonName: name, organizations: groups, usages: [.client], lifetime: lifetime)
    }

    /// A new certificate and its key from a cluster's CA, PEM.
    package func issue(
        in cluster: String,
        of repository: ClusterRepository,
        lifetime: Duration,
        now: Date
    ) async throws -> (certificate: String, privateKey: String) {
        let keyset = try await repository.secrets(of: cluster).keyset(KeysetName.kubernetes).keyset
        let issued = try CertificateIssuer(keyset: keyset).issue(profile(lifetime: lifetime), now: now)
        return (issued.certificate, issued.privateKey)
    }
}

extension AdminCredentials {
    /// The same address and CAs for the holder of another certificate.
    package func held(by pair: (certificate: String, privateKey: String)) -> Self {
        var credentials = self
        credentials.certificate = pair.certificate
        credentials.privateKey = pair.privateKey
        return credentials
    }
}
