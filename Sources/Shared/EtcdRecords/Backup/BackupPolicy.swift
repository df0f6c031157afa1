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

    /// Whether the newest backup is old enough for another one; backups dated in the future do not count.
    package func isBackupDue(_ backups: [StoredBackup], now: Date) -> Bool {
        let newest = backups.map(\.name.taken).filter { $0 <= now }.max()
        return newest.map { now.timeIntervalSince($0) >= interval } ?? true
    }

    /// Whether a test restore is due: the last one is old enough, or found damage that a newer backup may not have.
    package func isProofDue(_ backups: [StoredBackup], now: Date) -> Bool {
        guard !backups.isEmpty else { return false }
        let newest = backups.sorted { $0.name > $1.name }
        if newest.first?.proofStatus == .unproven,
            newest.first(where: { $0.proofStatus != .unproven })?.proofStatus == .failed
        {
            return true
        }
        let last = backups.provable.compactMap(\.tried).filter { $0 <= now }.max()
        return last.map { now.timeIntervalSince($0) >= proofInterval } ?? true
    }
}
