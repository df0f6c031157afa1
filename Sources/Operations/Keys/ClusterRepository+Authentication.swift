// SPDX-License-Identifier: Apache-2.0
import Core
import StateStore

extension ClusterRepository {
    /// Accepts the specs, keysets and secrets as they are, once, and requires an authentication code from then on.
    func requireCodes(of cluster: String) async throws {
        let location = keyringPlace(of: cluster)
        guard var found = try await location.load(), found.keyring.requiresCodes != true else { return }
        for key in try await writtenByOperators(of: cluster) {
            guard let object = try await authenticated.base.read(key), !ObjectAuthenticator.hasCode(object.bytes) else {
                continue
            }
            // Whoever was faster has added a code as well.
            do { try await store.write(object.bytes, to: key, when: .version(object.version)) } catch StoreError
                .conflict
            {}
        }
        found.keyring.requiresCodes = true
        try await location.save(found.keyring, over: found)
    }

    /// One failure for each object that was altered or forged, except for those of backups, which count as damaged.
    func forgeries(of cluster: String) async throws -> [Failure] {
        let etcd = try await store.list(ClusterLayout(clusterName: cluster).etcd())
        let keys = try await writtenByOperators(of: cluster) + etcd.filter { !$0.parts.contains("backups") }
        return try await store.read(keys).filter { $1.isRejected }.keys.sorted().map {
            Failure(rejecting: $0, in: store)
        }
    }

    private func writtenByOperators(of cluster: String) async throws -> [StoreKey] {
        let layout = ClusterLayout(clusterName: cluster)
        let secrets = try SecretReader.allCases.map { try layout.secrets(for: $0) }
        var keys: [StoreKey] = []
        for prefix in try [layout.declared(), layout.keysets()] + secrets { keys += try await store.list(prefix) }
        return keys.filter { ProtectedObject(at: $0) != nil }
    }
}

extension Failure {
    /// The failure for an object that an `AuthenticatedStore` has rejected.
    init(rejecting key: StoreKey, in store: any StateStore) {
        let otherwise =
            ProtectedObject(at: key) == .spec ? "write it again with kopslite replace --force -f FILE" : "move it away"
        self.init(
            .permanent,
            code: "object-forged",
            "\(store.url)/\(key) is refused: \(StoredObject.rejection)",
            hint: "check that you use the right keyring, and who can write to the store; then restore the object from a"
                + " backup, or \(otherwise)"
        )
    }
}
