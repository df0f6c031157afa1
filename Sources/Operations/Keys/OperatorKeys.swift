// SPDX-License-Identifier: Apache-2.0
import StateStore

/// Finds an operator's keys for each cluster in a store.
actor OperatorKeys: AuthenticationKeys {
    private let store: any StateStore
    private let keyringFile: String?
    /// By cluster; only for the parts of a keyring that never change.
    private var known: [String: Keyring] = [:]

    init(store: any StateStore, keyringFile: String?) {
        self.store = store
        self.keyringFile = keyringFile
    }

    nonisolated func location(of cluster: String) -> KeyringLocation {
        KeyringLocation(file: keyringFile, store: store, layout: ClusterLayout(clusterName: cluster))
    }

    func key(of writer: SecretReader, toRead place: StoreKey) async throws -> ReaderKey? {
        let keyring = try await keyring(of: place.parts[0])
        return writer != .admin || keyring?.requiresCodes == true ? try keyring?.key(of: writer) : nil
    }

    func key(of writer: SecretReader, toWrite place: StoreKey) async throws -> ReaderKey? {
        if let keyring = try await keyring(of: place.parts[0]) { return try keyring.key(of: writer) }
        let location = location(of: place.parts[0])
        // A cluster has no keyring before its first update, and etcd without Kubernetes never has one.
        guard try await !store.list(location.layout.secrets(for: .controlPlane)).isEmpty else { return nil }
        return try await location.existing().key(of: writer)
    }

    private func keyring(of cluster: String) async throws -> Keyring? {
        if let keyring = known[cluster] { return keyring }
        guard let keyring = try await location(of: cluster).available() else { return nil }
        if keyring.requiresCodes == true { known[cluster] = keyring }
        return keyring
    }
}
