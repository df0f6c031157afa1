// SPDX-License-Identifier: Apache-2.0
import Core
public import FoundationEssentials

/// A summary of an etcd cluster's backups, for `validate` and a machine's report.
public struct BackupSummary: Codable, Sendable, Equatable {
    /// The number of backups.
    public var count: Int
    /// When the newest backup was taken, ISO 8601 in UTC; `nil` if there is none.
    public var newest: String?
    /// When the newest proven backup was taken; a restore today would lose whatever was written since.
    public var newestProven: String?
    /// The damaged backups, oldest first, as name and code.
    public var damaged: [String]

    /// Summarises the backups in a store, in any order.
    public init(of backups: [StoredBackup]) {
        let sorted = backups.sorted { $0.name < $1.name }
        count = sorted.count
        newest = sorted.last?.name.taken.formatted(.iso8601)
        newestProven = sorted.provable.last { $0.proofStatus == .proven }?.name.taken.formatted(.iso8601)
        damaged = sorted.compactMap { backup in
            guard backup.proofStatus == .failed else { return nil }
            return "\(backup.name) (\((backup.damage ?? backup.proof?.damage)?.code ?? "unknown"))"
        }
    }

    /// How long ago the newest proven backup was taken, in seconds; `nil` if none is proven.
    public func provenAge(now: Date) -> Double? {
        newestProven.flatMap { try? Date($0, strategy: .iso8601) }.map { max(0, now.timeIntervalSince($0)) }
    }

    /// The number of damaged backups that are newer than the newest proven one.
    package var damagedSinceProven: Int {
        let names = damaged.compactMap { line in BackupName(String(line.prefix { $0 != " " })) }
        return names.count { $0.taken.formatted(.iso8601) > newestProven ?? "" }
    }

    /// A one-line summary for people.
    public func text(now: Date) -> String {
        let proven = provenAge(now: now).map { "the last proven one is \(Age.text($0)) old" } ?? "none proven"
        let bad = damaged.isEmpty ? "" : "; damaged: \(damaged.joined(separator: ", "))"
        return "\(count) backup\(count == 1 ? "" : "s"), \(proven)\(bad)"
    }
}
