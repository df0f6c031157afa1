// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials

/// The order of an etcd cluster's backups: the newest is the last one of the line of data that has served last.
///
/// Each restore begins a line with a higher epoch, and within a line revisions grow. A date only orders backups of the
/// same revision. See <doc:0005-backups-that-count>.
package struct BackupOrder: Sendable {
    /// By how much a record that is rebuilt for a restore exceeds the epochs of the backups beside it.
    package static let epochMargin = 100

    private enum Standing: Comparable {
        /// It belongs to another cluster of the same name.
        case foreign
        /// It has come from a file, so its epoch and revision say nothing about this store.
        case imported
        /// Another line has served since, although its numbers are lower.
        case passed
        case served
    }

    private struct Place: Comparable {
        var standing: Standing
        var epoch: Int
        var revision: Int64

        static func < (left: Self, right: Self) -> Bool {
            (left.standing, left.epoch, left.revision) < (right.standing, right.epoch, right.revision)
        }
    }

    /// Newest first.
    package let backups: [StoredBackup]
    /// Those that may be newer than the first, for all that the store shows.
    package private(set) var rivals: [StoredBackup] = []
    private let places: [BackupName: Place]

    /// Orders the backups of a state store, in which no epoch is given twice.
    package init(_ backups: [StoredBackup], identity: String? = nil, origin: ClusterRecord.Origin? = nil) {
        self.init(backups) { record in
            if let origin, origin.backup == record.name.description {
                return Place(standing: .served, epoch: origin.epoch, revision: -1)
            }
            return Self.place(of: record, isForeign: identity != nil && record.source.identity != identity)
        }
        guard identity == nil, let first = newestRecord else { return }
        let other = self.backups.first { backup in
            backup.record.map { $0.source.identity != first.source.identity && !$0.isImported } == true
        }
        if let other { rivals.append(other) }
    }

    /// The same, with what the cluster's record says.
    package init(_ backups: [StoredBackup], in record: ClusterRecord?) {
        self.init(backups, identity: record?.id, origin: record?.origin)
    }

    /// Orders one cluster's copies in a second store, where recoveries that knew nothing of each other meet.
    package init(copies: [StoredBackup], note: LineNote?) {
        let passed = Set(note?.passed ?? [])
        let noted = note.map { Place(standing: .served, epoch: $0.epoch, revision: $0.backup.revision) }
        self.init(copies) { record in
            var place = Self.place(of: record)
            if let noted, passed.contains(record.name), place >= noted { place.standing = .passed }
            return place
        }
        rivals += misdated(besides: passed).max { $0.name < $1.name }.map { [$0] } ?? []
        guard let note, note.isContested, let own = backups.prefix(Retention.newest).first(where: note.isOf) else {
            return
        }
        rivals += [own] + backups.filter { places[$0.name]?.standing == .passed }.prefix(1)
    }

    private init(_ backups: [StoredBackup], place: (BackupRecord) -> Place) {
        let known = backups.compactMap { backup in backup.record.map { (name: backup.name, place: place($0)) } }
        var places = Dictionary(known.map { ($0.name, $0.place) }) { first, _ in first }
        let lowest = Place(standing: .foreign, epoch: 0, revision: 0)
        // Only its name is known of a backup whose record cannot be read, and it is never restored.
        for backup in backups where backup.record == nil {
            places[backup.name] = known.filter { $0.name < backup.name }.map(\.place).max() ?? lowest
        }
        self.places = places
        self.backups = backups.sorted { (places[$0.name] ?? lowest, $0.name) > (places[$1.name] ?? lowest, $1.name) }
        guard let first = newestRecord, places[first.name]?.standing == .imported else { return }
        rivals = self.backups.filter {
            places[$0.name]?.standing == .imported && $0.record.map { $0.snapshot != first.snapshot } == true
        }
    }

    private static func place(of record: BackupRecord, isForeign: Bool = false) -> Place {
        let standing: Standing = isForeign ? .foreign : record.isImported ? .imported : .served
        return Place(standing: standing, epoch: record.source.epoch, revision: record.name.revision)
    }

    private var newestRecord: BackupRecord? { backups.lazy.compactMap(\.record).first }

    /// Those that come before a backup.
    package func newer(than name: BackupName) -> [StoredBackup] { Array(backups.prefix { $0.name != name }) }

    /// Those that are dated after a newer backup of a recovered cluster: either a clock was wrong, or they are of a later
    /// recovery, which has counted from the same epoch.
    func misdated(besides settled: Set<BackupName>) -> [StoredBackup] {
        var earliest: BackupName?
        return backups.filter { backup in
            guard let record = backup.record, !record.isImported, !settled.contains(backup.name) else { return false }
            if let earliest, earliest < backup.name { return true }
            if record.source.epoch > Self.epochMargin { earliest = backup.name }
            return false
        }
    }

    /// Those that are dated before an older backup.
    var backdated: Set<BackupName> {
        var latest = Date.distantPast
        let found = backups.reversed().map(\.name).filter { name in
            latest = max(latest, name.taken)
            return name.taken < latest
        }
        return Set(found)
    }

    /// The time that the newest backups confirm; one that is taken by a clock that has jumped ahead does not move it.
    package func confirmed(_ now: Date) -> Date {
        backups.prefix(Retention.newest).map(\.name.taken).reduce(now, min)
    }

    /// Why an operator has to name a backup instead of getting the newest usable one, and those to choose from.
    package func question(usable: (StoredBackup) -> Bool) -> (reason: String, names: [BackupName])? {
        guard let found = backups.first(where: usable), let newest = newestRecord?.name else { return nil }
        var choices = [found]
        for rival in rivals where usable(rival) && !choices.contains(rival) { choices.append(rival) }
        if choices.count > 1 {
            let shown = choices.map { backup in
                let keys = backup.record?.snapshot.keys.map { ", \($0) keys" } ?? ""
                return "\(backup.name) (epoch \(backup.record?.source.epoch ?? 0)\(keys))"
            }
            let reason = "these backups may be of different lines of data, and nothing shows which has served last"
            return ("\(reason): \(shown.joined(separator: ", "))", choices.map(\.name))
        }
        let (own, last) = (places[found.name], places[newest])
        guard own?.standing != last?.standing || own?.epoch != last?.epoch else { return nil }
        return ("the newest usable backup, \(found.name), is of another line of data than \(newest)", [found.name])
    }
}
