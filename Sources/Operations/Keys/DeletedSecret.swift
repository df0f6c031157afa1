// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore

/// Notes that an operator has deleted a secret, which distinguishes it from one that the store has lost.
struct DeletedSecret {
    private let secret: String
    private let cluster: String
    private let store: any StateStore

    init(_ secret: String, of cluster: String, in store: any StateStore) {
        (self.secret, self.cluster, self.store) = (secret, cluster, store)
    }

    private var key: StoreKey {
        get throws { try ClusterLayout(clusterName: cluster).secret("deleted-\(secret)", for: .admin) }
    }

    func note() async throws { try await store.write(Array(#"{"deleted" : true}"#.utf8), to: key, when: .always) }

    func forget() async throws {
        if let found = try await store.read(key) { try await store.remove(key, when: .version(found.version)) }
    }

    /// Throws if machines use a secret that the store has lost.
    static func refuseLoss(
        of cluster: String,
        since current: CurrentConfiguration?,
        left: [InstanceRole: [String]],
        in store: any StateStore
    ) async throws {
        for config in current?.nodes.values.sorted(by: { $0.instanceGroup < $1.instanceGroup }) ?? [] {
            for secret in config.secrets where left[config.role]?.contains(secret) != true {
                guard try await store.read(DeletedSecret(secret, of: cluster, in: store).key)?.isRejected ?? true else {
                    continue
                }
                // It may have been given to machines of another role instead.
                guard !left.values.contains(where: { $0.contains(secret) }) else { continue }
                throw Failure(
                    .permanent,
                    code: "secret-lost",
                    "the state store has lost the secret \(secret), which machines of \(cluster) use",
                    hint:
                        "create it again with kopslite create secret \(secret) -f FILE --name \(cluster); or, if nobody needs it,"
                        + " kopslite delete secret \(secret) --name \(cluster) --yes"
                )
            }
        }
    }
}
