// SPDX-License-Identifier: Apache-2.0
import Foundation
import Testing

@testable import ClusterState
@testable import Keys

struct EncryptionConfigurationTests {
    private static let key = "0123456789abcdef0123456789abcdef"
    private static let path = "/registry/secrets/default/s"
    /// What kube-apiserver 1.34.3 has stored for an empty Secret at that path, with that key.
    private static let stored = [
        "aescbc": """
        azhzOmVuYzphZXNjYmM6djE6azoU/8RkW94kiOxr+QyprPUBakOHKhqnAmj16Mh2he0Z1dDmNBKG5X8n+qlTIc/teADxA3cLThORWVddsozk
        bPjRV/Wtc3ahf7ekJLkTJIVXfFjtuT6DW4nMm/ytKpUAmfeDwQ17zp+RmhV6r7YS5a4fVZzX8g+3lzQndKELhVIFGi1i9Au+xC88ZsnqXFve
        1ACj48umBXXzWbV1hxZrCli+zGCIMrZxIQ+1LlKRwwGXCGqGmfOyONz5EcjNkQhrwFc=
        """,
        "aesgcm": """
        azhzOmVuYzphZXNnY206djE6azocO9oupHH3cRXYxdRTgnlMv9ml+q8QFHP9tCwHd9Nw6S49VDYqg5LUtEBE+Ox4t+JdtcV/NQsL2IHoBmVD
        dYuK/Gem3fgEVKRc/pApJZyxD7AdTpV0TnQ5ndVn+jE0lkyLPkoG82c4nDpo5om8r8KnDK1K2k5QC3kiBgjZ6R5Z0wRTYuW/AwdLQeazO8zZ
        djpz936BSYAKX0/nb4+98VBJgylUYA/s0/ggebUyKJ7XhGlUaKku40ZSIlyiM1mUnuRAC6mWLCcPQuir
        """,
        "secretbox": """
        azhzOmVuYzpzZWNyZXRib3g6djE6azrHYVRIDH827B3WZquuk72wmtqnH6+33WO3FsZ7IvCNVRuVvKvPqYsTbtOzELmhbWK4vY7Jhf49C9UB
        kC+oeAYGuGKxthSzC3lJNMdQMrHmxkdqkkvNu/kBZcMJ58v/mriAH3p6k7LEJN7adsZy3NQ0mlcJ6hzJ4fZL0qgTU3bGa+Tx4EgmaSsW1iL6
        SXSeyyAkQ5krgCqJPrAmNRTljD/2WZzdeJ1SElazj+HUVu3r6eAoA19G0LlrUtbt3ikM0j7PutdW5FbmHSVz+JG4TZanh2ZJHKk0
        """,
    ]

    private func configuration(_ provider: String, key: String = Self.key) throws -> EncryptionConfiguration {
        let keys = "{keys: [{name: k, secret: \(Data(key.utf8).base64EncodedString())}]}"
        return try EncryptionConfiguration(
            Array("resources: [{providers: [{\(provider): \(keys)}, {identity: {}}]}]".utf8)
        )
    }

    @Test(arguments: ["aescbc", "aesgcm", "secretbox"]) func onlyItsKeyOpensASecret(provider: String) throws {
        let value = try [UInt8](
            #require(Data(base64Encoded: Self.stored[provider] ?? "", options: .ignoreUnknownCharacters))
        )
        #expect(EncryptionConfiguration.isEncrypted(value))
        #expect(try configuration(provider).opens(value, at: Self.path))
        #expect(try !configuration(provider, key: String(Self.key.reversed())).opens(value, at: Self.path))
        #expect(!EncryptionConfiguration().opens(value, at: Self.path))
        for length in 0..<48 { #expect(try !configuration(provider).opens(Array(value.prefix(length)), at: Self.path)) }
    }

    @Test func anExternalProviderIsRefused() {
        let error = #expect(throws: CommandFailure.self) { try configuration("kms") }
        #expect(error?.reasons.first?.contains("has the provider kms") == true)
    }
}
