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
    /// The number of damaged backups that are newer than the newest proven one.
    package var damagedSinceProven: Int

    /// Summarises the backups in a store, in any order.
    public init(of backups: [StoredBackup]) { self.init(of: BackupOrder(backups)) }

    package init(of order: BackupOrder) {
        let sorted = Array(order.backups.reversed())
        count = sorted.count
        newest = sorted.last?.name.taken.formatted(.iso8601)
        let proven = sorted.provable.last { $0.proofStatus == .proven }?.name
        newestProven = proven?.taken.formatted(.iso8601)
        damagedSinceProven = order.backups.prefix { $0.name != proven }.count { $0.proofStatus == .failed }
        damaged = sorted.compactMap { backup in
            guard backup.proofStatus == .failed else { return nil }
            return "\(backup.name) (\((backup.damage ?? backup.proof?.damage)?.code ?? "unknown"))"
        }
    }

    /// How long ago the newest proven backup was taken, in seconds; `nil` if none is proven.
    public func provenAge(now: Date) -> Double? {
        newestProven.flatMap { try? Date($0, strategy: .iso8601) }.map(now.timeIntervalSince)
    }

    /// A one-line summary for people.
    public func text(now: Date) -> String {
        let proven = provenAge(now: now).map { "the last proven one is \(Age.old($0))" } ?? "none proven"
        let bad = damaged.isEmpty ? "" : "; damaged: \(damaged.joined(separator: ", "))"
        return "\(count) backup\(count == 1 ? "" : "s"), \(proven)\(bad)"
    }
}
