// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Foundation
import SystemPackage

/// The state store that `init` keeps on the disk of a cluster's first machine.
package enum LocalStore {
    /// The agents' units can read it, and `nodeup reset` leaves it alone.
    package static let directory = "/var/lib/kopslite-store"
    package static let url = "file://" + directory

    /// Only root's units read it, and its specs are no business of the machine's other users.
    package static func closeToOtherUsers() throws {
        try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: directory)
    }

    /// What `validate` says while the backups would be lost together with that disk.
    static func warnings(of cluster: ResolvedCluster, in store: String) -> [ValidationReport.Problem] {
        guard store == url else { return [] }
        if let second = cluster.secondStores(beside: store)[cluster.etcd.name] {
            guard second.hasPrefix("file://"), device(of: String(second.dropFirst(7))) == device(of: directory) else {
                return []
            }
        }
        let index = cluster.cluster.spec.etcdClusters.firstIndex { $0.name == cluster.etcd.name } ?? 0
        let message =
            "all backups are on this machine's own disk, and would be lost with it; set"
            + " spec.etcdClusters[\(index)].backups.backupStore to a bucket, or to a directory on another disk such as"
            + " file:///mnt/backups, and update the cluster"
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
