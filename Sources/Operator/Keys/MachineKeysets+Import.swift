// SPDX-License-Identifier: Apache-2.0
package import ClusterState
import Core
import PKI
import StateStore

extension MachineKeysets {
    /// Writes a keyset that the store has lost, and reports what became of it.
    package func restore(_ name: String, to secrets: ClusterSecrets, progress: (String) -> Void) async throws {
        do {
            _ = try await secrets.keyset(name)
            return progress("Unchanged keypair \(name)")
        } catch let failure as Failure where ["keyset-lost", "keyset-missing"].contains(failure.code) {}
        let place = try secrets.layout.secret(name, for: .controlPlane)
        let there = try await secrets.store.read(place).map { WriteCondition.version($0.version) } ?? .absent
        let usage = KeysetUsage(store: secrets.store, layout: secrets.layout)
        let keyset = try self.keyset(
            name,
            published: try await usage.publicPart(of: name),
            revision: secrets.revisions[name] ?? 0,
            of: secrets.layout.clusterName
        )
        try await secrets.write(keyset, when: there)
        for pair in keyset.pairs where pair.privateKey == nil && pair.isDistrusted != true {
            progress(
                "Keypair \(pair.id) of \(name) stays trusted but cannot sign: \(origin) does not have its"
                    + " private key"
            )
        }
        progress("Imported keypair \(name)/\(keyset.primary)")
    }
}
