// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
package import Foundation
package import PKI
package import StateStore

/// What a generation publishes about the cluster's keys; none of it is secret.
package struct PublishedKeys: Sendable, Equatable {
    /// The trusted CA certificates by keyset name.
    package var authorities: [String: String] = [:]
    /// The ID of the signing keypair by keyset name.
    package var signingPairs: [String: String] = [:]
    /// The IDs of the trusted keypairs by keyset name.
    package var trustedPairs: [String: [String]] = [:]
    /// The revisions of the changed keysets by name.
    package var keysetRevisions: [String: Int] = [:]
    /// The certificate of the CA that signs kubelets' certificates, PEM.
    package var kubeletSigner: String?
    /// The names of operators' secrets by role.
    package var secrets: [InstanceRole: [String]] = [:]
    /// The SHA-256 of each sealed object by name, by role.
    package var secretDigests: [InstanceRole: [String: String]] = [:]
    /// Who can open sealed backups of etcd.
    package var backupRecipients: [BackupRecipient] = []
    /// As in `NodeConfig`.
    package var hasMachineKeys: Bool?
    /// As in `NodeConfig`.
    package var readerKeys: [String]?
    /// As in `NodeConfig`.
    package var endpointKeys: [Data]?

    package init() {}
}

/// A cluster's keysets and secrets, opened with its keyring.
package struct ClusterSecrets {
    package let store: any StateStore
    package let layout: ClusterLayout
    package var keyring: Keyring

    /// The keysets that machines use, each with its newest known revision.
    package let revisions: [String: Int]

    package init(store: any StateStore, layout: ClusterLayout, keyring: Keyring) async throws {
        self.store = store
        self.layout = layout
        self.keyring = keyring
        // A change is sealed before it is published, so the revisions have to be read before the keysets.
        revisions = try await KeysetUsage(store: store, layout: layout).revisions()
    }

    private var secrets: SecretStore { SecretStore(store: store, layout: layout) }

    private var usage: KeysetUsage { KeysetUsage(store: store, layout: layout) }

    /// A keyset with its private keys, and its version.
    ///
    /// - Throws: ``Failure`` `keyset-missing` if the cluster was never updated, `keyset-lost` if the store has lost a
    ///   keyset that machines use, or has only an older copy.
    package func keyset(_ name: String) async throws -> (keyset: Keyset, version: ObjectVersion) {
        switch try await state(of: name) {
        case .whole(let keyset, let version): return (keyset, version)
        case .lost(let cause): throw await usage.loss(of: [name], cause: cause)
        case .missing:
            throw Failure(
                .permanent,
                code: "keyset-missing",
                "\(layout.clusterName) has no keyset \(name) yet",
                hint: "kopslite update cluster \(layout.clusterName) --yes"
            )
        }
    }

    /// All keysets that have been created, by name, with their private keys.
    ///
    /// - Throws: ``Failure`` `keyset-lost`, which names all that are lost.
    package func keysets() async throws -> [String: Keyset] {
        var keysets: [String: Keyset] = [:]
        var lost: [(name: String, cause: (any Error)?)] = []
        for name in KeysetName.controlPlane {
            switch try await state(of: name) {
            case .whole(let keyset, _): keysets[name] = keyset
            case .lost(let cause): lost.append((name, cause))
            case .missing: continue
            }
        }
        guard let first = lost.first else { return keysets }
        throw await usage.loss(of: lost.map(\.name), cause: lost.count == 1 ? first.cause : nil)
    }

    private enum KeysetState {
        case whole(Keyset, ObjectVersion)
        /// It was never created.
        case missing
        /// Machines use it, but its private keys are missing, damaged or older.
        case lost((any Error)?)
    }

    private func state(of name: String) async throws -> KeysetState {
        let place = try layout.secret(name, for: .controlPlane).description
        do {
            guard let found = try await secrets.read(name, of: .controlPlane, with: keyring.key(of: .admin)) else {
                return revisions[name] == nil ? .missing : .lost(nil)
            }
            try StoredFormat.check(found.bytes, of: place)
            guard let keyset = try? JSONDecoder().decode(Keyset.self, from: Data(found.bytes)) else {
                throw StoreError.corrupt(key: place, reason: "it is not a keyset in JSON")
            }
            guard keyset.revision ?? 0 >= revisions[name] ?? 0 else {
                throw StoreError.corrupt(key: place, reason: "it is an older copy, without the last change")
            }
            return .whole(keyset, found.version)
        } catch StoreError.corrupt(let key, let reason) {
            return .lost(StoreError.corrupt(key: key, reason: reason))
        } catch let error as KeyringError {
            guard try await !isForeign() else { throw error }
            return .lost(error)
        }
    }

    /// Whether the keyring belongs to another cluster or was replaced: there are secrets, but it opens none of them.
    package func isForeign() async throws -> Bool {
        let mine = try keyring.key(of: .admin).lineage.map(\.id)
        let store = try ClusterRepository(reopening: store).authenticated.base
        var sealed = 0
        for reader in [SecretReader.controlPlane, .node] {
            for (_, object) in try await store.read(store.list(layout.secrets(for: reader))) {
                guard let secret = try? JSONDecoder().decode(SealedSecret.self, from: Data(object.bytes)) else {
                    continue
                }
                if secret.boxes.contains(where: { mine.contains($0.key) }) { return false }
                sealed += 1
            }
        }
        return sealed > 0
    }

    /// Writes a keyset: first the sealed part for control-plane machines, then the public part.
    package func write(_ keyset: Keyset, when condition: WriteCondition) async throws {
        try await write(keyset, as: keyset.name, for: .controlPlane, when: condition)
        try await publish(keyset)
    }

    /// Writes the public part of a keyset.
    package func publish(_ keyset: Keyset) async throws {
        try await store.write(try Self.encoded(keyset.publicPart), to: layout.keyset(keyset.name), when: .always)
    }

    func write(
        _ value: some Encodable,
        as name: String,
        for reader: SecretReader,
        when condition: WriteCondition
    ) async throws {
        try await secrets.write(
            try Self.encoded(value),
            as: name,
            for: reader,
            keyring: keyring,
            when: condition
        )
    }

    /// The part of ``published()`` that only names sealed objects, and so is known before every keyset exists.
    package func sealed() async throws -> PublishedKeys {
        var keys = PublishedKeys()
        for role in InstanceRole.allCases {
            keys.secrets[role] = try await secrets.files(for: SecretReader(role))
            keys.secretDigests[role] = try await secrets.digests(for: SecretReader(role))
            for name in keys.secrets[role] ?? [] {
                let place = try layout.secret(SecretStore.fileName(name), for: SecretReader(role))
                if try await store.read(place)?.isRejected == true { throw Failure(rejecting: place, in: store) }
            }
        }
        return keys
    }

    /// What the next generation publishes about the keys.
    package func published() async throws -> PublishedKeys {
        // Read first: machines refuse what changes in the meantime, until it is published.
        var keys = try await sealed()
        keys.hasMachineKeys = keyring.requiresMachineKeys
        for name in KeysetName.controlPlane {
            let keyset = try await keyset(name).keyset
            if KeysetName.authorities.contains(name) { keys.authorities[name] = keyset.bundle }
            keys.signingPairs[name] = keyset.primary
            keys.trustedPairs[name] = keyset.trustedPairs.map(\.id)
            keys.keysetRevisions[name] = keyset.revision
            if name == KeysetName.kubernetes { keys.kubeletSigner = keyset.primaryPair?.certificate }
        }
        let trusted = keyring.keys(of: .controlPlane)
        keys.endpointKeys = try trusted.map { try $0.endpointKey }
        keys.backupRecipients = try ([keyring.key(of: .admin)] + trusted).map {
            BackupRecipient(reader: $0.reader.rawValue, publicKey: $0.publicKey)
        }
        if try keyring.key(of: .controlPlane).former != nil {
            let primary = try keyring.primaryKey(of: .controlPlane).id
            keys.readerKeys = [primary] + trusted.map(\.id).filter { $0 != primary }
        }
        return keys
    }

    package static func encoded(_ value: some Encodable) throws -> [UInt8] {
        try [UInt8](JSONEncoder.sorted(pretty: true).encode(value))
    }
}

extension SecretReader {
    /// The reader for machines of a role.
    package init(_ role: InstanceRole) {
        switch role {
        case .controlPlane: self = .controlPlane
        case .node: self = .node
        }
    }
}
