// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Etcd
import EtcdRecords
package import FoundationEssentials
import StateStore

/// The last proven backup of the etcd cluster that has Kubernetes' objects, and its copy in the `backupStore`.
package struct BackupStatus: Sendable {
    package enum Copy: Sendable, Equatable {
        /// The cluster has no `backupStore`.
        case unwanted
        case whole
        case missing
        case unknown(reason: String)
    }

    /// The names of the whole backups in a `backupStore`; `nil` if there is none.
    typealias Copies = Result<Set<BackupName>, CommandFailure>?

    /// `nil` if no backup is proven.
    package let proven: (name: String, taken: Date)?
    /// The URL of the `backupStore`.
    package let store: String?
    package let copy: Copy

    /// Returns `nil` if the backups could not be read.
    init?(of validation: ClusterValidation, beside state: String, copies: Copies) {
        let (observation, etcd) = (validation.observation, validation.cluster.etcd.name)
        let backups = observation.backups.first { $0.etcdCluster == etcd }
        guard backups != nil || observation.isWhole else { return nil }
        let name = backups?.all.last {
            $0.proofStatus == .proven && !$0.isBlank
                && $0.name.taken.formatted(.iso8601) == backups?.health.summary.newestProven
        }?.name
        proven = name.map { ($0.description, $0.taken) }
        store = validation.cluster.secondStores(beside: state)[etcd]
        switch copies {
        case nil: copy = .unwanted
        case .success(let names)?: copy = name.map(names.contains) == true ? .whole : .missing
        case .failure(let failure)?: copy = .unknown(reason: CommandFailure.reason(of: failure))
        }
    }

    /// Lists the `backupStore`, to which an operator need not have access.
    static func copies(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        within limit: Duration,
        _ world: any World
    ) async -> Copies {
        guard let url = cluster.secondStores(beside: repository.store.url)[cluster.etcd.name] else { return nil }
        do {
            let keyring = try await repository.keyringPlace(of: cluster.name).available()
            let store = try SecondStoreView(at: url, of: cluster.name, beside: repository.store.url, world)
                .backups(of: cluster.etcd.name, with: keyring)
            // The read of a file cannot be cancelled.
            let found = try await TimeLimit.within(url.hasPrefix("file:") ? nil : limit) {
                try await store.listCheckingChunks()
            }
            return .success(Set(found.filter { $0.damage == nil }.map(\.name)))
        } catch {
            return .failure(CommandFailure(CommandFailure.reason(of: error)))
        }
    }
}
