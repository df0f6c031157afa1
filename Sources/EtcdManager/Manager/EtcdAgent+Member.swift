// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

/// What a machine does for its own member.
extension EtcdAgent {
    /// Brings the machine's member to the state in the record.
    ///
    /// - Returns: A report on the result.
    mutating func keepMember(_ round: Round) async throws -> MemberReport {
        let record = round.record
        var sight = try await means.host.look()
        if sight.note?.isNewer(than: record) == true { throw OutdatedRecord() }
        if case .restore(let restore)? = record.operation {
            if let report = try await follow(restore, round, sight) { return report }
            sight = try await means.host.look()
        }
        try await requireNotReplaced(sight, record)
        guard let member = record.members[place.member] else {
            // etcd itself has removed the member, or it would still be in the record.
            if sight.isRunning { try await means.host.stop() }
            return report(try await means.host.look(), record)
        }
        // A member without an ID from etcd would take another one's place.
        if member.state == .joining, member.etcdID == nil { return report(sight, record) }
        try await run(round, try await prepared(round, member, sight))
        return try await settled(round)
    }

    /// Returns the volume with the member's own data, or prepared for it.
    private func prepared(
        _ round: Round,
        _ member: MemberRecord,
        _ sight: MemberObservation
    ) async throws -> MemberObservation {
        let act = RiskyAction.prepare(member: place.member, machine: place.machine, sight: sight, record: round.record)
        guard state(for: round, sight) == nil, rules.allow(act) else { return sight }
        try await clear(sight, for: round.record)
        try await means.host.write(VolumeNote(of: place.member, in: round.record, member))
        return try await means.host.look()
    }

    /// Clears a volume of data that etcd must not find.
    func clear(_ sight: MemberObservation, for record: ClusterRecord) async throws {
        if sight.isRunning { try await means.host.stop() }
        if rules.allow(.format(sight: sight, member: place.member)) {
            try await means.host.format()
        } else if sight.hasData {
            try await means.host.setAside(kind(of: sight, record))
        }
    }

    private func kind(of sight: MemberObservation, _ record: ClusterRecord) -> DisplacedData {
        guard case .restore(let restore)? = record.operation, let served = restore.served, let note = sight.note,
            note.isOf(record), note.epoch > served
        else { return .replaced }
        return .unfinished
    }

    /// How etcd may start on this volume: to create a cluster if that is due, else in an existing one; `nil`: not at
    /// all.
    private func state(for round: Round, _ sight: MemberObservation) -> EtcdUnit.ClusterState? {
        [EtcdUnit.ClusterState.new, .existing].first {
            rules.allow(.start($0, member: place.member, sight: sight, record: round.record))
        }
    }

    /// Makes sure that etcd runs as declared: starts it at once if it is stopped, restarts it only when allowed.
    private mutating func run(_ round: Round, _ sight: MemberObservation) async throws {
        guard let state = state(for: round, sight) else {
            // What is running here does not use the data that the cluster relies on.
            if sight.isRunning { try await means.host.stop() }
            return
        }
        switch sight.process {
        case .running(isCurrent: true): return
        case .running(isCurrent: false):
            guard rules.allow(.restart(member: place.member, view: await view(of: round))) else { return }
        case .stopped: break
        }
        let release = round.spec.release
        let act = RiskyAction.run(release: release, member: place.member, data: sight.releases, record: round.record)
        guard rules.allow(act) else { return }
        try await commit(sight, to: release)
        let peers = round.spec.peerURLs(of: round.record.members.keys)
        try await means.host.start(
            EtcdStart(state: state, token: round.record.token, member: place.member, peers: peers, release: release)
        )
    }

    /// Notes on the volume which release is about to take over its data; there is no way back afterwards, so a binary
    /// of that release must exist.
    func commit(_ sight: MemberObservation, to release: String?) async throws {
        try await means.host.checkStart()
        guard let release, var note = sight.note else { return }
        var releases = sight.releases ?? ReleaseRange(release)
        releases.add(release)
        guard note.releases != releases else { return }
        note.releases = releases
        try await means.host.write(note)
    }

    /// Looks again, and notes on the volume what must be known when the store cannot be reached.
    private mutating func settled(_ round: Round) async throws -> MemberReport {
        let record = round.record
        let sight = try await means.host.look()
        guard var note = sight.note, note.isOf(place.member, in: record) else { return report(sight, record) }
        let status = sight.isRunning && sight.hasData ? try? await means.etcd.status(of: place.clientURL) : nil
        note.alone = record.members.count == 1
        note.witnesses = witnesses(round)
        if !record.isRestoring, let number = record.commandNumber {
            note.commandNumber = max(number, note.commandNumber ?? 0)
        }
        let isOpen = !note.initialised || note.releases.map { $0.oldest != $0.newest } ?? true
        if isOpen, let status, isOwn(status, record) {
            note.initialised = true
            note.releases = ReleaseRange(status.version)
        }
        if note != sight.note { try await means.host.write(note) }
        var report = report(sight, record)
        report.releases = sight.hasData ? note.releases : nil
        if report.data == .prepared, note.initialised { report.data = .good }
        report.backupInterval = round.spec.backupInterval
        if sight.isRunning {
            let room = try? await means.host.room()
            report.trouble = watch.look(room, status, trouble(round), at: means.now()).map { AgentFailure(of: $0) }
        }
        return report
    }

    /// Whether this machine's etcd responds as the expected member and sees a leader.
    private func isOwn(_ status: EtcdStatus, _ record: ClusterRecord) -> Bool {
        let wanted = record.members[place.member]?.etcdID
        return status.leader != 0 && (wanted == nil || wanted == status.memberID)
    }

    func report(_ sight: MemberObservation, _ record: ClusterRecord) -> MemberReport {
        MemberReport(
            machine: place.machine,
            address: place.address,
            clientURL: place.clientURL,
            data: data(sight, record),
            incarnation: sight.note?.incarnation,
            epoch: sight.note?.epoch,
            isRunning: sight.isRunning,
            isCurrent: sight.isCurrent,
            releases: sight.releases
        )
    }

    private func data(_ sight: MemberObservation, _ record: ClusterRecord) -> MemberReport.Data {
        guard let note = sight.note, note.isOf(record) else { return sight.hasData ? .foreign : .none }
        guard note.isOf(place.member, in: record) else { return sight.hasData ? .stale : .none }
        if note.initialised { return sight.hasData ? .good : .lost }
        return .prepared
    }
}
