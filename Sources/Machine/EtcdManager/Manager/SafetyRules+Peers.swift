// SPDX-License-Identifier: Apache-2.0
/// A start of etcd on the word of the other voters' volumes, or of an operator, because the store cannot be read.
///
/// It is no case of ``RiskyAction``, since a new case would break the programs that switch over the released ones.
struct JointStart {
    var note: VolumeNote
    var answers: [VolumeNote]
    var isForced: Bool
}

extension SafetyRules {
    private static let force =
        "bring back the store or that machine, or run this on one waiting control plane, which starts them all:"
        + " \(OperatorCommands.forcedStart); \(OperatorCommands.forcedStartRisk)"

    /// Rules that keep members without the store from reviving a cluster that a restore has replaced.
    static let peerRules: [Rule] = [
        // Not even an operator overrules this one.
        jointStartRule(name: "start-together-never-outdated", remedy: "bring back the store, which then decides") {
            start in
            let note = start.note
            let stop = "the store cannot be read, and member \(note.member) may be outdated: member"
            if let newer = start.answers.first(where: { $0.epoch > note.epoch }) {
                return "\(stop) \(newer.member) has epoch \(newer.epoch), not \(note.epoch)"
            }
            let coeval = start.answers.filter { $0.epoch == note.epoch }
            if let stopped = coeval.first(where: { $0.voters == nil && note.isVoter($0) }) {
                return "\(stop) \(stopped.member) has stopped for a restore"
            }
            let successor = coeval.first { $0.voters?[note.member]?.incarnation ?? 0 > note.incarnation }
            return successor.map { "\(stop) \($0.member) knows a later volume of it" }
        },
        // A majority is not enough: two members that a restore has declared lost would agree with each other.
        jointStartRule(name: "start-together-only-all", remedy: force) { start in
            guard !start.isForced else { return nil }
            let note = start.note
            let heard = Set(start.answers.map(\.member) + [note.member])
            let silent = (note.voters ?? [:]).filter { !heard.contains($0.key) }
                .map { "\($0.key) at \($0.value.address ?? "an unknown address")" }
            guard !silent.isEmpty else { return nil }
            return "the store cannot be read, and member \(note.member) of etcd \(note.etcdCluster) waits for the word"
                + " of member \(silent.sorted().joined(separator: ", "))"
        },
        jointStartRule(name: "start-together-only-agreed", remedy: force) { start in
            let note = start.note
            guard !start.isForced,
                let other = start.answers.first(where: { $0.epoch != note.epoch || $0.membership != note.membership })
            else { return nil }
            return "the store cannot be read, and members \(note.member) and \(other.member) of etcd"
                + " \(note.etcdCluster) disagree on their epoch or on who is a member"
        },
    ]

    private static func jointStartRule(
        name: String,
        remedy: String,
        objection: @escaping @Sendable (JointStart) -> String?
    ) -> Rule {
        Rule(name: name, remedy: remedy, objection: { _ in nil }, objectionToJointStart: objection)
    }
}

extension VolumeNote {
    /// The voters' incarnations by name.
    fileprivate var membership: [String: Int]? { voters?.mapValues(\.incarnation) }

    /// Whether another volume is that of one of this one's voters.
    fileprivate func isVoter(_ other: VolumeNote) -> Bool { voters?[other.member]?.incarnation == other.incarnation }
}
