// SPDX-License-Identifier: Apache-2.0
extension SafetyRules {
    private static let force =
        "bring back the store or that machine, or run this on one waiting control plane, which starts them all:"
        + " \(OperatorCommands.forcedStart); \(OperatorCommands.forcedStartRisk)"

    /// Rules that keep members without the store from reviving a cluster that a restore has replaced.
    static let peerRules: [Rule] = [
        // Not even an operator overrules this one.
        Rule(name: "start-together-never-outdated", remedy: "bring back the store, which then decides") { act in
            guard case .startTogether(let note, let answers, _) = act else { return nil }
            let stop = "the store cannot be read, and member \(note.member) may be outdated: member"
            if let newer = answers.first(where: { $0.epoch > note.epoch }) {
                return "\(stop) \(newer.member) has epoch \(newer.epoch), not \(note.epoch)"
            }
            let coeval = answers.filter { $0.epoch == note.epoch }
            if let stopped = coeval.first(where: { $0.voters == nil && note.isVoter($0) }) {
                return "\(stop) \(stopped.member) has stopped for a restore"
            }
            let successor = coeval.first { $0.voters?[note.member]?.incarnation ?? 0 > note.incarnation }
            return successor.map { "\(stop) \($0.member) knows a later volume of it" }
        },
        // A majority is not enough: two members that a restore has declared lost would agree with each other.
        Rule(name: "start-together-only-all", remedy: force) { act in
            guard case .startTogether(let note, let answers, isForced: false) = act else { return nil }
            let heard = Set(answers.map(\.member) + [note.member])
            let silent = (note.voters ?? [:]).filter { !heard.contains($0.key) }
                .map { "\($0.key) at \($0.value.address ?? "an unknown address")" }
            guard !silent.isEmpty else { return nil }
            return "the store cannot be read, and member \(note.member) of etcd \(note.etcdCluster) waits for the word"
                + " of member \(silent.sorted().joined(separator: ", "))"
        },
        Rule(name: "start-together-only-agreed", remedy: force) { act in
            guard case .startTogether(let note, let answers, isForced: false) = act,
                let other = answers.first(where: { $0.epoch != note.epoch || $0.membership != note.membership })
            else { return nil }
            return "the store cannot be read, and members \(note.member) and \(other.member) of etcd"
                + " \(note.etcdCluster) disagree on their epoch or on who is a member"
        },
    ]
}

extension VolumeNote {
    /// The voters' incarnations by name.
    fileprivate var membership: [String: Int]? { voters?.mapValues(\.incarnation) }

    /// Whether another volume is that of one of this one's voters.
    fileprivate func isVoter(_ other: VolumeNote) -> Bool { voters?[other.member]?.incarnation == other.incarnation }
}
