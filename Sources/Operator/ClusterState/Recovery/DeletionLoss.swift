// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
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

    /// The backups that go, and the copies that stay, a line each.
    package func lines(now: Date) async throws -> [String] {
        let layout = ClusterLayout(clusterName: name)
        var lines: [String] = []
        for etcd in EtcdClusterConfig.names {
            // By their names, which need no keyring.
            let records = try await repository.store.list(layout.backups(of: etcd)).filter {
                $0.parts.last == "meta.json"
            }
            let names = records.compactMap { BackupName($0.parts[4]) }
            guard let newest = names.max() else { continue }
            lines.append(
                "\(Count.of(names.count, "backup")) of etcd \(etcd) will be deleted; the newest, \(newest), is"
                    + " \(Age.text(now.timeIntervalSince(newest.taken))) old"
            )
        }
        if !lines.isEmpty { lines.append("To keep one: kopslite etcd export \(name) --out FILE") }
        let cluster = try? await ClusterResolver(in: repository).resolvedToInspect(name)
        let seconds = Set((cluster?.secondStores(beside: repository.store.url) ?? [:]).values).sorted()
        return lines + seconds.map { "Will not be deleted: the copies of backups in \($0)" }
    }
}
