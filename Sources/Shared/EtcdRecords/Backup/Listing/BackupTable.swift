// SPDX-License-Identifier: Apache-2.0
import Core
public import FoundationEssentials

/// The table that `kopslite etcd backups` shows.
public enum BackupTable {
    /// The column headings.
    public static let columns = ["NAME", "REASON", "TAKEN", "REVISION", "KEYS", "SIZE", "PROVEN"]

    /// One row per backup, newest first.
    public static func rows(_ backups: [StoredBackup], in record: ClusterRecord? = nil, now: Date) -> [[String]] {
        BackupOrder(backups, in: record).backups.map { backup in
            let snapshot = backup.record?.snapshot
            return [
                backup.name.description,
                backup.record?.reason.description ?? "?",
                ago(backup.name.taken, now),
                String(backup.name.revision),
                snapshot?.keys.map { String($0) } ?? "?",
                snapshot.map { size($0.size) } ?? "?",
                proven(backup, now),
            ]
        }
    }

    private static func proven(_ backup: StoredBackup, _ now: Date) -> String {
        if let damage = backup.damage ?? backup.proof?.damage { return "NO: \(damage.code)" }
        return backup.tried.map { ago($0, now) } ?? "never tested"
    }

    private static func ago(_ date: Date, _ now: Date) -> String { Age.ago(now.timeIntervalSince(date)) }

    /// Formats bytes in the largest binary unit that gives at least 1, with one decimal.
    package static func size(_ bytes: Int64) -> String {
        let units = ["KiB", "MiB", "GiB", "TiB"]
        guard bytes >= 1024 else { return "\(bytes) B" }
        var (tenths, unit) = (bytes * 10 / 1024, 0)
        while tenths >= 10_240, unit < units.count - 1 { (tenths, unit) = (tenths / 1024, unit + 1) }
        return "\(tenths / 10).\(tenths % 10) \(units[unit])"
    }
}
