// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
import Foundation
package import StateStore

/// Notes that an operator has deleted a secret, which distinguishes it from one that the store has lost.
package struct DeletedSecret {
    private let secret: String
    private let cluster: String
    private let store: any StateStore

    package init(_ secret: String, of cluster: String, in store: any StateStore) {
        (self.secret, self.cluster, self.store) = (secret, cluster, store)
    }

    package var key: StoreKey {
        get throws { try ClusterLayout(clusterName: cluster).secret("deleted-\(secret)", for: .admin) }
    }

    /// Notes that no role is to have the secret, except for some.
    @discardableResult
    package func note(
        keptBy readers: [SecretReader] = [],
        when condition: WriteCondition = .always
    ) async throws -> ObjectVersion {
        try await store.write(encodeForStore(["keptBy": readers]), to: key, when: condition)
    }

    /// A note from before the generation that names the secret is about an earlier secret of that name.
    package func concerns(_ reader: SecretReader, since generation: Int?) async throws -> Bool {
        let object = try await store.read(key)
        if let object, let written = object.writtenAfter, written < generation ?? 0 {
            let repository = try ClusterRepository(reopening: store)
            let current = try await unlessDamaged { try await repository.generations(of: cluster).current() }
            guard let current, try await repository.isUnpublishedChange(object, at: key, since: current) else {
                return false
            }
        }
        let note = object.flatMap {
            try? JSONDecoder().decode(
                [String: [SecretReader]].self,
                from: Data(ObjectAuthenticator.removingCode(from: $0.bytes))
            )
        }
        return note.map { $0["keptBy"]?.contains(reader) != true } ?? false
    }

    /// Throws if machines use a secret that the store has lost.
    package static func refuseLoss(
        of cluster: String,
        since current: CurrentConfiguration?,
        left: [InstanceRole: [String]],
        in store: any StateStore
    ) async throws {
        for config in current?.nodes.values.sorted(by: { $0.instanceGroup < $1.instanceGroup }) ?? [] {
            for secret in config.secrets where left[config.role]?.contains(secret) != true {
                if try await DeletedSecret(secret, of: cluster, in: store).concerns(
                    SecretReader(config.role),
                    since: current?.sources[config.instanceGroup]
                ) {
                    continue
                }
                throw Failure(
                    .permanent,
                    code: "secret-lost",
                    "the state store has lost the secret \(secret), which machines of \(cluster) use",
                    hint:
                        "create it again with kopslite create secret \(secret) -f FILE --force --name \(cluster); or, if nobody needs it,"
                        + " kopslite delete secret \(secret) --name \(cluster) --yes"
                )
            }
        }
    }
}
