// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Foundation
import StateStore
import SystemPackage

/// The state store that `init` keeps on the disk of a cluster's first machine.
package enum LocalStore {
    /// The agents' units can read it, and `nodeup reset` leaves it alone.
    package static let directory = "/var/lib/kopslite-store"
    package static let url = "file://" + directory

    /// The commands with which the store leaves the first machine.
    package static func wayOut(for cluster: String) -> [String] {
        [
            "set up a store on another host: kopslite toolbox store setup --host ADDRESS",
            "move this one there, or into a bucket: kopslite toolbox move-store \(cluster) --to URL --yes",
        ]
    }

    /// The others could not manage etcd while the machine with the store is down.
    package static func refuseSecondControlPlane(
        at address: String,
        of cluster: ResolvedCluster,
        in repository: ClusterRepository
    ) throws {
        let others = cluster.hosts.filter { $0.role == .controlPlane }
        // With several, the directory is shared already.
        guard repository.store.url == url, others.count == 1, others[0].login.address != address else { return }
        throw CommandFailure(
            reasons: [
                "a second control plane needs a state store that is on none of them, but it is on \(others[0].name)"
            ],
            details: wayOut(for: cluster.name)
        )
    }

    /// Only root's units read it, and its specs are no business of the machine's other users.
    package static func closeToOtherUsers() throws {
        try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: directory)
    }

    /// What `validate` says while the backups would be lost together with that disk.
    package static func warnings(of cluster: ResolvedCluster, in store: String) -> [ValidationReport.Problem] {
        guard store == url else { return [] }
        let second = cluster.secondStores(beside: store)[cluster.etcd.name]
        if let second {
            guard second.hasPrefix("file://"), device(of: String(second.dropFirst(7))) == device(of: directory) else {
                return []
            }
        }
        let index = cluster.cluster.spec.etcdClusters.firstIndex { $0.name == cluster.etcd.name } ?? 0
        let field = "spec.etcdClusters[\(index)].backups.backupStore"
        let rest =
            second.map {
                ", since the backupStore \($0) is on the same disk as the state store; mount another disk there, or"
                    + " change \(field) to a bucket"
            }
            ?? "; set \(field) to a bucket, or to a directory on another disk such as file:///mnt/backups, and update the cluster"
        let message = "all backups are on this machine's own disk, and would be lost with it" + rest
        return [ValidationReport.Problem(kind: "Backup", name: cluster.etcd.name, message: message)]
    }

    /// The file system that has a path, or would have it once it is created.
    private static func device(of path: String) -> DeviceID? {
        var place = FilePath(path)
        repeat {
            if let status = try? place.stat() { return status.deviceID }
        } while place.removeLastComponent()
        return nil
    }
}
