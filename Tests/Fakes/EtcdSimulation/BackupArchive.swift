// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import FoundationEssentials
import NodeTesting

/// The backups as the store has them: named by clocks that jump, and ordered and pruned by the product.
struct BackupArchive: Sendable {
    /// How far the date of each machine is from the true one, in seconds.
    private(set) var errors: [Int: Double] = [:]
    /// Its own, so that dates do not change which faults a seed has.
    private var random: Seeded
    private var stored: [StoredBackup] = []
    /// Which cluster each backup is of, in the order in which they were founded, and how much of its log it has.
    private var truth: [BackupName: (cluster: Int, index: Int)] = [:]

    static let start = Date(timeIntervalSince1970: 1_800_000_000)
    private static let retention = Retention(hourly: 1, daily: 1, monthly: 0)

    init(seed: UInt64) { random = Seeded(~seed) }

    /// Sets every clock ahead, back or right, by up to a minute, an hour, a month or ten years.
    mutating func jump(machines: Range<Int>) {
        for machine in machines {
            let bound = [0, 60, 3600, 30 * 86_400, 3650 * 86_400].randomElement(using: &random) ?? 0
            errors[machine] = Double(Int.random(in: -bound...bound, using: &random))
        }
    }

    func date(on machine: Int, at now: Duration) -> Date {
        Self.start + Double(now.components.seconds) + (errors[machine] ?? 0)
    }

    /// Adds a backup, sometimes beside an imported file, and prunes; returns the law that this has broken.
    mutating func add(_ disk: EtcdDisk, epoch: Int, at date: Date) -> String? {
        if let name = store(revision: disk.index, epoch: epoch, member: "a", at: date) {
            truth[name] = (disk.cluster, disk.index)
        }
        if Int.random(in: 0..<4, using: &random) == 0 {
            _ = store(revision: 1_000_000, epoch: epoch + 1, member: BackupRecord.importer, at: date + 1)
        }
        guard let newest = truth.values.max(by: <) else { return nil }
        let expired = Self.retention.expired(BackupOrder(stored, identity: "id"), now: date, needed: [])
        stored.removeAll { expired.contains($0.name) }
        func isNewest(_ backup: StoredBackup) -> Bool { truth[backup.name].map { $0 == newest } == true }
        guard stored.contains(where: isNewest) else { return "the newest backup was deleted with \(expired)" }
        let order = BackupOrder(stored, identity: "id")
        guard order.backups.prefix(1).allSatisfy(isNewest), order.question(usable: { _ in true }) == nil else {
            return "the newest backup was passed over in \(order.backups.map(\.name))"
        }
        return nil
    }

    /// Returns `nil` if the name is taken, since the store replaces no backup.
    private mutating func store(revision: Int, epoch: Int, member: String, at date: Date) -> BackupName? {
        let name = BackupName(taken: date, revision: Int64(revision))
        guard truth[name] == nil, !stored.contains(where: { $0.name == name }) else { return nil }
        let record = BackupRecord(
            name: name,
            source: BackupSource(clusterName: "c", etcdCluster: "main", identity: "id", epoch: epoch),
            member: member,
            etcdRelease: "3.5.30",
            reason: .scheduled,
            taken: "",
            snapshot: SnapshotFacts(
                size: 1,
                sha256: "",
                hash: 1,
                revision: name.revision,
                keys: 1,
                records: 1,
                hashKV: nil
            ),
            chunks: []
        )
        stored.append(StoredBackup(name: name, record: record))
        return name
    }
}
