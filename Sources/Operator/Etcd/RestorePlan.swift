// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import EtcdRecords
import FoundationEssentials

/// The steps of a restore, shown to the operator before it starts.
package struct RestorePlan {
    let chosen: StoredBackup
    let choice: BackupSelection
    let members: [MemberStatus]
    let lost: [String]
    /// `nil` if the membership record is lost.
    let record: ClusterRecord?
    let now: Date
    /// The version of the membership record, which a rebuilt one replaces.
    let recordVersion: SlotVersion?
    /// Whether the backup was chosen as the newest, not by name.
    let isNewest: Bool

    private var answering: [String] { members.filter { $0.silence == nil }.map(\.name) }

    // MARK: Backups

    package static let columns = ["BACKUP", "TAKEN", "REVISION", "KEYS", "RESTORED"]

    /// The chosen backup and all newer ones, each with why it is or is not restored.
    package func backups() -> [[String]] {
        // All of the cluster's own backups come before an imported one, and the newest stands for them.
        let limit = chosen.record?.isImported == true ? 1 : Int.max
        let newer = choice.order.newer(than: chosen.name).prefix(limit).map {
            ($0, "no: " + (choice.objection(to: $0)?.description ?? "another backup was named"))
        }
        return (newer + [(chosen, "yes; " + trust)]).map { backup, word in
            [
                backup.name.description, Age.ago(now.timeIntervalSince(backup.name.taken)),
                "\(backup.name.revision)", backup.record?.snapshot.keys.map { "\($0)" } ?? "?", word,
            ]
        }
    }

    private var trust: String {
        chosen.tried.map { "test restore succeeded \(Age.ago(now.timeIntervalSince($0)))" } ?? "not tested yet"
    }

    // MARK: Steps

    package static let steps = ["STEP", "WHAT", "QUORUM BEFORE", "AFTER"]

    package func rows() -> [[String]] {
        let before = answering.isEmpty ? "no member answers" : "\(answering.count) of \(members.count) answer"
        let stopping = members.map(\.name).filter { !lost.contains($0) }
        var steps: [[String]] = []
        if chosen.proofStatus == .unproven {
            steps.append(["test the backup; if that fails, stop here", before, "unchanged"])
        }
        if !answering.isEmpty {
            steps.append(["back up the current data of \(answering.joined(separator: ", "))", before, "unchanged"])
        }
        steps += [
            [
                "stop \(stopping.isEmpty ? "all members that answer" : stopping.joined(separator: ", "))", before,
                "none: etcd is down",
            ],
            ["restore \(chosen.name) on one of them\(epoch)", "none", "none"],
            ["start it; revisions continue above the previous ones", "none", "1 of 1"],
        ]
        for number in members.indices.dropFirst() {
            steps.append([
                "the next member joins without data and becomes a voter", "\(number) voter\(number == 1 ? "" : "s")",
                "\(number + 1) voters",
            ])
        }
        return steps.enumerated().map { ["\($0 + 1)"] + $1 }
    }

    private var epoch: String { record.map { ", as epoch \($0.epoch + 1)" } ?? "" }

    // MARK: Warnings

    /// What else the operator should know.
    package func remarks() -> [String] {
        let age = Age.ago(now.timeIntervalSince(chosen.name.taken))
        var remarks = ["changes made since the backup was taken \(age) will be lost"]
        if isNewest, !answering.isEmpty, answering.count < EtcdQuorum.majority(of: members.count) {
            remarks = [
                "what \(answering.joined(separator: ", ")) still holds is backed up and restored instead; only if that"
                    + " fails, \(remarks[0])"
            ]
        }
        if answering.isEmpty {
            let silences = members.map { "\($0.name) \($0.silence ?? "")" }.joined(separator: ", ")
            remarks.append(
                "no member answers, so the current data is not backed up first"
                    + (silences.isEmpty ? "" : ": \(silences)")
            )
        }
        if case .restore(let restore)? = record?.operation {
            remarks.append("a restore of \(restore.backup) is under way; this one will replace it")
        }
        if record == nil {
            remarks.append("the list of members is lost; it will be rebuilt from their reports")
        }
        return remarks
    }
}
