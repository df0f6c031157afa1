// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Etcd
import EtcdRecords
import Foundation
import Keys
import StateStore

/// What the store has of a cluster when an update is planned.
struct StoredCluster {
    let board: StatusBoard
    let standing: GenerationHealth
    let inForce: CurrentConfiguration?
    /// The operator's keyring as its file has it, and as the store's newest keys complete it.
    let ownKeyring, keyring: Keyring?
    let secrets: ClusterSecrets?
    /// The keys and secrets still to create.
    let missing: [String]
    let etcdRecords: [String: ClusterRecord]

    init(_ cluster: ResolvedCluster, in repository: ClusterRepository, now: Date) async throws {
        let provisioner = KeyProvisioner(repository: repository, cluster: cluster, now: now)
        ownKeyring = try await provisioner.keyring()
        // Before anything else pins the head, which would look like a rollback beside reports that are newer.
        board = try await StatusBoard.read(of: cluster.name, in: repository.store)
        standing = try await repository.standing(of: cluster.name, beside: board)
        var secrets: ClusterSecrets? = if let ownKeyring { try await provisioner.secrets(ownKeyring) } else { nil }
        missing = try await provisioner.missing(among: secrets)
        keyring = ownKeyring == nil ? nil : try await repository.currentKeyring(of: cluster.name, isPreview: true)
        if let keyring { secrets?.keyring = keyring }
        self.secrets = secrets
        etcdRecords = try await Self.etcdRecords(of: cluster, in: repository.store)
        inForce = try await CurrentConfiguration(of: cluster.name, in: repository)
    }

    /// The membership records that are not damaged, by etcd cluster.
    static func etcdRecords(
        of cluster: ResolvedCluster,
        in store: any StateStore
    ) async throws -> [String: ClusterRecord] {
        var records: [String: ClusterRecord] = [:]
        for etcd in cluster.cluster.spec.etcdClusters {
            let place = EtcdPlace(cluster.name, etcd.name, in: store)
            records[etcd.name] = try await place.intact(.record)?.value
        }
        return records
    }
}
