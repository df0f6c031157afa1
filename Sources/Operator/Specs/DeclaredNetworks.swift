// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
package import Core

/// The networks that the clusters of a store have taken.
package struct DeclaredNetworks {
    private let repository: ClusterRepository

    package init(in repository: ClusterRepository) { self.repository = repository }

    /// The networks of all other clusters.
    package func networks(besides name: String) async throws -> [IPv4CIDR] {
        var networks: [IPv4CIDR] = []
        for other in try await repository.names() where other != name {
            // A spec that cannot be read must not block the others.
            do {
                guard let declared = try await repository.cluster(other) else { continue }
                let completed = declared.completed(with: [], by: repository.providers.of(declared))
                if let network = completed.spec.networkCIDR { networks.append(network) }
            } catch is CommandFailure {}
        }
        return networks
    }
}
