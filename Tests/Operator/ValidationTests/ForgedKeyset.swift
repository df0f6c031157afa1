// SPDX-License-Identifier: Apache-2.0
import ClusterState
import PKI
import StateStore

@testable import CommandTesting

extension Bench {
    /// Writes a keyset as anybody can: sealing uses only public keys, and the bare store adds no code.
    func forge(_ keyset: Keyset) async throws {
        let secrets = try await repository.secrets(of: "demo.example.com")
        try await SecretStore(store: store, layout: secrets.layout)
            .write(
                ClusterSecrets.encoded(keyset),
                as: keyset.name,
                for: .controlPlane,
                keyring: secrets.keyring,
                when: .always
            )
        try await store.write(
            ClusterSecrets.encoded(keyset.publicPart),
            to: secrets.layout.keyset(keyset.name),
            when: .always
        )
    }
}
