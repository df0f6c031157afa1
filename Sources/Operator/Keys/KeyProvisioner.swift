// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
package import Foundation
import PKI
package import StateStore

/// Creates the keys and secrets that every cluster needs, each only once.
package struct KeyProvisioner {
    let repository: ClusterRepository
    let cluster: ResolvedCluster
    let now: Date

    package init(repository: ClusterRepository, cluster: ResolvedCluster, now: Date) {
        self.repository = repository
        self.cluster = cluster
        self.now = now
    }

    private var layout: ClusterLayout { ClusterLayout(clusterName: cluster.name) }
    private var store: any StateStore { repository.store }
    private var gossipKey: GossipKey { GossipKey(cluster: cluster, repository: repository) }
    private var place: KeyringLocation { repository.keyringPlace(of: layout.clusterName) }

    /// The keyring; `nil` before it is created.
    package func keyring() async throws -> Keyring? { try await place.load()?.keyring }

    /// The names of everything still to create, such as `keyset/etcd-clients-ca`, sorted.
    ///
    /// - Parameter mine: The cluster's secrets; `nil` before it has a keyring.
    /// - Returns: Nothing if the cluster has all its keys.
    /// - Throws: ``Failure`` `keyset-lost` if the store has lost a keyset, or has only an older copy.
    package func missing(among mine: ClusterSecrets?) async throws -> [String] {
        let gossip = try await gossipKey.lacking().isEmpty ? [] : ["secret/\(NodeConfig.gossipSecret)"]
        guard let mine else {
            return (["keyring"] + gossip + KeysetName.controlPlane.map { "keyset/\($0)" })
                .sorted()
        }
        let keyring = mine.keyring
        let keysets = try await mine.keysets()
        var names = gossip + Self.missing(from: keysets).map { "keyset/\($0)" }
        names += try await unpublished(keysets).map { "keyset/\($0.name) certificates" }
        if try await trust() != keyring.trust { names.append("keyset/signing certificates") }
        names += try await ReaderKeyList.outdated(in: store, by: keyring).map { "keyset/\($0.reader.keyset) list" }
        if keyring.requiresMachineKeys != true { names.append("requirement of machine keys") }
        if try await !endpoints().isPrepared() { names.append("discovery") }
        if keyring.requiresCodes != true { names.append("authentication codes") }
        return names.sorted()
    }

    /// Creates what is missing; keys are only written where none exist, so that concurrent updates end up with the
    /// same.
    ///
    /// - Throws: As ``missing(among:)``.
    package func create() async throws -> Keyring {
        let keyring = try await place.create(now: now)
        let mine = try await secrets(keyring)
        let missing = Self.missing(from: try await mine.keysets())
        try await publishTrust(mine)
        try await Self.once { try await repository.requireCodes(of: layout.clusterName) }
        for name in missing { try await Self.once { try await mine.write(try generate(name), when: .absent) } }
        // An interrupted run may have written only the sealed part of a keyset.
        for keyset in try await unpublished(mine.keysets()) { try await mine.publish(keyset) }
        for list in try await ReaderKeyList.outdated(in: store, by: keyring) { try await list.publish() }
        try await endpoints().prepare()
        try await gossipKey.create(with: keyring)
        if keyring.requiresMachineKeys != true { try await repository.requireMachineKeys(of: cluster.name) }
        return try await place.existing()
    }

    private func endpoints() throws -> APIEndpoints { try APIEndpoints(store: store, layout: layout) }
    package func secrets(_ keyring: Keyring) async throws -> ClusterSecrets {
        try await ClusterSecrets(store: store, layout: layout, keyring: keyring)
    }

    /// The names of the keysets that are still to create.
    private static func missing(from keysets: [String: Keyset]) -> [String] {
        KeysetName.controlPlane.filter { keysets[$0] == nil }
    }

    /// The keysets whose public part is missing or outdated; it is never newer, because an older keyset counts as lost.
    private func unpublished(_ keysets: [String: Keyset]) async throws -> [Keyset] {
        var unpublished: [Keyset] = []
        for (name, keyset) in keysets.sorted(by: { $0.key < $1.key }) {
            let wanted = try ClusterSecrets.encoded(keyset.publicPart)
            if try await store.read(layout.keyset(name))?.bytes != wanted { unpublished.append(keyset) }
        }
        return unpublished
    }

    /// The published trusted keys, for commands without the keyring; `nil` if they are missing or damaged.
    private func trust() async throws -> [TrustedKey]? {
        try await store.read(layout.trust()).flatMap {
            try? JSONDecoder().decode([TrustedKey].self, from: Data($0.bytes))
        }
    }

    /// Publishes the trusted keys, for commands without the keyring.
    ///
    /// - Throws: ``KeyringError/damaged(reason:)`` if the cluster uses a different keyring.
    private func publishTrust(_ mine: ClusterSecrets) async throws {
        let trusted = mine.keyring.trust
        guard try await trust() != trusted else { return }
        guard try await !mine.isForeign() else {
            throw KeyringError.damaged(reason: "the secrets of \(layout.clusterName) are sealed to a different keyring")
        }
        let condition = try await store.read(layout.trust()).map { WriteCondition.version($0.version) } ?? .absent
        let bytes = try ClusterSecrets.encoded(trusted)
        try await Self.once { try await store.write(bytes, to: layout.trust(), when: condition) }
    }

    private static func once(_ write: () async throws -> Void) async throws {
        do { try await write() } catch StoreError.conflict {}
    }

    private func generate(_ name: String) throws -> Keyset {
        name == KeysetName.serviceAccount
            ? KeysetGenerator.bareKey(name: name, now: now)
            : try KeysetGenerator.certificateAuthority(name: name, commonName: name, now: now, years: 10)
    }
}
