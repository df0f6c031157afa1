// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Foundation
import StateStore

extension Generation {
    /// The configuration of control-plane machines, which is the same for etcd in all groups; `nil` if there are none.
    ///
    /// - Throws: `GenerationError`, `StoreError`.
    package func controlPlane() async throws -> ControlPlaneConfig? { try await controlPlaneNode()?.controlPlane }

    /// The full configuration of one control-plane group; `nil` if there is none.
    ///
    /// - Throws: `GenerationError`, `StoreError`.
    package func controlPlaneNode() async throws -> NodeConfig? {
        for name in manifest.objects.keys.sorted() where name.hasPrefix("nodes/") {
            let bytes = try await object(named: name)
            let config = try? JSONDecoder().decode(NodeConfig.self, from: Data(bytes))
            if config?.controlPlane != nil { return config }
        }
        return nil
    }
}
