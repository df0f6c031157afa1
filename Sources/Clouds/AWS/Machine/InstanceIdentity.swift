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
    let availabilityZone: String?
    let instanceType: String?

    /// Asks the instance metadata service.
    ///
    /// - Throws: `Failure` `no-instance-metadata` (transient).
    package static func read() async throws -> Self {
        try await ask("dynamic/instance-identity/document", for: "name and address") {
            try JSONDecoder().decode(Self.self, from: Data($0.body))
        }
    }

    /// The state into which its autoscaling group is taking the instance; `nil` as long as the service does not say.
    ///
    /// - Throws: `Failure` `no-instance-metadata` (transient).
    package static func targetLifecycleState() async throws -> String? {
        try await ask("meta-data/autoscaling/target-lifecycle-state", for: "lifecycle state") { response -> String? in
            response.status == 200 && !response.body.isEmpty ? String(decoding: response.body, as: UTF8.self) : nil
        }
    }

    /// Uses version 2 of the service.
    private static func ask<Value>(
        _ path: String,
        for subject: String,
        reading: (HTTPResponse) throws -> Value
    ) async throws -> Value {
        let http = StoreContext.live.http
        let base = "http://169.254.169.254/latest"
        do {
            let lifetime = [(name: "X-aws-ec2-metadata-token-ttl-seconds", value: "60")]
            let token = try await http.send(HTTPRequest(method: "PUT", url: "\(base)/api/token", headers: lifetime))
            guard token.status == 200 else {
                throw Failure(.transient, code: "no-instance-metadata", "it returned status \(token.status)")
            }
            let headers = [(name: "X-aws-ec2-metadata-token", value: String(decoding: token.body, as: UTF8.self))]
            return try reading(try await http.send(HTTPRequest(url: "\(base)/\(path)", headers: headers)))
        } catch {
            throw Failure(
                .transient,
                code: "no-instance-metadata",
                "cannot read this machine's \(subject) from the instance metadata service",
                hint: "check that the service is enabled for this instance, and that no firewall blocks it",
                cause: error
            )
        }
    }
}
