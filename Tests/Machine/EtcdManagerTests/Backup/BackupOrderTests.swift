// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeTesting
import StateStore
import Testing

@testable import EtcdRecords

/// The order and the retention in both stores, over histories with wrong clocks, restores, recoveries and imports.
@Suite struct BackupOrderTests {
    private static let few = Retention(hourly: 2, daily: 1, monthly: 0)

    private static func record(epoch: Int, revision: Int64, at date: Date, isImported: Bool = false) -> BackupRecord {
        var record = BackupScene.record([UInt8(revision % 256)], taken: date, revision: revision)
        record.source.epoch = epoch
        if isImported { record.reason = .before("restore of a snapshot") }
        return record
    }

    private static func stored(_ records: BackupRecord...) -> [StoredBackup] {
        records.map { StoredBackup(name: $0.name, record: $0) }
    }

    /// A cluster that knows which of its backups is the newest.
    private struct History {
        var random: Seeded
        var state = store()
        let second = store()
        var epoch = 1
        var revision: Int64 = 0
        var origin: ClusterRecord.Origin?
        var time = BackupScene.now
        var error = 0.0
        var now: Date { time + error }

        static func store() -> BackupStore {
            BackupStore(store: MemoryStore(), layout: BackupScene.layout, etcdCluster: "main")
        }

        mutating func pick(_ range: Range<Int>) -> Int { Int.random(in: range, using: &random) }

        mutating func add(epoch: Int, revision: Int64, isImported: Bool) async throws -> BackupName {
            time += 901
            let record = record(epoch: epoch, revision: revision, at: now, isImported: isImported)
            try await state.store.write(record.encoded(), to: state.key(record.name, "meta.json"), when: .absent)
            return record.name
        }

        mutating func backUp() async throws -> BackupName {
            revision += Int64(pick(1..<1000))
            return try await add(epoch: epoch, revision: revision, isImported: false)
        }

        mutating func serve(_ backup: BackupName, as next: Int) {
            (epoch, revision) = (next, backup.revision + 1_000_000)
            origin = ClusterRecord.Origin(backup: "\(backup)", epoch: next)
        }

        /// Prunes the state store as the leader does.
        func expectNewest(_ name: BackupName, _ seed: UInt64) async throws {
            let order = BackupOrder(try await state.list(), identity: "0123", origin: origin)
            let expired = few.expired(order, now: now, needed: [])
            #expect(order.backups.first?.name == name && !expired.contains(name), "seed \(seed)")
            #expect(order.question { _ in true } == nil, "seed \(seed)")
            for name in expired { try await state.delete(name) }
        }

        func copy() async throws -> BackupOrder {
            let mirror = BackupMirror(from: state, to: second)
            while try await !mirror.pass(over: state.list(), of: "0123", epoch: epoch, few, now: now) {}
            return try await second.copies(of: "0123")
        }
    }

    @Test(arguments: Seeded.seeds(100, sample: 6)) func theNewestIsNeverDeletedOrPassedOver(_ seed: UInt64) async throws
    {
        var history = History(random: Seeded(seed))
        let first = try await history.backUp()
        for step in 0..<12 {
            if history.pick(0..<3) == 0 { history.error = [-3e7, -3e6, -7000, 0, 7000, 3e6][history.pick(0..<6)] }
            switch step % 5 == 2 ? 0 : history.pick(0..<8) {
            case 0:
                // Each recovery from the same file knows nothing of the others.
                history.state = History.store()
                let imported = try await history.add(epoch: 1, revision: first.revision, isImported: true)
                history.serve(imported, as: 102)
                try await history.expectNewest(imported, seed)
            case 1, 2:
                let all = try await history.state.list()
                let restored = all[history.pick(0..<all.count)].name
                history.serve(restored, as: history.epoch + 1)
                try await history.expectNewest(restored, seed)
            case 3:
                _ = try await history.add(
                    epoch: history.epoch + history.pick(0..<2),
                    revision: 1 << 40,
                    isImported: true
                )
            default: break
            }
            let newest = try await history.backUp()
            try await history.expectNewest(newest, seed)
            let copies = try await history.copy()
            #expect(copies.backups.first?.name == newest, "seed \(seed), step \(step)")
            #expect(copies.question { _ in true } == nil, "seed \(seed), step \(step)")
        }
    }

    @Test func linesThatServeAtOnceTakeANameUntilOneHasEnded() async throws {
        var original = History(random: Seeded(1))
        var drill = original
        drill.state = History.store()
        drill.serve(try await original.backUp(), as: 102)
        var newest: [BackupName] = []
        for _ in 0..<2 {
            newest = [try await drill.backUp()]
            _ = try await drill.copy()
            newest.insert(try await original.backUp(), at: 0)
            _ = try await original.copy()
        }
        #expect(try await original.copy().question { _ in true }?.names == newest)
        for _ in 0..<Retention.newest {
            _ = try await original.backUp()
            _ = try await original.copy()
        }
        #expect(try await original.copy().question { _ in true } == nil)
    }

    /// Release 0.5.0 writes no notes.
    @Test func withoutANoteOnlyARecoveredClusterIsInDoubt() {
        let now = BackupScene.now
        for epoch in [1, 102] {
            let backups = Self.stored(
                Self.record(epoch: epoch, revision: 900, at: now - 3600),
                Self.record(epoch: epoch, revision: 500, at: now)
            )
            let names = BackupOrder(copies: backups, note: nil).question { _ in true }?.names
            #expect(names == (epoch == 1 ? nil : backups.map(\.name)))
            #expect(BackupOrder(backups).question { _ in true } == nil)
        }
    }

    @Test func twoImportedFilesAloneTakeAName() {
        let files = Self.stored(
            Self.record(epoch: 1, revision: 9, at: BackupScene.now, isImported: true),
            Self.record(epoch: 1, revision: 5, at: BackupScene.now, isImported: true)
        )
        #expect(BackupOrder(files).question { _ in true }?.names == files.map(\.name))
        #expect(BackupOrder([files[0]]).question { _ in true } == nil)
    }

    @Test(arguments: [-30.0, -2, 30]) func aMinuteWithAWrongClockDeletesNothing(days: Double) {
        let now = BackupScene.now
        func backup(_ revision: Int64, at date: Date, _ reason: BackupReason = .scheduled) -> [StoredBackup] {
            Self.stored(BackupScene.record([1], taken: date, revision: revision, reason: reason))
        }
        var backups = (0..<72).flatMap { backup($0, at: now - 3600 * Double(72 - $0)) } + backup(72, at: now, .asked(1))
        let policy = Retention.days(2)
        // What the next backup would replace with a true date.
        let due = policy.expired(backups + backup(73, at: now + 60), now: now + 60, needed: [])
        let wrong = backup(73, at: now + 86_400 * days, .asked(2))
        backups += wrong
        #expect(Set(policy.expired(backups, now: wrong[0].name.taken, needed: [])).isSubset(of: due))
        backups += (1...30).flatMap { backup(73 + $0, at: now + 3600 * Double($0)) }
        #expect(!policy.expired(backups, now: now + 3600 * 30, needed: []).contains(wrong[0].name))
    }
}
