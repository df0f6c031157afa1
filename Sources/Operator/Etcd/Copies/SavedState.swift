// SPDX-License-Identifier: Apache-2.0
package import ClusterState
import Core
package import EtcdRecords
package import Foundation
package import StateStore

/// All that a store has of a cluster and that neither its machines nor an update can make again, except for etcd's data.
package struct SavedState: Codable, Sendable {
    /// The URL of the store, without options.
    package let store: String
    /// When it was saved, in seconds since 1970.
    package let time: Int
    package let generation: Int
    /// The manifest of that generation as it was published.
    private let manifest: Data
    private let published: [String: Data]
    /// The keys, the secrets and the records beside them as they were stored, by their place below the cluster's folder.
    private let stored: [String: Data]
    /// The backup that follows in a ``BackupFile``.
    package var backup: BackupRecord?

    /// Saves the current generation, and leaves out the specs that were never published.
    ///
    /// - Throws: ``Failure`` `object-forged`, `keyset-lost`; ``GenerationError``, ``StoreError``.
    package init(of cluster: String, in repository: ClusterRepository, now: Date) async throws {
        let layout = ClusterLayout(clusterName: cluster)
        let base = repository.authenticated.base
        let keyring = try await repository.keyringPlace(of: cluster).existing()
        let current = try await repository.generations(of: cluster).current()
        guard let list = try await base.read(layout.manifest(current.number))?.bytes, list.sha256 == current.digest
        else {
            throw GenerationError.manifestMissing(cluster: cluster, generation: current.number)
        }
        try await repository.refuseLostKeysets(of: cluster)
        var keys = try await repository.writtenByOperators(of: cluster).filter { $0.parts[1] != "spec" }
        keys += try [layout.trust(), layout.account()]
        var objects: [String: Data] = [:]
        for (key, object) in try await base.read(keys) {
            if keyring.requiresCodes == true, let reader = Self.writer(of: key),
                !keyring.authentication(by: reader).accepts(object.bytes, at: key)
            {
                throw Failure(rejecting: key, in: base)
            }
            objects[key.parts.dropFirst().joined(separator: "/")] = Data(object.bytes)
        }
        store = String(base.url.prefix { $0 != "?" })
        time = Int(now.timeIntervalSince1970)
        generation = current.number
        manifest = Data(list)
        published = try await current.objects().mapValues { Data($0) }
        stored = objects
    }

    package var name: RecoveryCopyName { RecoveryCopyName(generation: generation, time: time) }
    package var objects: [String: [UInt8]] { published.mapValues { [UInt8]($0) } }
    package var manifestDigest: String { manifest.sha256 }

    /// The objects of a store that has this state, in the order in which they are written; the cluster's spec is last.
    ///
    /// What the keyring's current keys still accept stays byte for byte, so that machines see no change.
    package func entries(
        for keyring: Keyring,
        in url: String,
        dropsBackupStores: Bool
    ) throws -> [(key: StoreKey, bytes: [UInt8])] {
        let layout = ClusterLayout(clusterName: keyring.cluster)
        var entries = try objects.sorted { $0.key < $1.key }.map { (try layout.object($0, in: generation), $1) }
        entries.append((try layout.manifest(generation), [UInt8](manifest)))
        for (path, bytes) in stored.sorted(by: { $0.key < $1.key }) {
            let key = try StoreKey("\(keyring.cluster)/\(path)")
            // In another store, the cluster may be built in another account.
            if try key == layout.account(), !url.hasPrefix("\(store)?"), url != store { continue }
            entries.append((key, try renewed([UInt8](bytes), at: key, for: keyring)))
        }
        let head = try GenerationHead(
            cluster: keyring.cluster,
            generation: generation,
            manifest: manifestDigest,
            signers: keyring.signing
        )
        entries.append((try layout.head(), try encodeForStore(head)))
        let last = try layout.cluster()
        let specs = try objects.filter { $0.key.hasPrefix("spec/") }.sorted { $0.key < $1.key }.map { path, bytes in
            let key = try StoreKey("\(keyring.cluster)/\(path)")
            let spec = dropsBackupStores && key == last ? try Self.withoutBackupStores(bytes) : bytes
            return (key, try authenticator(.admin, keyring).adding(to: spec, at: key))
        }
        return entries + specs.filter { $0.0 != last } + specs.filter { $0.0 == last }
    }

    private static func withoutBackupStores(_ cluster: [UInt8]) throws -> [UInt8] {
        var document = try JSONValue(parsing: cluster)
        guard var clusters = document["spec"]?["etcdClusters"]?.array else { return cluster }
        for index in clusters.indices { clusters[index]["backups"]?["backupStore"] = .none }
        document["spec"]?["etcdClusters"] = .array(clusters)
        return try encodeForStore(document)
    }

    /// Who authenticates an object; `nil` if nobody does.
    private static func writer(of key: StoreKey) -> SecretReader? {
        ProtectedObject(at: key).map { $0 == .addresses ? .controlPlane : .admin }
    }

    private func authenticator(_ reader: SecretReader, _ keyring: Keyring) throws -> ObjectAuthenticator {
        ObjectAuthenticator(try keyring.primaryKey(of: reader), after: generation)
    }

    /// An object for the keys that a rotation may have brought since it was saved.
    private func renewed(_ bytes: [UInt8], at key: StoreKey, for keyring: Keyring) throws -> [UInt8] {
        guard let writer = Self.writer(of: key) else { return bytes }
        let isAuthentic = keyring.authentication(by: writer).accepts(bytes, at: key)
        guard ProtectedObject(at: key) == .secret, let reader = SecretReader(rawValue: key.parts[2]),
            let secret = try? JSONDecoder().decode(SealedSecret.self, from: Data(bytes))
        else { return isAuthentic ? bytes : try authenticator(writer, keyring).adding(to: bytes, at: key) }
        let admin = try keyring.key(of: .admin)
        let readers = [admin] + (reader == .admin ? [] : keyring.keys(of: reader))
        if isAuthentic, Set(secret.boxes.map(\.key)) == Set(readers.map(\.id)) { return bytes }
        let sealed = try SealedSecret(secret.open(at: key, with: admin), at: key, to: readers.map(\.recipient))
        return try authenticator(writer, keyring).adding(to: encodeForStore(sealed), at: key)
    }
}
