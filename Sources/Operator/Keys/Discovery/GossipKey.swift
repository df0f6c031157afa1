// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
import StateStore

/// The secret that encrypts a cluster's gossip, which an update creates for both roles.
package struct GossipKey {
    let cluster: ResolvedCluster
    let repository: ClusterRepository

    package init(cluster: ResolvedCluster, repository: ClusterRepository) {
        self.cluster = cluster
        self.repository = repository
    }

    private static let name = SecretStore.fileName(NodeConfig.gossipSecret)
    private var secrets: SecretStore {
        SecretStore(store: repository.store, layout: ClusterLayout(clusterName: cluster.name))
    }

    /// Whether the cluster gossips; one that was built without does not start to because of its name.
    package func isUsed() async throws -> Bool {
        if let stated = cluster.cluster.metadata.annotations[Cluster.gossipAnnotation] { return stated == "true" }
        guard cluster.name.hasSuffix(".k8s.local"), cluster.cluster.spec.topology?.dns?.type != .unpublished else {
            return false
        }
        return try await CurrentConfiguration(of: cluster.name, in: repository)?.nodes.values.contains {
            $0.usesGossip == true
        } ?? true
    }

    /// The roles that need the key and lack it.
    func lacking() async throws -> [SecretReader] {
        var readers: [SecretReader] = []
        for reader in try await isUsed() ? [SecretReader.controlPlane, .node] : []
        where try await !secrets.has(Self.name, for: reader) { readers.append(reader) }
        return readers
    }

    /// The second role gets the key of the first, whoever has written that.
    func create(with keyring: Keyring) async throws {
        for reader in try await lacking() {
            let other = try await secrets.read(
                Self.name,
                of: reader == .node ? .controlPlane : .node,
                with: keyring.key(of: .admin)
            )
            let key = other?.bytes ?? Array((0..<32).map { _ in UInt8.random(in: .min ... .max) }.sha256.utf8)
            do {
                try await secrets.write(key, as: Self.name, for: reader, keyring: keyring, when: .absent)
            } catch StoreError.conflict {}
        }
    }
}
