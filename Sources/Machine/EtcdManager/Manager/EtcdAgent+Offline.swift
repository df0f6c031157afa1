// SPDX-License-Identifier: Apache-2.0
import Core

/// What a machine does while the store cannot be read. See <doc:0001-agree-through-the-store>.
extension EtcdAgent {
    /// Does only what the volume and the other members prove safe.
    ///
    /// - Returns: Whether etcd is running.
    func runWithoutStore(_ spec: EtcdSpec, isConfirmed: Bool = false) async throws -> Bool {
        let observation = try await dependencies.host.look()
        if observation.isRunning { return true }
        guard let note = observation.note else { return false }
        let isConfirmed = if isConfirmed || note.alone { true } else { try await isConfirmedByPeers(note) }
        try rules.check(.startUnrecorded(note: note, hasData: observation.hasData, isConfirmed: isConfirmed))
        let start = EtcdStart(
            state: .existing,
            token: "\(note.id)-\(note.epoch)",
            member: note.member,
            peers: spec.peerURLs(of: [note.member]),
            release: spec.release
        )
        let act = RiskyAction.run(release: spec.release, member: note.member, data: observation.releases, record: nil)
        var obstacle = rules.refusal(of: act)
        if obstacle == nil { obstacle = await untriedMinor(start, note, spec) }
        if let obstacle {
            guard try await resumeFormer(observation, start) else { throw obstacle }
            return true
        }
        try await commit(observation, to: spec.release)
        try await dependencies.host.start(start)
        return true
    }

    /// The failure if a start would be the first of a new minor, whose backup needs the store.
    private func untriedMinor(_ start: EtcdStart, _ note: VolumeNote, _ spec: EtcdSpec) async -> Failure? {
        guard dependencies.rehearse != nil, MinorUpgrade(start, own: note.releases, others: [], cluster: nil) != nil
        else { return nil }
        let addresses = (note.voters ?? [:]).filter { $0.key != note.member }.compactMap(\.value.address).sorted()
        let notes = await dependencies.peers?.answers(from: addresses).map(\.note) ?? []
        let others = notes.filter { $0.id == note.id && $0.epoch == note.epoch }.compactMap(\.releases)
        return MinorUpgrade(start, own: note.releases, others: others, cluster: nil)?
            .delay(by: RegisterError.unavailable(reason: "a backup needs the cluster's record"), growth: spec.growth)
    }

    /// Notes who can confirm this machine's member later.
    func noteWitnesses(in note: inout VolumeNote, _ round: Round) {
        let record = round.record
        let voters = record.voters
        note.alone = record.members.count == 1
        note.voters = nil
        note.witnesses = nil
        guard voters.contains(place.member) else { return }
        var noted: [String: VolumeNote.Voter] = [:]
        for (name, member) in record.members where member.state == .voter {
            noted[name] = VolumeNote.Voter(incarnation: member.incarnation, address: round.reports[name]?.address)
        }
        noted[place.member]?.address = place.address
        note.voters = noted
        guard voters.count > 2, let id = record.members[place.member]?.etcdID else { return }
        note.witnesses = .init(
            etcdID: id,
            clientURLs: voters.filter { $0 != place.member }.compactMap { round.reports[$0]?.clientURL }
        )
    }

    /// - Throws: `Failure` (waiting), which names the voters whose word is missing.
    private func isConfirmedByPeers(_ note: VolumeNote) async throws -> Bool {
        guard let peers = dependencies.peers, let voters = note.voters else {
            return await isListed(by: note.witnesses)
        }
        let others = voters.filter { $0.key != note.member }.compactMap(\.value.address).sorted()
        let answers = await peers.answers(from: others).filter { $0.note.id == note.id }
        let isOrdered = answers.contains { $0.isForced && $0.note.epoch == note.epoch }
        let isForced = if isOrdered { true } else { try await peers.isForced() }
        let start = RiskyAction.startTogether(note: note, answers: answers.map(\.note), isForced: isForced)
        if let refusal = rules.refusal(of: start), await !isListed(by: note.witnesses) {
            // An order that is refused here must not reach a member that knows less.
            if isForced { try await peers.setForced(false) }
            throw refusal
        }
        if isOrdered { try await peers.setForced(true) }
        // The boot may have rewritten the hosts file.
        try await dependencies.host.resolve(voters.compactMapValues(\.address))
        return true
    }

    /// Whether etcd's leader lists this member while the others are a quorum by themselves, so that starting it cannot
    /// revive a cluster that a restore has replaced.
    private func isListed(by witnesses: VolumeNote.Witnesses?) async -> Bool {
        guard let witnesses else { return false }
        let answers = await dependencies.etcd.statuses(of: witnesses.clientURLs)
        guard
            let (endpoint, leader) = answers.sorted(by: { $0.key < $1.key }).first(where: { $1.leader == $1.memberID }),
            let listed = try? await dependencies.etcd.members(at: endpoint).members,
            // Otherwise the member has run on another machine since.
            listed.first(where: { $0.id == witnesses.etcdID })?.clientURLs.allSatisfy({ $0 == place.clientURL }) == true
        else { return false }
        let voters = Set(listed.filter { !$0.isLearner }.map(\.id))
        let serving = voters.intersection(answers.values.filter { $0.leader == leader.memberID }.map(\.memberID))
        return voters.subtracting(serving).contains(witnesses.etcdID)
            && serving.count >= MembershipView.quorum(of: voters.count)
    }
}
