// SPDX-License-Identifier: Apache-2.0
import Core
import Platform
import Testing

@testable import Nodeup

struct CredentialProviderTests {
    private static let request = """
        {"apiVersion": "credentialprovider.kubelet.k8s.io/v1beta1", "kind": "CredentialProviderRequest", "image": "a.pkg.dev/b/c"}
        """

    @Test func kubeletGetsTheLoginOfTheImagesRegistryInItsOwnVersion() async throws {
        var cloud = CloudServices()
        cloud.registryCredentials = { RegistryCredentials(user: "user", password: "of \($0)", seconds: 90) }
        let response = try await CredentialProvider(cloud: cloud).response(to: Array(Self.request.utf8))
        #expect(
            response["apiVersion"] == "credentialprovider.kubelet.k8s.io/v1beta1" && response["cacheDuration"] == "90s"
        )
        #expect(response["auth"] == ["a.pkg.dev": ["username": "user", "password": "of a.pkg.dev"]])
    }

    @Test(arguments: [("", "credential-request-invalid"), (request, "no-cloud-registry")])
    func aFailureHasItsCode(request: String, code: String) async {
        let failure = await #expect(throws: Failure.self) {
            try await CredentialProvider(cloud: CloudServices()).response(to: Array(request.utf8))
        }
        #expect(failure?.code == code)
    }
}
