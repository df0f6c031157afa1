// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials
import NodeAPI

/// When backups are taken and tested, and how long they are kept.
public struct BackupPolicy: Codable, Sendable, Equatable {
    /// Seconds between backups.
    public var interval: Double
    /// Seconds between test restores.
    public var proofInterval: Double
    /// Which backups are kept.
    public var retention: Retention

    /// A backup every 15 minutes, as in kops, and a test restore every day.
    public static let standard = BackupPolicy(interval: 900, proofInterval: 86_400, retention: .standard)

    /// The age in seconds from which the last proven backup is too old.
    package var longestUnproven: Double { 2 * proofInterval }

    /// Whether the data of an epoch lacks a backup from the last interval.
    ///
    /// A clock that is behind passes the dates of old backups again, so only those with the newest data count, and `own`,
    /// the caller's last one, which may be from a member that lags.
    package func isBackupDue(_ order: BackupOrder, of epoch: Int, own: BackupName? = nil, now: Date) -> Bool {
        let line = order.backups.compactMap(\.record).filter { $0.source.epoch == epoch && !$0.isImported }.map(\.name)
        return !line.contains { name in
            (name.revision == line.first?.revision || name == own)
                && (0..<interval).contains(now.timeIntervalSince(name.taken))
        }
    }

    /// Whether a test restore is due: the last one is old enough, or found damage that a newer backup may not have.
    package func isProofDue(_ backups: [StoredBackup], now: Date) -> Bool {
        guard !backups.isEmpty else { return false }
        let newest = BackupOrder(backups).backups
        if newest.first?.proofStatus == .unproven,
            newest.first(where: { $0.proofStatus != .unproven })?.proofStatus == .failed
        {
            return true
        }
        let last = backups.provable.compactMap(\.tried).filter { $0 <= now }.max()
        return last.map { now.timeIntervalSince($0) >= proofInterval } ?? true
    }
}
