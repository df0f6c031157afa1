// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// What a machine does for its own member.
extension EtcdAgent {
    /// Brings the machine's member to the state in the record.
    ///
    /// - Returns: A report on the result.
    mutating func keepMember(_ round: Round) async throws -> MemberReport {
        let record = round.record
        var observation = try await dependencies.host.look()
        if observation.note?.isNewer(than: record) == true { throw OutdatedRecord() }
        if case .restore(let restore)? = record.operation {
            if let report = try await follow(restore, round, observation) { return report }
            observation = try await dependencies.host.look()
        }
        try await requireNotReplaced(observation, record)
        guard let member = record.members[place.member] else {
            // etcd itself has removed the member, or it would still be in the record.
            if observation.isRunning { try await dependencies.host.stop() }
            return report(try await dependencies.host.look(), record)
        }
        // A member without an ID from etcd would take another one's place.
        if member.state == .joining, member.etcdID == nil { return report(observation, record) }
        observation = try await prepared(round, member, observation)
        do {
            try await run(round, observation)
        } catch let failure as Failure where failure.code == "etcd-not-running" {
            // An etcd that cannot open its data may end before its start is over.
            let report = try await settled(round)
            guard report.data == .lost else { throw failure }
            return report
        }
        return try await settled(round)
    }

    /// Returns the volume with the member's own data, or prepared for it.
    private func prepared(
        _ round: Round,
        _ member: MemberRecord,
        _ observation: MemberObservation
    ) async throws -> MemberObservation {
        let act = RiskyAction.prepare(
            member: place.member,
            machine: place.machine,
            observation: observation,
            record: round.record
        )
        guard state(for: round, observation) == nil, rules.allow(act) else { return observation }
        try await clear(observation, for: round.record)
        try await dependencies.host.write(VolumeNote(of: place.member, in: round.record, member))
        return try await dependencies.host.look()
    }

    /// Clears a volume of data that etcd must not find.
    func clear(_ observation: MemberObservation, for record: ClusterRecord) async throws {
        if observation.isRunning { try await dependencies.host.stop() }
        if rules.allow(.format(observation: observation, member: place.member)) {
            try await dependencies.host.format()
        } else if observation.hasData, observation.note?.damage != nil {
            try await dependencies.host.setAsideDamaged()
        } else if observation.hasData {
            try await dependencies.host.setAside(kind(of: observation, record))
        }
    }

    private func kind(of observation: MemberObservation, _ record: ClusterRecord) -> DisplacedData {
        guard case .restore(let restore)? = record.operation, let served = restore.served, let note = observation.note,
            note.isOf(record), note.epoch > served
        else { return .replaced }
        return .unfinished
    }

    /// How etcd may start on this volume: to create a cluster if that is due, else in an existing one; `nil`: not at
    /// all.
    private func state(for round: Round, _ observation: MemberObservation) -> EtcdUnit.ClusterState? {
        [EtcdUnit.ClusterState.new, .existing].first {
            rules.allow(.start($0, member: place.member, observation: observation, record: round.record))
        }
    }

    /// Makes sure that etcd runs as declared: starts it at once if it is stopped, restarts it only when allowed.
    private mutating func run(_ round: Round, _ observation: MemberObservation) async throws {
        guard let state = state(for: round, observation) else {
            // What is running here does not use the data that the cluster relies on.
            if observation.isRunning { try await dependencies.host.stop() }
            return
        }
        let (member, release) = (place.member, round.spec.release)
        let earlier = upgradeWait.take()
        var mayStart = true
        switch observation.process {
        case .running(isCurrent: true): return
        case .running(isCurrent: false): mayStart = rules.allow(.restart(member: member, view: await view(of: round)))
        case .stopped: break
        }
        // A member whose trial has failed gets no turn until one has passed.
        guard mayStart || earlier != nil else { return }
        let peers = round.spec.peerURLs(of: round.record.members.keys)
        let start = EtcdStart(state: state, token: round.record.token, member: member, peers: peers, release: release)
        guard rules.allow(.run(release: release, member: member, data: observation.releases, record: round.record))
        else {
            try await resumeFormer(observation, start)
            return
        }
        let others = round.reports.sorted { $0.key < $1.key }.compactMap { name, report in
            name != member && report.incarnation == round.record.members[name]?.incarnation ? report.releases : nil
        }
        let upgrade = MinorUpgrade(start, own: observation.releases, others: others, cluster: round.record.release)
        if let upgrade, try await !hasPassed(upgrade, round, observation, after: earlier) { return }
        guard mayStart else { return }
        try await commit(observation, to: release, from: upgrade?.former)
        try await dependencies.host.start(start)
    }

    /// Whether a new minor has passed its trial; if not, the trial goes on, and the member stays with what it ran.
    private mutating func hasPassed(
        _ upgrade: MinorUpgrade,
        _ round: Round,
        _ observation: MemberObservation,
        after earlier: Failure?
    ) async throws -> Bool {
        guard let rehearse = dependencies.rehearse else { return true }
        let view = await view(of: round)
        let isStalled = view.stalled.contains(place.member)
        do {
            if try await resumeFormer(observation, upgrade.start) { return false }
        } catch let failure as Failure where failure.code == "etcd-not-running" && isStalled {
            // The new release may be what mends it.
        }
        var upgrade = upgrade
        upgrade.endpoint = view.endpoint ?? (view.statuses[place.member] == nil ? nil : place.clientURL)
        // The files of an etcd that may be at work are no backup.
        guard upgrade.endpoint != nil || observation.hasData && (!observation.isRunning || isStalled) else {
            upgradeWait = earlier
            return false
        }
        try await dependencies.host.checkStart()
        do {
            try await rehearse(upgrade)
            return true
        } catch let error as CancellationError {
            throw error
        } catch let failure as Failure where failure.code == PendingBackup.underWay {
            upgradeWait = earlier ?? failure
        } catch {
            // In its first wording: a report that changed with every byte would be written on every pass.
            let delay = upgrade.delay(by: error, growth: round.spec.growth)
            upgradeWait = earlier?.message == delay.message && earlier?.hint == delay.hint ? earlier : delay
        }
        return false
    }

