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
        let change = try await pendingChange()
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
        let exists = CommandFailure("\(cluster) already has a secret \(secret)", remedy: "replace it with --force")
        for reader in held where !isForced {
            // An interrupted command is finished with the value that it has begun to write.
            guard change.unfinished != nil, readers.contains(reader),
                try await secrets.read(name, of: reader, with: keyring.key(of: .admin))?.bytes == bytes
            else { throw exists }
        }
        let audience = readers.count == 1 ? " --for \(readers[0].rawValue)" : ""
        let command =
            "kopslite create secret \(secret) -f FILE\(audience)\(isForced ? " --force" : "") --name \(cluster)"
        let current = FileSecret(secret, of: cluster, in: try repository.unpinned)
        try await change.run(writing: keys) {
            try await change.begin(finishedBy: command)
            if !isForced, change.unfinished == nil, try await !current.holders().isEmpty {
                try await change.withdraw()
                throw exists
            }
            try await current.replaceCopies(as: change, for: readers) { reader, condition in
                try await current.secrets.write(bytes, as: name, for: reader, keyring: keyring, when: condition)
            }
        }
        return (held, held.filter { !readers.contains($0) })
    }

    /// Writes the copies of some roles, and removes those of the others, which would keep receiving the old value.
    private func replaceCopies(
        as change: PendingChange,
        for readers: [SecretReader],
        write: (SecretReader, WriteCondition) async throws -> ObjectVersion? = { _, _ in nil }
    ) async throws {
        // Noted first: a secret that merely vanishes counts as lost.
        let note = DeletedSecret(secret, of: cluster, in: repository.store)
        try await change.overwrite(note.key) { try await note.note(keptBy: readers, when: $0) }
        try await repository.superseding(in: cluster) {
            for reader in Self.roles {
                let key = try ClusterLayout(clusterName: cluster).secret(name, for: reader)
                try await change.overwrite(key) { condition in
                    if readers.contains(reader) { return try await write(reader, condition) }
                    if condition != .absent { try await repository.store.remove(key, when: condition) }
                    return nil
                }
            }
        }
    }

    /// The roles that have the secret; throws if none has, and machines do not use it either.
    package func existingReaders() async throws -> [SecretReader] {
        let readers = try await holders()
        let isInUse = try await CurrentConfiguration(of: cluster, in: repository)?.secrets.contains(secret) ?? false
        let isUnfinished = try await pendingChange().unfinished != nil
        guard !readers.isEmpty || isInUse || isUnfinished else {
            let others = try await secrets.files(for: .controlPlane) + secrets.files(for: .node)
            throw CommandFailure(
                "\(cluster) has no secret \(secret)",
                remedy: others.isEmpty ? nil : "list them with kopslite get secrets \(cluster)"
            )
        }
        return readers
    }

    package func delete() async throws {
        guard secret != WellKnownName.kopsEncryptionSecret else {
            throw CommandFailure(
                "without \(secret), the API servers could not read what they have encrypted with it",
                remedy:
                    "to change its keys, replace it with kopslite create secret \(secret) --name \(cluster) --for control-plane --force -f FILE"
            )
        }
        let change = try await pendingChange()
        try await change.run(writing: keys) {
            try await change.begin(finishedBy: "kopslite delete secret \(secret) --name \(cluster) --yes")
            try await FileSecret(secret, of: cluster, in: repository.unpinned).replaceCopies(as: change, for: [])
        }
    }

    private static let roles = [SecretReader.controlPlane, .node]

    private func pendingChange() async throws -> PendingChange {
        try await PendingChange("secret \(secret)", of: cluster, in: repository)
    }

    private var keys: [StoreKey] {
        get throws {
            try Self.roles.map { try ClusterLayout(clusterName: cluster).secret(name, for: $0) }
                + [DeletedSecret(secret, of: cluster, in: repository.store).key]
        }
    }

    private var name: String { SecretStore.fileName(secret) }
    private var secrets: SecretStore {
        SecretStore(store: repository.store, layout: ClusterLayout(clusterName: cluster))
    }

    private func holders() async throws -> [SecretReader] {
        var readers: [SecretReader] = []
        for reader in Self.roles where try await secrets.has(name, for: reader) {
            readers.append(reader)
        }
        return readers
    }
}
