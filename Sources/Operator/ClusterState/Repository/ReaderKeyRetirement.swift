// SPDX-License-Identifier: Apache-2.0
package import StateStore

/// Rewrites what depends on a reader key that is about to be retired.
package struct ReaderKeyRetirement {
    private let repository: ClusterRepository

    package init(in repository: ClusterRepository) { self.repository = repository }

    /// Seals the secrets that a reader can open to the keys of a keyring, and to no others.
    package func reseal(for reader: SecretReader, to keyring: Keyring, as change: PendingChange) async throws {
        let layout = ClusterLayout(clusterName: keyring.cluster)
        let secrets = SecretStore(store: repository.store, layout: layout)
        try await repository.superseding(in: keyring.cluster) {
            for role in ReaderKeyList.roles where reader == role || reader == .admin {
                for name in try await secrets.names(for: role) {
                    guard let old = try await secrets.read(name, of: role, with: keyring.key(of: .admin)) else {
                        continue
                    }
                    try await secrets.write(
                        old.bytes,
                        as: name,
                        for: role,
                        keyring: keyring,
                        when: .version(old.version)
                    )
                    change.wrote(try layout.secret(name, for: role), over: old.stamp)
                }
            }
        }
    }

    /// Gives everything that a key has written the code of its successor in a keyring.
    package func replaceCodes(of key: ReaderKey, by keyring: Keyring) async throws {
        let (former, next) = (ObjectAuthenticator(key), ObjectAuthenticator(try keyring.key(of: key.reader)))
        for place in try await places(writtenBy: key.reader, of: keyring.cluster) {
            for triesLeft in (0..<8).reversed() {
                guard let object = try await repository.authenticated.base.read(place),
                    let bytes = next.replacing(former, in: object.bytes, at: place)
                else { break }
                do {
                    try await repository.authenticated.base.write(bytes, to: place, when: .version(object.version))
                    break
                } catch StoreError.conflict where triesLeft > 0 {}
            }
        }
    }

    private func places(writtenBy reader: SecretReader, of cluster: String) async throws -> [StoreKey] {
        let layout = ClusterLayout(clusterName: cluster)
        switch reader {
        case .admin:
            let notes = try await repository.store.list(layout.jobs()).filter { ProtectedObject(at: $0) != nil }
            return try await repository.writtenByOperators(of: cluster) + [layout.rollout()] + notes
        case .controlPlane:
            return try await repository.store.list(layout.etcd()).filter { ProtectedObject(at: $0) != nil } + [
                layout.addresses()
            ]
        case .node: return []
        }
    }
}
