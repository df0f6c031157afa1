// SPDX-License-Identifier: Apache-2.0
package import EtcdRecords

/// A new membership record for a restore, in place of one that was lost.
///
/// Machines never start a new cluster where backups exist, so this takes an operator. Every member that has reported
/// counts as a voter, so that all of them stop before one starts with the backup.
package struct RebuiltRecord: Sendable {
    package let record: ClusterRecord

    /// Creates the record; `nil` if no member has reported.
    ///
    /// - Parameters:
    ///   - chosen: The backup to restore, which has the cluster's identity.
    ///   - backups: All backups.
    ///   - members: The members that have reported.
    ///   - command: The restore.
    ///   - last: The previous command in the store, which must not run again.
    package init?(
        _ chosen: BackupRecord,
        among backups: [StoredBackup],
        members: [String],
        command: OperatorCommand,
        last: OperatorCommand?
    ) {
        guard let first = members.first else { return nil }
        var record = ClusterRecord(
            clusterName: chosen.source.clusterName,
            etcdCluster: chosen.source.etcdCluster,
            id: chosen.source.identity,
            founder: first
        )
        // There may have been restores since the last backup, and no volume may already hold data of the next epoch.
        record.epoch = (backups.compactMap { $0.record?.source.epoch }.max() ?? 1) + BackupOrder.epochMargin
        record.incarnations = members.count
        record.members = Dictionary(
            uniqueKeysWithValues: members.enumerated().map { ($1, MemberRecord(incarnation: $0 + 1, state: .voter)) }
        )
        record.lastCommand = last?.id
        var restore = Operation.Restore(
            command: command.id,
            backup: chosen.name.description,
            lost: command.lost,
            served: record.epoch,
            isTried: false
        )
        restore.digest = command.digest
        record.operation = .restore(restore)
        self.record = record
    }
}
