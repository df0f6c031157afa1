// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import Core
import EtcdRecords
package import Foundation
import StateStore

/// What the deletion of a cluster takes with it that nothing can make again.
package struct DeletionLoss {
    private let name: String
    private let repository: ClusterRepository

    package init(of name: String, in repository: ClusterRepository) {
        self.name = name
        self.repository = repository
    }

    /// Throws if the spec forbids the deletion; one that cannot be read forbids nothing.
    package func refuseProtected() async throws {
        let key = try ClusterLayout(clusterName: name).cluster()
        // Also if it was written with another keyring than the one at hand.
        guard let bytes = try await repository.authenticated.base.read(key)?.bytes,
            (try? JSONValue(parsing: bytes))?["spec"]?["deletionProtection"] == true
        else { return }
        throw CommandFailure(
            reasons: ["\(name) is not deleted, because spec.deletionProtection is true"],
            details: [
                "to allow it: kopslite unset cluster \(name) spec.deletionProtection",
                "only if the keyring is lost: remove that field from the object \(key) by hand, and add --without-keyring",
            ]
        )
    }

    /// The backups that go, a line for each etcd cluster.
    package func backups(now: Date) async throws -> [String] {
        let lines = try await summaries(in: repository.store, now: now).map {
            "\($0.count) will be deleted; \($0.newest)"
        }
        return lines.isEmpty ? [] : lines + ["To keep one: kopslite etcd export \(name) --out FILE"]
    }

    /// The second stores of the specs and of the current generation, sorted; `nil` if neither can be read.
    package func secondStores() async throws -> [String]? {
        let declared = try await ClusterResolver(in: repository).resolvedIfUsable(name)
        let inForce = try await CurrentConfiguration(of: name, in: repository)
        guard declared != nil || inForce != nil else { return nil }
        let published = inForce?.nodes.values.flatMap { $0.controlPlane?.etcdClusters ?? [] }.compactMap(\.backupStore)
        return Set((published ?? []) + (declared?.secondStores(beside: repository.store.url) ?? [:]).values).sorted()
    }

    /// What has been seen in the second stores.
    package struct Copies {
        /// The copies that stay, a line for each store and etcd cluster.
        package var found: [String] = []
        /// A sentence for each store that has none, or could not be read.
        package var doubts: [String] = []

        package init() {}

        package var lines: [String] { found.map { "Will not be deleted: \($0)" } + doubts }
    }

    /// Looks into the second stores, with the operator's own credentials.
    package func copies(in world: any World) async throws -> Copies {
        var copies = Copies()
        guard let urls = try await secondStores() else {
            copies.doubts = ["The specs cannot be read, so no second store was looked at for copies of backups"]
            return copies
        }
        for url in urls {
            let place = url.prefix { $0 != "?" }
            do {
                let store = SecondStore(in: try world.store(at: SecondStore.url(url, beside: repository.store.url)))
                let found = try await summaries(in: store, now: world.now)
                copies.found += found.map { "\($0.count) in \(place); \($0.newest)" }
                if found.isEmpty { copies.doubts.append("No copy of a backup was found in the second store \(place)") }
            } catch let error where !(error is CancellationError) {
                let reason = CommandFailure.reason(of: error)
                copies.doubts.append(
                    "The second store \(place) cannot be read, so it may have no copy of a backup: \(reason)"
                )
            }
        }
        return copies
    }

    /// By their names, which need no keyring; a backup's record is written last.
    private func summaries(in store: any StateStore, now: Date) async throws -> [(count: String, newest: String)] {
        var summaries: [(String, String)] = []
        for etcd in EtcdClusterConfig.names {
            let keys = try await store.list(ClusterLayout(clusterName: name).backups(of: etcd))
            let names = keys.filter { $0.parts.last == "meta.json" }.compactMap { BackupName($0.parts[4]) }
            guard let newest = names.filter({ $0.taken <= now }).max() ?? names.max() else { continue }
            let age = Age.old(now.timeIntervalSince(newest.taken))
            summaries.append(
                ("\(Count.of(names.count, "backup")) of etcd \(etcd)", "the newest, \(newest), is \(age)")
            )
        }
        return summaries
    }
}
