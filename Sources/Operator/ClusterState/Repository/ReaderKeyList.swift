// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
package import StateStore

/// The IDs of a role's reader keys in the store, from which an older copy of the keyring learns of a rotation.
package struct ReaderKeyList {
    private struct Document: Codable, Equatable {
        var keys: [String]
        var pending: String?
    }

    static let roles = [SecretReader.controlPlane, .node]
    /// More rotations than any cluster has.
    private static let limit = 1000

    package let reader: SecretReader
    let store: any StateStore
    let keyring: Keyring

    package init(reader: SecretReader, store: any StateStore, keyring: Keyring) {
        self.reader = reader
        self.store = store
        self.keyring = keyring
    }

    private var place: StoreKey {
        get throws { try ClusterLayout(clusterName: keyring.cluster).keyset(reader.keyset) }
    }
    private var own: Document {
        Document(keys: keyring.keys(of: reader).map(\.id), pending: reader == .controlPlane ? keyring.pending : nil)
    }

    /// The lists that lack a rotation, because it was interrupted after the keyring had changed.
    package static func outdated(in store: any StateStore, by keyring: Keyring) async throws -> [Self] {
        var lists: [Self] = []
        for reader in roles where try keyring.key(of: reader).issuer != nil {
            let list = Self(reader: reader, store: store, keyring: keyring)
            if try await list.read() != list.own, try await list.newer() == nil { lists.append(list) }
        }
        return lists
    }

    package func publish() async throws { try await store.write(encodeForStore(own), to: place, when: .always) }

    /// The keyring with the keys that the store names, if those are newer; an old copy of the list has no effect.
    func newer() async throws -> Keyring? {
        guard let named = try await read(), named != own else { return nil }
        var future = keyring
        while future.keys(of: reader).last?.id != named.keys.last {
            guard future.readers.count < Self.limit else { return nil }
            future.readers.append(try future.nextKey(of: reader))
        }
        for key in future.keys(of: reader) where !named.keys.contains(key.id) { future.retire(key) }
        let undoesPromotion = named.keys == own.keys && named.pending != nil
        guard future.keys(of: reader).map(\.id) == named.keys, !undoesPromotion else { return nil }
        if reader == .controlPlane { future.pending = named.pending }
        return future
    }

    private func read() async throws -> Document? {
        guard let bytes = try await store.read(place)?.bytes else { return nil }
        try StoredFormat.check(bytes, of: place)
        return try? JSONDecoder().decode(Document.self, from: Data(bytes))
    }
}

extension SecretReader {
    /// The name under which the keypair commands know the reader's keys.
    package var keyset: String { "\(rawValue)-reader" }
}
