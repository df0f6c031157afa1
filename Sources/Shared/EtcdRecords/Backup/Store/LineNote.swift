// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import StateStore

/// Says in a second store that a backup was the newest when it arrived, although others there look newer.
///
/// Two recoveries from the same file count from the same epoch and revision. The control plane that serves knows that
/// what it finds is behind it. A ``BackupRecord`` cannot say so, since its checksum allows no further member.
///
/// - Shape: JSON, `line-<turn>.json` beside the backup's record, and written before that. The highest turn counts.
package struct LineNote: Codable, Sendable, Equatable {
    /// A backup that arrives later than this many seconds after it was taken may have been put back into the state store.
    private static let freshness: Double = 3600

    private var format = StoredFormat.current
    let turn: Int
    let backup: BackupName
    let epoch: Int
    /// The backups that it is newer than, against their numbers or dates.
    let passed: [BackupName]
    /// Whether the other line has gone on since this one's last note, so that both serve.
    let isContested: Bool

    /// The note for the newest backup of a state store, which is about to be copied; `nil` if it needs none.
    init?(
        for record: BackupRecord,
        among originals: [StoredBackup],
        copies: [StoredBackup],
        after last: Self?,
        now: Date
    ) {
        guard !record.isImported, (0..<Self.freshness).contains(now.timeIntervalSince(record.name.taken)) else {
            return nil
        }
        let own = Set(originals.map(\.name))
        let all = originals.filter { $0.flaw == nil } + copies.filter { !own.contains($0.name) }
        let order = BackupOrder(copies: all, note: last)
        let ahead = order.newer(than: record.name)
        guard !ahead.isEmpty || !order.misdated(besides: Set(last?.passed ?? [])).isEmpty else { return nil }
        let unnoted = BackupOrder(copies: all, note: nil)
        let outranking = unnoted.newer(than: record.name).map(\.name)
        turn = (last?.turn ?? 0) + 1
        backup = record.name
        epoch = record.source.epoch
        passed = outranking + unnoted.misdated(besides: Set(outranking)).map(\.name)
        isContested = !ahead.isEmpty && last.map { own.contains($0.backup) } == true
    }

    var objectName: String { "line-\(turn).json" }

    func isOf(_ other: StoredBackup) -> Bool { other.name == backup }

    /// The last note of some backups, given the listing of their store.
    static func last(
        of backups: [StoredBackup],
        in store: BackupStore,
        listed: [BackupName: Set<String>]
    ) async throws -> Self? {
        let offered = backups.flatMap { backup in
            (listed[backup.name] ?? []).compactMap { object -> (turn: Int, name: BackupName, object: String)? in
                guard object.hasPrefix("line-"), let turn = Int(object.dropFirst(5).dropLast(5)) else { return nil }
                return (turn, backup.name, object)
            }
        }
        for (turn, name, object) in offered.sorted(by: >) {
            guard let bytes = try await store.store.readUnlessOversized(store.key(name, object))?.bytes,
                let note = try? JSONDecoder().decode(Self.self, from: Data(bytes))
            else { continue }
            if note.format == StoredFormat.current, note.turn == turn, note.objectName == object { return note }
        }
        return nil
    }
}
