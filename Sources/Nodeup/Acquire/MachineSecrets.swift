// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeOS
import PKI
import StateStore
import SystemPackage

/// The secrets of a machine's role, opened with the key that its cloud provided.
///
/// Only the objects that the generation names are accepted.
struct MachineSecrets {
    private let store: any StateStore
    private let layout: ClusterLayout
    private let role: InstanceRole
    private let key: ReaderKey
    /// The SHA-256 of each sealed object by name; `nil` if the generation does not name them.
    private let digests: [String: String]?

    init(store: any StateStore, layout: ClusterLayout, config: NodeConfig, key: ReaderKey) {
        self.store = store
        self.layout = layout
        self.key = key
        role = config.role
        digests = config.secretDigests
    }

    /// The keysets with their private keys: all of them on the control plane, none on workers.
    func keysets() async throws -> [String: Keyset] {
        guard role == .controlPlane else { return [:] }
        var keysets: [String: Keyset] = [:]
        for name in KeysetName.controlPlane { keysets[name] = try await read(name) }
        return keysets
    }

    /// The key for Secrets in etcd; it is derived, so that it cannot be lost apart from the keyring.
    var encryptionKey: String? { role == .controlPlane ? Self.encryptionKey(from: key.lineage[0]) : nil }

    /// Its successors, by the ID of their reader key.
    var laterEncryptionKeys: [String: String]? {
        guard key.former != nil else { return nil }
        return key.lineage.dropFirst().reduce(into: [String: String]()) { $0[$1.id] = Self.encryptionKey(from: $1) }
    }

    private static func encryptionKey(from key: ReaderKey) -> String {
        key.encryptionKey.base64EncodedString()
    }

    /// The operators' secrets with these names.
    func files(_ names: [String]) async throws -> [String: [UInt8]] {
        var files: [String: [UInt8]] = [:]
        for name in names {
            let remedy =
                "create it again: kopslite create secret \(name) --name \(layout.clusterName) --force -f FILE"
            files[name] = try await bytes(SecretStore.fileName(name), remedy: remedy)
        }
        return files
    }

    private func read<Value: Decodable>(_ name: String) async throws -> Value {
        let bytes = try await bytes(name)
        try StoredFormat.check(bytes, of: "the secret \(name)")
        do {
            return try JSONDecoder().decode(Value.self, from: Data(bytes))
        } catch {
            // The decoder's message could quote the secret.
            throw Failure(
                .permanent,
                code: "secret-damaged",
                "the secret \(name) in the state store \(store.url) cannot be parsed",
                hint: "nodeup and kopslite must be of the same release"
            )
        }
    }

    private func bytes(_ name: String, remedy: String? = nil) async throws -> [UInt8] {
        let secrets = SecretStore(store: store, layout: layout)
        guard let found = try await secrets.read(name, of: key.reader, with: key) else {
            throw Failure(
                .permanent,
                code: "secret-missing",
                "the secret \(name) of role \(key.reader.rawValue) is not in the state store \(store.url)",
                hint: remedy ?? "run `kopslite update cluster \(layout.clusterName) --yes`"
            )
        }
        if let digests, digests[name] != found.digest {
            throw Failure(
                .permanent,
                code: "secret-unpublished",
                "the secret \(name) of role \(key.reader.rawValue) in the state store \(store.url) is not the one"
                    + " that the current generation names",
                hint: "publish it with `kopslite update cluster \(layout.clusterName) --yes`"
            )
        }
        return found.bytes
    }

    /// Reads the key that the machine's cloud provided.
    ///
    /// - Throws: ``Failure`` `reader-key-missing`, `reader-key-damaged`.
    static func key(on node: any NodeReader) async throws -> ReaderKey {
        guard try await node.status(of: FilePath(ReaderKey.path)) != nil else {
            throw Failure(
                .permanent,
                code: "reader-key-missing",
                "\(ReaderKey.path) does not exist, so this machine cannot open the secrets of its role",
                hint: "the cloud creates it at launch; on bare metal, fill it with the output of"
                    + " `kopslite toolbox reader-key NAME --role ROLE`"
            )
        }
        do {
            let bytes = try await node.read(FilePath(ReaderKey.path))
            try StoredFormat.check(bytes, of: ReaderKey.path)
            return try ReaderKey(decoding: bytes)
        } catch let error as KeyringError {
            throw Failure(.permanent, code: "reader-key-damaged", "\(ReaderKey.path) cannot be used", cause: error)
        }
    }
}
