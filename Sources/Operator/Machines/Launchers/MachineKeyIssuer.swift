// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
package import Foundation
import PKI
package import StateStore

/// Issues the keys that machines are launched with.
package struct MachineKeyIssuer {
    private let keyring: Keyring
    private let authority: Keyset
    private let now: Date

    package init(_ secrets: ClusterSecrets, now: Date) async throws {
        keyring = secrets.keyring
        authority = try await secrets.keyset(KeysetName.kubernetes).keyset
        self.now = now
    }

    package func key(of machine: ResolvedMachine) throws -> MachineKey {
        var key = try keyring.key(ofMachine: machine.name, with: keyring.key(of: SecretReader(machine.role)))
        guard machine.role == .node else { return key }
        key.joinCertificate = try CertificateIssuer(keyset: authority).joinCertificate(of: machine.name, now: now)
        return key
    }
}
