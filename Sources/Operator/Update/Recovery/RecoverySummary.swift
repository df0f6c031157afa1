// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import EtcdRecords
package import Foundation

extension ClusterRecovery.Plan {
    package func refuseDifferences(unless isAccepted: Bool) throws {
        guard !differences.isEmpty, !isAccepted else { return }
        throw CommandFailure(
            "nothing was written, because the plan names differences, or the machines may be ahead of the backup",
            remedy: "read the lines above, and add --accept-differences"
        )
    }

    /// The plan in sentences; `hasDrillOption` says whether the command takes `--without-backup-store`.
    package func summary(in store: String, now: Date, hasDrillOption: Bool = true) -> [String] {
        let age = Age.ago(now.timeIntervalSince(saved))
        var lines = [
            "\(store.prefix { $0 != "?" }) gets generation \(generation) with its specs and keys, saved \(age)."
        ]
        if let survivors {
            lines.append("The cluster still has \(survivors), so etcd keeps its data and no backup is restored.")
        }
        if let backup {
            let taken = "backup \(backup.name), taken \(Age.ago(now.timeIntervalSince(backup.name.taken)))"
            let restore = "kopslite etcd restore \(backup.source.clusterName)"
            lines.append(
                restores
                    ? "No control plane or volume is left, so etcd starts from \(taken). Later changes are lost."
                    : "No control plane runs, so \(taken), is imported. If etcd's data turns out to be lost: \(restore)"
            )
            if let keys = backup.snapshot.keys {
                lines.append(
                    keys == 0
                        ? "That backup is empty, so the cluster starts without any of its objects."
                        : "That backup has \(Count.of(Int(keys), "key")), and none of the data in your workloads' volumes."
                )
            }
        }
        for url in secondStores where survivors == nil {
            lines.append(
                "Backups will be copied to \(url)."
                    + (hasDrillOption ? " If the original still does that, add --without-backup-store." : "")
            )
        }
        return lines + differences
    }
}
