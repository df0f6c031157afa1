// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
package import Foundation

/// Gives a cluster that is about to be declared its keyring.
package enum KeyringCreation {
    /// Does nothing unless the declaration is that of a new cluster; `line` is told where the keyring is.
    package static func begin(
        for declaration: Declaration,
        in repository: ClusterRepository,
        isShared choice: Bool? = nil,
        now: Date,
        line: (String) -> Void,
        note: (String) -> Void
    ) async throws {
        guard let cluster = declaration.cluster else { return }
        let name = declaration.clusterName
        if choice == true { try KeyringMove(of: name, in: repository).refuseNamedFile() }
        let vault = repository.sharedKeyrings
        let isDefault = vault != nil && [nil, cluster.spec.cloudProvider].contains(vault?.cloud)
        let advice = try await repository.beginKeyring(of: name, now: now, isShared: choice ?? isDefault)
        guard !advice.isEmpty else { return }
        for text in advice + [""] { line(text) }
        if let exposure = await repository.keyringExposure(of: cluster, declaration.groups) {
            note("warning: \(exposure)")
        }
    }
}
