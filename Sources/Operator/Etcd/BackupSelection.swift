// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import EtcdRecords
import FoundationEssentials

/// Chooses the backup to restore: the newest without a known problem, tested or not.
///
/// Machines test an untested backup before any member stops.
struct BackupSelection {
    let order: BackupOrder
    /// The cluster that the data must belong to; `nil` if it is unknown.
    let identity: String?
    /// The etcd release that will serve the data; `nil` if it is unknown.
    let release: String?
    /// How much data may be lost without naming a backup, in seconds: one backup interval.
    let interval: Double
    /// When etcd last accepted writes: now, if a member is running; `nil` if unknown.
    let written: Date?
    /// A backup that the machines have refused to restore.
    var refused: String?

    /// Backups are taken a little later than they are due.
    private static let slack: Double = 120
    /// A backup with fewer keys than one in this many probably lacks data.
    private static let share: Int64 = 10

    init(backups: [StoredBackup], record: ClusterRecord?, release: String?, members: [MemberStatus]) {
        order = BackupOrder(backups, in: record)
        identity = record?.id
        self.release = release
        interval = members.compactMap { $0.report?.backupInterval }.max() ?? BackupPolicy.standard.interval
        written = members.compactMap(\.lastServed).max()
    }

    /// Newest first.
    var backups: [StoredBackup] { order.backups }

    /// Why a backup cannot be restored; `nil` if no reason is known.
    func objection(to backup: StoredBackup) -> CommandFailure? {
        if let flaw = backup.flaw { return CommandFailure("\(flaw.isNewer ? "" : "damaged: ")[\(flaw.code)] \(flaw)") }
        if backup.name.description == refused { return CommandFailure("its restore was refused") }
        if let identity, backup.record?.source.identity != identity {
            return CommandFailure("it belongs to a cluster other than \(identity)")
        }
        guard let release, let record = backup.record else { return nil }
        do {
            try record.requireServable(by: release)
            return nil
        } catch {
            return CommandFailure(reasons: CommandFailure.lines(of: error))
        }
    }

    /// The newest backup that can be restored.
    var newest: StoredBackup? { backups.first { objection(to: $0) == nil } }

    /// Why ``newest`` has to be confirmed by its name, and the backups to choose from.
    var question: (reason: String, names: [BackupName])? { order.question { objection(to: $0) == nil } }

    /// Finds a backup by name.
    ///
    /// - Throws: ``CommandFailure`` if there is none, or if it cannot be restored.
    func named(_ name: String, _ commands: OperatorCommands) throws -> StoredBackup {
        guard let found = backups.first(where: { $0.name.description == name }) else {
            throw CommandFailure("there is no backup \(name)", remedy: "to list them: \(commands.backups)")
        }
        guard let objection = objection(to: found) else { return found }
        throw CommandFailure(
            "backup \(name) cannot be restored: \(objection)",
            remedy: "to restore the newest usable one: \(commands.restore())"
        )
    }

    /// The newest backup that can be restored, if that does not lose more data than an operator may expect.
    ///
    /// - Throws: ``CommandFailure`` with the commands that restore it all the same.
    func unnamed(_ commands: OperatorCommands, lost: [String], now: Date) throws -> StoredBackup {
        guard let found = newest else {
            guard let last = backups.first, let objection = objection(to: last) else {
                throw CommandFailure("there is no backup of this etcd cluster")
            }
            throw CommandFailure(
                "none of the \(backups.count) backups can be restored; the newest, \(last.name): \(objection)"
            )
        }
        // First, since the other refusals would offer a backup without saying that it is nearly empty.
        if let fuller = fuller(than: found) { throw choice(between: found, and: fuller, commands, lost: lost) }
        if let (reason, names) = question {
            let choices = names.map { commands.restore($0, lost: lost) }
            throw CommandFailure(reason, remedy: "choose by name: \(choices.joined(separator: ", or "))")
        }
        if let last = backups.first, abs(last.name.taken.timeIntervalSince(found.name.taken)) > interval + Self.slack {
            let age = Age.text(abs(last.name.taken.timeIntervalSince(found.name.taken)))
            let reason = objection(to: last).map { " (\($0))" } ?? ""
            throw CommandFailure(
                "the newest usable backup, \(found.name), is \(age) older than the newest one, \(last.name)\(reason)",
                remedy: "to accept losing the changes in between: \(commands.restore(found.name, lost: lost))"
            )
        }
        if found.name.taken.timeIntervalSince(now) > interval + Self.slack {
            throw CommandFailure(
                "the newest usable backup, \(found.name), is dated \(Age.ago(now.timeIntervalSince(found.name.taken))), so"
                    + " nothing shows how much etcd has accepted since it was taken",
                remedy: "to accept losing that: \(commands.restore(found.name, lost: lost))"
            )
        }
        if let written, written.timeIntervalSince(found.name.taken) > interval + Self.slack {
            throw CommandFailure(
                "the newest usable backup, \(found.name), is \(Age.text(written.timeIntervalSince(found.name.taken)))"
                    + " old, and etcd may have accepted writes since then",
                remedy: "to accept losing them: \(commands.restore(found.name, lost: lost))"
            )
        }
        return found
    }

    private func choice(
        between found: StoredBackup,
        and fuller: StoredBackup,
        _ commands: OperatorCommands,
        lost: [String]
    ) -> CommandFailure {
        let usable = ([fuller] + backups).first { objection(to: $0) == nil && Self.dwarfs($0, found) }
        let lead = usable.map {
            "choose that with \($0.keys) keys: \(commands.restore($0.name, lost: lost)), or "
        }
        return CommandFailure(
            "the newest usable backup \(found.name) has \(found.keys) keys, but \(fuller.name) has \(fuller.keys)",
            remedy: (lead ?? "no usable one has as many; to restore it all the same: ")
                + commands.restore(found.name, lost: lost)
        )
    }

    /// A backup with far more keys that is newer, was asked for, or is from before the last restore, whose keys clients
    /// may not have deleted on purpose.
    private func fuller(than found: StoredBackup) -> StoredBackup? {
        guard let epoch = found.record?.source.epoch else { return nil }
        let newer = order.newer(than: found.name).map(\.name)
        return backups.first { other in
            guard let record = other.record, Self.dwarfs(other, found),
                identity == nil || record.source.identity == identity
            else { return false }
            let isRecent = found.name.taken.timeIntervalSince(other.name.taken) < Retention.wantedAge
            return newer.contains(other.name) || other.name.description == refused
                || record.source.epoch < epoch && isRecent && !record.isImported
        }
    }

    private static func dwarfs(_ one: StoredBackup, _ other: StoredBackup) -> Bool {
        guard let many = one.record?.snapshot.keys, let few = other.record?.snapshot.keys else { return false }
        return many > share * max(few, 1)
    }
}

extension StoredBackup {
    var keys: String { record?.snapshot.keys.map { "\($0)" } ?? "an unknown number of" }
}

extension CommandFailure {
    /// A refusal to choose for the operator, who repeats the command with an option and one of some names.
    package init(_ reason: String, choosing option: String, _ names: [some CustomStringConvertible]) {
        self.init(reason, remedy: "add " + names.map { "\(option) \($0)" }.joined(separator: ", or "))
    }
}
