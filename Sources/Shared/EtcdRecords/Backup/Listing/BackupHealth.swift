// SPDX-License-Identifier: Apache-2.0
import Core
public import FoundationEssentials

/// Whether an etcd cluster is properly backed up.
///
/// It is not if a backup is known to be damaged and no newer one is proven, or if no backup from the last two proof
/// intervals is proven. A cluster younger than that, according to its record, is given the time; one of unknown age is
/// not. A date in the future proves no age.
public struct BackupHealth: Sendable, Equatable {
    /// A summary of the backups.
    public var summary: BackupSummary
    /// What is wrong; `nil` if nothing is.
    public var fault: String?
    /// Which backups are dated in the future; `nil` if none is.
    package var warning: String?

    /// How far clocks may differ, in seconds.
    private static let slack: Double = 300

    /// Judges the backups in a store.
    ///
    /// - Parameters:
    ///   - backups: All backups of the cluster, in any order.
    ///   - begun: ``ClusterRecord/begun``.
    ///   - policy: How often backups are tested.
    ///   - now: The time.
    public init(of backups: [StoredBackup], begun: String?, policy: BackupPolicy = .standard, now: Date) {
        self.init(of: BackupOrder(backups), begun: begun, policy: policy, now: now)
    }

    package init(of order: BackupOrder, begun: String?, policy: BackupPolicy = .standard, now: Date) {
        summary = BackupSummary(of: order)
        let limit = policy.longestUnproven
        func age(_ date: Date?) -> Double? {
            date.map(now.timeIntervalSince).flatMap { $0 >= -Self.slack ? max(0, $0) : nil }
        }
        let future = order.backups.map(\.name).filter { age($0.taken) == nil }
        warning = future.max().map { name in
            "backup \(name) is \(Age.old(now.timeIntervalSince(name.taken)))"
                + (future.count > 1 ? ", the farthest of \(future.count) such backups" : "")
        }
        let newest = order.backups.filter { $0.record != nil || age($0.name.taken) != nil }
        let passed = newest.provable.filter { $0.proofStatus == .proven }.map(\.name)
        let proven = passed.filter { age($0.taken) != nil }.max()
        if let worst = newest.prefix(while: { $0.name != passed.first }).first(where: { $0.proofStatus == .failed }) {
            let damage = worst.damage ?? worst.proof?.damage
            fault =
                "backup \(worst.name) cannot be restored, and no newer one is proven: [\(damage?.code ?? "unknown")]"
                + " \(damage?.description ?? "")"
            return
        }
        let ran = age(begun.flatMap { try? Date($0, strategy: .iso8601) })
        guard let since = age(proven?.taken) ?? ran else {
            fault = "no backup is proven, and it is unknown how long etcd has been running"
            return
        }
        guard since > limit else { return }
        fault =
            proven == nil
            ? "no backup is proven, but etcd has been running for \(Age.text(since))"
            : "the last proven backup is \(Age.text(since)) old; the limit is \(Age.text(limit))"
    }
}
