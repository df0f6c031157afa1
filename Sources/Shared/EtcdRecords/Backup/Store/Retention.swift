// SPDX-License-Identifier: Apache-2.0
public import FoundationEssentials

/// How many backups are kept.
///
/// The counts refer to hours, days and months that have a backup, not to elapsed time: a cluster that was off for a
/// year still has all of them. Backups that were not scheduled are kept in addition, for as long as somebody may need
/// them.
public struct Retention: Codable, Sendable, Equatable {
    /// The number of hours of which the best backup is kept.
    public var hourly: Int
    /// The number of days.
    public var daily: Int
    /// The number of months.
    public var monthly: Int

    /// A week of hourly backups, 90 daily and 12 monthly ones.
    ///
    /// - Source: kops 1.27 and later keep hourly backups for a week and daily ones for 90 days.
    public static let standard = Retention(hourly: 168, daily: 90, monthly: 12)

    /// How long backups that were not scheduled are kept, in seconds: a week.
    ///
    /// By the counts alone, the next scheduled backup would replace them within minutes, without the data that a
    /// restore or removal turned out to have lost.
    public static let wantedAge: Double = 7 * 86_400

    /// How many of the newest backups that are not known to be damaged are kept, in case the newest turns out to be.
    static let newest = 4

    /// Creates a policy; negative counts become zero.
    public init(hourly: Int, daily: Int, monthly: Int) {
        self.hourly = max(0, hourly)
        self.daily = max(0, daily)
        self.monthly = max(0, monthly)
    }

    /// Keeps a backup of so many days, and no monthly ones beyond them; `nil` gives ``standard``.
    public static func days(_ days: Int?) -> Retention {
        days.map { Retention(hourly: min($0, 7) * 24, daily: $0, monthly: 0) } ?? .standard
    }

    /// The backups of a state store that can be deleted, as far as they show that without the cluster's record.
    public func expired(_ backups: [StoredBackup], now: Date, needed: Set<BackupName>) -> [BackupName] {
        expired(BackupOrder(backups), now: now, needed: needed)
    }

    /// The backups that can be deleted, by name.
    ///
    /// Never deleted are the newest backups (``newest``) and their rivals, the newest proven one, those in use,
    /// unscheduled ones younger than ``wantedAge``, and those dated after the time that the newest confirm, since a clock
    /// may be wrong. Nor are those that a newer release has written.
    package func expired(_ order: BackupOrder, now: Date, needed: Set<BackupName>) -> [BackupName] {
        let (all, present) = (order.backups, order.confirmed(now))
        let past = all.filter { $0.name.taken <= present && $0.damage?.isNewer != true }
        var kept = needed.union(order.rivals.map(\.name))
        // In each way, so that a backup with a wrong date does not take the place of the one that has it rightly.
        let backdated = order.backdated
        for some in [past, past.sorted { $0.name > $1.name }, past.filter { !backdated.contains($0.name) }] {
            kept.formUnion(bestOfSpans(some))
        }
        kept.formUnion(all.prefix(Self.newest).map(\.name))
        kept.formUnion(all.map(\.name).filter { $0.taken <= now }.sorted().suffix(1))
        kept.formUnion(all.filter { $0.proofStatus != .failed }.prefix(Self.newest).map(\.name))
        // The second is the one by which ``BackupHealth`` judges.
        let proven = all.filter { $0.proofStatus == .proven }.map(\.name)
        kept.formUnion([proven.first, proven.filter { $0.taken <= now }.max()].compactMap(\.self))
        // The week ends by the backups of a whole day, and begins no earlier than any older backup was taken.
        let end = best(of: past, by: \.hour, count: min(hourly, 24)).map(\.taken).reduce(present, min)
        var beginning = Date.distantPast
        for backup in all.reversed() where backup.name.taken <= now {
            if backup.record?.isImported == false { beginning = max(beginning, backup.name.taken) }
            guard let reason = backup.record?.reason, reason != .scheduled else { continue }
            if end.timeIntervalSince(max(beginning, backup.name.taken)) < Self.wantedAge { kept.insert(backup.name) }
        }
        return past.map(\.name).filter { !kept.contains($0) }.sorted()
    }

    /// Whether the counts explain that a backup is gone, of which only the name is known.
    package func explainsAbsence(of name: BackupName, among backups: [StoredBackup], now: Date) -> Bool {
        let past = (backups + [StoredBackup(name: name, record: nil)])
            .filter { $0.name.taken <= now && $0.damage?.isNewer != true }.sorted { $0.name > $1.name }
        return name.taken <= now && name != past.first?.name && !bestOfSpans(past).contains(name)
    }

    private func bestOfSpans(_ backups: [StoredBackup]) -> [BackupName] {
        best(of: backups, by: \.hour, count: hourly) + best(of: backups, by: \.day, count: daily)
            + best(of: backups, by: \.month, count: monthly)
    }

    /// The most trusted and then newest backup of each span, for the newest spans that have any; `backups` are newest
    /// first.
    private func best(
        of backups: [StoredBackup],
        by span: (BackupName) -> Substring,
        count: Int
    ) -> [BackupName] {
        var best: [(span: Substring, backup: StoredBackup)] = []
        for backup in backups {
            guard let last = best.last, last.span == span(backup.name) else {
                if best.count == count { break }
                best.append((span(backup.name), backup))
                continue
            }
            if backup.proofStatus > last.backup.proofStatus { best[best.count - 1].backup = backup }
        }
        return best.map(\.backup.name)
    }
}
