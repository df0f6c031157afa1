// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import HTTP
import ObjectStores

/// What an EC2 instance knows about itself.
///
/// - Source: "Instance identity documents" in the Amazon EC2 User Guide.
package struct InstanceIdentity: Decodable, Sendable {
    package let instanceId: String
    package let privateIp: String
    package let region: String

    /// Asks the instance metadata service, in version 2.
    ///
    /// - Throws: `Failure` `no-instance-metadata` (transient).
    package static func read() async throws -> Self {
        let http = StoreContext.live.http
        let base = "http://169.254.169.254/latest"
        do {
            let lifetime = [(name: "X-aws-ec2-metadata-token-ttl-seconds", value: "60")]
            let token = try await http.send(HTTPRequest(method: "PUT", url: "\(base)/api/token", headers: lifetime))
            guard token.status == 200 else {
                throw Failure(.transient, code: "no-instance-metadata", "it returned status \(token.status)")
            }
            let headers = [(name: "X-aws-ec2-metadata-token", value: String(decoding: token.body, as: UTF8.self))]
            let document = try await http.send(
                HTTPRequest(url: "\(base)/dynamic/instance-identity/document", headers: headers)
            )
            return try JSONDecoder().decode(Self.self, from: Data(document.body))
        } catch {
            throw Failure(
                .transient,
                code: "no-instance-metadata",
                "cannot read this machine's name and address from the instance metadata service",
                hint: "check that the service is enabled for this instance, and that no firewall blocks it",
                cause: error
            )
        }
    }
}
