// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
package import StateStore

/// An operator's secret, which machines receive as a file.
package struct FileSecret {
    private let secret: String
    private let cluster: String
    private let repository: ClusterRepository

    package init(_ secret: String, of cluster: String, in repository: ClusterRepository) {
        self.secret = secret
        self.cluster = cluster
        self.repository = repository
    }

    /// kops' name for the secret with the API servers' keys.
    package static let encryptionConfig = "encryptionconfig"

    /// The name under which a cluster has that secret; `nil` unless it has brought one from kops.
    package static func importedEncryptionConfig(
        of cluster: String,
        in repository: ClusterRepository
    ) async throws -> String? {
        let name = WellKnownName.kopsEncryptionSecret
        return try await FileSecret(name, of: cluster, in: repository).holders().isEmpty ? nil : name
    }

    /// Opens the secret with the keyring.
    package func contents() async throws -> [UInt8] {
        let key = try await repository.currentKeyring(of: cluster).key(of: .admin)
        guard let reader = try await holders().first, let found = try await secrets.read(name, of: reader, with: key)
        else { throw CommandFailure("\(cluster) has no secret \(secret)") }
        return found.bytes
    }

    /// Seals the secret to some roles; returns those that had it before, and those among them that have lost it.
    package func write(
        _ bytes: [UInt8],
        for readers: [SecretReader],
        isForced: Bool
    ) async throws -> (held: [SecretReader], former: [SecretReader]) {
        let keyring = try await repository.currentKeyring(of: cluster)
        let held = try await holders()
        if secret == WellKnownName.kopsEncryptionSecret {
            guard readers == [.controlPlane], !held.isEmpty else {
                throw CommandFailure(
                    "\(secret) is the EncryptionConfiguration of a cluster that was taken over from kops",
                    remedy: held.isEmpty ? "choose another name" : "pass --for control-plane"
                )
            }
            _ = try EncryptionConfiguration(bytes)
        }
        guard held.isEmpty || isForced else {
            throw CommandFailure("\(cluster) already has a secret \(secret)", remedy: "replace it with --force")
        }
        try await DeletedSecret(secret, of: cluster, in: repository.store).note(keptBy: readers)
        let former = held.filter { !readers.contains($0) }
        try await repository.superseding(in: cluster) {
            for reader in readers {
                try await secrets.write(
                    bytes,
                    as: name,
                    for: reader,
                    keyring: keyring,
                    when: isForced ? .always : .absent
                )
            }
            // Otherwise the other role would keep receiving the old value.
            for reader in former { try await secrets.remove(name, for: reader) }
        }
        return (held, former)
    }

    /// The roles that have the secret; throws if none has, and machines do not use it either.
    package func existingReaders() async throws -> [SecretReader] {
        let readers = try await holders()
        let isInUse = try await CurrentConfiguration(of: cluster, in: repository)?.secrets.contains(secret) ?? false
        guard !readers.isEmpty || isInUse else {
            let others = try await secrets.files(for: .controlPlane) + secrets.files(for: .node)
            throw CommandFailure(
                "\(cluster) has no secret \(secret)",
                remedy: others.isEmpty ? nil : "list them with kopslite get secrets \(cluster)"
            )
        }
        return readers
    }

    package func delete(for readers: [SecretReader]) async throws {
        guard secret != WellKnownName.kopsEncryptionSecret else {
            throw CommandFailure(
                "without \(secret), the API servers could not read what they have encrypted with it",
                remedy:
                    "to change its keys, replace it with kopslite create secret \(secret) --name \(cluster) --for control-plane --force -f FILE"
            )
        }
        // Noted first: a secret that merely vanishes counts as lost.
        try await DeletedSecret(secret, of: cluster, in: repository.store).note()
        try await repository.superseding(in: cluster) {
            for reader in readers { try await secrets.remove(name, for: reader) }
        }
    }

    private var name: String { SecretStore.fileName(secret) }
    private var secrets: SecretStore {
        SecretStore(store: repository.store, layout: ClusterLayout(clusterName: cluster))
    }

    private func holders() async throws -> [SecretReader] {
        var readers: [SecretReader] = []
        for reader in [SecretReader.controlPlane, .node] where try await secrets.has(name, for: reader) {
            readers.append(reader)
        }
        return readers
    }
}
