// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import Platform

extension AWSClient {
    /// The region in the host of a registry of ECR, such as `123456789012.dkr.ecr.eu-west-1.amazonaws.com`.
    static func region(ofRegistry host: String) -> String? {
        let parts = host.split(separator: ".")
        if parts.count == 6, parts[1] == "dkr", parts[2].hasPrefix("ecr") { return String(parts[3]) }
        return parts.count == 5 && parts[1] == "dkr-ecr" ? String(parts[2]) : nil
    }

    /// A login for all registries of the region that the caller may read; it is valid for twelve hours.
    func registryCredentials() async throws -> RegistryCredentials {
        let token = try await json(.registry, "GetAuthorizationToken", [:])["authorizationData"]?[0]?[
            "authorizationToken"
        ]
        let login = String(decoding: Data(base64Encoded: token?.string ?? "") ?? Data(), as: UTF8.self).split(
            separator: ":",
            maxSplits: 1
        )
        guard login.count == 2 else {
            throw Failure(.transient, code: "cloud-unavailable", "ecr:GetAuthorizationToken has returned no token")
        }
        return RegistryCredentials(user: String(login[0]), password: String(login[1]), seconds: 6 * 3600)
    }
}
