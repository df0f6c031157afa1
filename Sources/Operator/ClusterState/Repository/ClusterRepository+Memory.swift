// SPDX-License-Identifier: Apache-2.0
import Core
package import StateStore

/// What this operator's machine knows about a cluster, whatever the store says now.
extension ClusterRepository {
    func memory(of cluster: String) async throws -> OperatorFiles.Memory {
        if let snapshotStore, snapshotStore.cluster == cluster { return snapshotStore.known.memory }
        let location = keyringPlace(of: cluster)
        guard let own = location.own, let keyring = try await location.available() else { return .init() }
        return try own.memory(for: keyring)
    }

    package func remember(of cluster: String, _ change: (inout OperatorFiles.Memory) -> Void) async throws {
        let location = keyringPlace(of: cluster)
        guard let own = location.own, let keyring = try await location.available() else { return }
        try own.remember(for: keyring, change)
    }

    package func remember(_ manifest: GenerationManifest) async throws {
        try await remember(of: manifest.cluster) {
            if manifest.generation > $0.newest?.generation ?? 0 { $0.newest = manifest }
        }
    }

    /// The newest generation that was seen in the store, or that is there now.
    package func newestKnown(of cluster: String) async throws -> GenerationManifest? {
        let seen = try await memory(of: cluster).newest
        let current = try await unlessDamaged { try await generations(of: cluster).current().manifest }
        return current?.generation ?? 0 > seen?.generation ?? 0 ? current : seen
    }

    /// Changes keysets or secrets, and remembers the objects that this replaces.
    package func superseding(in cluster: String, _ change: () async throws -> Void) async throws {
        let before = Set(try await sealedDigests(of: cluster).values)
        try await change()
        let gone = before.subtracting(try await sealedDigests(of: cluster).values)
        try await remember(of: cluster) { $0.superseded.formUnion(gone) }
    }

    /// The replaced objects that are in the store again, with their digests.
    package func superseded(in cluster: String) async throws -> [StoreKey: String] {
        let superseded = try await memory(of: cluster).superseded
        return superseded.isEmpty ? [:] : try await sealedDigests(of: cluster).filter { superseded.contains($1) }
    }

    /// Those among some objects that this operator has replaced or deleted.
    package func superseded(among objects: [StoreKey: [UInt8]], of cluster: String) async throws -> [StoreKey] {
        let superseded = try await memory(of: cluster).superseded
        return objects.filter { ProtectedObject(at: $0) == .secret && superseded.contains($1.sha256) }.keys.sorted()
    }

    private func sealedDigests(of cluster: String) async throws -> [StoreKey: String] {
        let layout = ClusterLayout(clusterName: cluster)
        let keys = try await store.list(layout.secrets(for: .controlPlane)) + store.list(layout.secrets(for: .node))
        return try await authenticated.base.read(keys.filter { ProtectedObject(at: $0) == .secret }).mapValues(
            \.bytes.sha256
        )
    }

    /// The keyring, unless it is a copy from before the last change of keys, which would undo that change.
    ///
    /// The recovery keyring is always such a copy, and catches up instead; a preview leaves its file as it is.
    @discardableResult
    package func currentKeyring(of cluster: String, isPreview: Bool = false) async throws -> Keyring {
        let own = try await keyringPlace(of: cluster).existing()
        var keyring = own
        for reader in ReaderKeyList.roles {
            keyring = try await ReaderKeyList(reader: reader, store: store, keyring: keyring).newer() ?? keyring
        }
        if keyring.isRecovering {
            if keyring != own, !isPreview { try await changeKeyring(of: cluster) { $0.adoptReaders(of: keyring) } }
            return keyring
        }
        guard try await newestKnown(of: cluster)?.keyringRevision ?? 0 <= keyring.revision ?? 0, keyring == own else {
            throw CommandFailure(
                "this copy of the keyring of \(cluster) is older than the one that last changed its keys",
                remedy: "get the current one from the operator who changed them"
                    + (sharedKeyrings == nil ? "" : "; a shared keyring may show a change only after some minutes")
            )
        }
        return keyring
    }
}
