// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import Platform

/// Answers kubelet's question for the credentials of an image.
///
/// - Shape: `CredentialProviderRequest` and `CredentialProviderResponse` of `credentialprovider.kubelet.k8s.io`, whose
///   versions do not differ in what is used here.
struct CredentialProvider {
    let cloud: CloudServices

    func response(to request: [UInt8]) async throws -> JSONValue {
        guard let request = try? JSONValue(parsing: request), request["kind"] == "CredentialProviderRequest",
            let version = request["apiVersion"]?.string, let image = request["image"]?.string
        else {
            throw Failure(
                .permanent,
                code: "credential-request-invalid",
                "standard input has no CredentialProviderRequest",
                hint: "kubelet runs this command; to try a registry, run `nodeup pull IMAGE`"
            )
        }
        let registry = ImageName(image).registry
        let found = try await credentials(for: registry)
        return [
            "apiVersion": .string(version), "kind": "CredentialProviderResponse", "cacheKeyType": "Registry",
            "cacheDuration": .string("\(found.seconds)s"),
            "auth": .object([registry: ["username": .string(found.user), "password": .string(found.password)]]),
        ]
    }

    func credentials(for registry: String) async throws -> RegistryCredentials {
        guard let ask = cloud.registryCredentials else {
            throw Failure(
                .permanent,
                code: "no-cloud-registry",
                "this machine's cloud has no credentials for \(registry)",
                hint: "create the secret dockerconfig with a login for it"
            )
        }
        return try await ask(registry)
    }
}
