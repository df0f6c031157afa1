// SPDX-License-Identifier: Apache-2.0
import Foundation
import StateStore

/// The IDs of the workers' reader keys in the store, from which an older copy of the keyring learns of a rotation.
struct NodeReaderKeys {
    private struct Document: Codable { var keys: [String] }

    /// More rotations than any cluster has.
    private static let limit = 1000

    let store: any StateStore
    let keyring: Keyring

    private var place: StoreKey {
        get throws { try ClusterLayout(clusterName: keyring.cluster).keyset(KeysetChange.nodeReader) }
    }
    private var own: [String] { keyring.readers.filter { $0.reader == .node }.map(\.id) }

    func publish() async throws { try await store.write(encodeForStore(Document(keys: own)), to: place, when: .always) }

    /// The keys that the store names, if they are newer than the keyring's; an old copy of the list has no effect.
    func newer() async throws -> [ReaderKey]? {
        let bytes = Data(try await store.read(place)?.bytes ?? [])
        guard let named = try? JSONDecoder().decode(Document.self, from: bytes).keys, named != own else { return nil }
        var future = keyring
        while future.readers.last?.id != named.last {
            guard future.readers.count < Self.limit else { return nil }
            future.readers.append(try future.nextKey(of: .node))
        }
        let keys = future.readers.filter { named.contains($0.id) }
        return keys.count == named.count ? keys : nil
    }
}