    /// Starts a stopped member with the release that its data is from, if the machine still has that program.
    ///
    /// - Returns: Whether it has started it.
    @discardableResult
    func resumeFormer(_ observation: MemberObservation, _ start: EtcdStart) async throws -> Bool {
        guard !observation.isRunning, let releases = observation.releases, !releases.spansMinors else { return false }
        var start = start
        (start.release, start.isFormer) = (releases.newest, true)
        do { try await dependencies.host.start(start) } catch is NoFormerProgram { return false }
        return true
    }

    /// Notes on the volume which release is about to take over its data, so a binary of that release must exist;
    /// `former` is the cluster's release, for a member without data.
    func commit(_ observation: MemberObservation, to release: String?, from former: String? = nil) async throws {
        try await dependencies.host.checkStart()
        guard let release, var note = observation.note else { return }
        var releases = observation.releases ?? ReleaseRange(former ?? release)
        releases.add(release)
        guard note.releases != releases else { return }
        note.releases = releases
        try await dependencies.host.write(note)
    }

    /// Looks again, and notes on the volume what must be known when the store cannot be reached.
    private mutating func settled(_ round: Round) async throws -> MemberReport {
        let record = round.record
        let observation = try await dependencies.host.look()
        guard var note = observation.note, note.isOf(place.member, in: record) else {
            return report(observation, record)
        }
        let status =
            observation.isRunning && observation.hasData
            ? try? await dependencies.etcd.status(of: place.clientURL) : nil
        let serves = status.map { isOwn($0, record) } ?? false
        let exits = observation.hasData ? await exits(serves: serves, incarnation: note.incarnation) : []
        note.damage = serves ? nil : EtcdExits.damage(in: exits) ?? note.damage
        noteWitnesses(in: &note, round)
        if !record.isRestoring, let number = record.commandNumber {
            note.commandNumber = max(number, note.commandNumber ?? 0)
        }
        let isOpen = !note.initialised || note.releases.map { $0.oldest != $0.newest } ?? true
        if isOpen, let status, serves {
            note.initialised = true
            note.releases = ReleaseRange(status.version)
        }
        if note != observation.note { try await dependencies.host.write(note) }
        var report = report(observation, record)
        report.releases = observation.hasData ? note.releases : nil
        if report.data == .prepared, note.initialised { report.data = .good }
        report.backupInterval = round.spec.backupInterval
        report.isOnTrial = dependencies.isOnTrial() ? true : nil
        report.isLeaderless = status?.leader == 0 ? true : nil
        if serves { report.unhealthyPeers = await unhealthyPeers(round) }
        if let damage = note.damage, observation.hasData {
            report.data = .lost
            report.trouble = AgentFailure(trouble(round).damaged(damage))
        } else if observation.isRunning {
            let room = try await dependencies.host.room()
            let problem = trouble(round, releases: note.releases)
            report.trouble = watch.look(room, status, problem, exits: exits, at: dependencies.now()).map {
                AgentFailure($0)
            }
        }
        if let delay = upgradeWait, delay.code == MinorUpgrade.delayed {
            report.isUpgradeDelayed = true
            report.trouble?.message += "; \(delay.message)"
            report.trouble = report.trouble ?? AgentFailure(delay)
        }
        return report
    }

    /// The errors with which etcd has exited since it last served; those of earlier data do not count.
    private mutating func exits(serves: Bool, incarnation: Int) async -> [String] {
        let now = dependencies.now()
        guard !serves, let outage, outage.incarnation == incarnation else {
            outage = serves ? nil : (now, incarnation)
            return []
        }
        return now - outage.since < EtcdExits.shortestLoop ? [] : await dependencies.exits(now - outage.since)
    }

    /// A machine that is cut off or dead cannot correct its own report, so the others say what they see.
    private func unhealthyPeers(_ round: Round) async -> [String]? {
        var urls = round.reports.filter { round.record.voters.contains($0.key) }.mapValues(\.clientURL)
        urls[place.member] = nil
        guard !urls.isEmpty else { return nil }
        let statuses = await dependencies.etcd.statuses(of: urls.values.sorted())
        let names = urls.filter { statuses[$0.value]?.leader ?? 0 == 0 }.keys.sorted()
        return names.isEmpty ? nil : names
    }

    /// Whether this machine's etcd responds as the expected member and sees a leader.
    private func isOwn(_ status: EtcdStatus, _ record: ClusterRecord) -> Bool {
        let wanted = record.members[place.member]?.etcdID
        return status.leader != 0 && (wanted == nil || wanted == status.memberID)
    }

    func report(_ observation: MemberObservation, _ record: ClusterRecord) -> MemberReport {
        MemberReport(
            machine: place.machine,
            address: place.address,
            clientURL: place.clientURL,
            data: data(observation, record),
            incarnation: observation.note?.incarnation,
            epoch: observation.note?.epoch,
            isRunning: observation.isRunning,
            isCurrent: observation.isCurrent,
            releases: observation.releases
        )
    }

    private func data(_ observation: MemberObservation, _ record: ClusterRecord) -> MemberReport.Data {
        guard let note = observation.note, note.isOf(record) else { return observation.hasData ? .foreign : .none }
        guard note.isOf(place.member, in: record) else { return observation.hasData ? .stale : .none }
        if note.initialised { return observation.hasData ? .good : .lost }
        return .prepared
    }
}
