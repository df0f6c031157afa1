// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// Problems that only an operator can solve, reported as failures.
extension EtcdAgent {
    /// A member whose data is gone is replaced if the others have a quorum; otherwise an operator has to decide.
    func requireData(_ report: MemberReport, _ round: Round) throws {
        let record = round.record
        if report.data == .foreign { throw foreign(record) }
        guard let member = record.members[place.member], member.state != .joining, report.hasNothing else { return }
        // Any other operation needs a quorum, and would never end without one.
        if case .restore = record.operation { return }
        let lost = record.voters.filter { $0 == place.member || round.reports[$0]?.hasNothing == true }
        guard record.voters.count - lost.count < MembershipView.quorum(of: record.voters.count) else { return }
        if let trouble = report.trouble, trouble.code == MemberReport.damagedCode {
            throw Failure(.permanent, code: trouble.code, trouble.message, hint: trouble.hint)
        }
        let names = lost.joined(separator: ", ")
        throw Failure(
            .permanent,
            code: "etcd-data-missing",
            "the data of \(lost.count) of \(record.voters.count) members of etcd"
                + " \(record.clusterName)/\(record.etcdCluster) (\(record.id)) is missing from their volumes: \(names)",
            hint:
                "attach the volumes that hold the data, or restore a backup; this prints the plan, and --yes carries it"
                + " out: \(record.commands.restore(lost: lost))"
        )
    }

    private func foreign(_ record: ClusterRecord) -> Failure {
        Failure(
            .permanent,
            code: "etcd-data-foreign",
            "the volume of member \(place.member) of etcd \(record.clusterName)/\(record.etcdCluster) holds etcd data"
                + " of unknown origin, so it is left untouched",
            hint: "attach the right volume, or move the contents of its data directory away so that the member can join"
        )
    }

    /// Refuses a volume that another one has replaced, without reporting anything about the member.
    func requireNotReplaced(_ observation: MemberObservation, _ record: ClusterRecord) async throws {
        guard let note = observation.note, let member = record.members[place.member], member.state == .voter,
            note.isOf(record), note.member == place.member, note.epoch == record.epoch, note.incarnation > 0,
            note.incarnation < member.incarnation
        else { return }
        if observation.isRunning { try await dependencies.host.stop() }
        throw Failure(
            .permanent,
            code: "etcd-volume-replaced",
            "this machine's volume has been replaced by another one as that of member \(place.member) of etcd"
                + " \(record.clusterName)/\(record.etcdCluster)",
            hint: "detach this volume; if the other one is gone for good, wipe this one and the member is replaced"
        )
    }

    /// Never runs a release that cannot take over the data: the member is left as it is until an operator decides.
    func requireRelease(_ report: MemberReport, _ round: Round) throws {
        let (record, release) = (round.record, round.spec.release)
        guard record.members[place.member] != nil, !report.isRunning || !report.isCurrent,
            let reason = rules.objection(
                to: .run(release: release, member: place.member, data: report.releases, record: record)
            )
        else { return }
        let present = (report.releases?.oldest ?? record.release).flatMap(MinorRelease.init)
        let isOlder = present.flatMap { present in release.flatMap(MinorRelease.init).map { $0 < present } } == true
        // The newest backup may be of the newer minor.
        let wayBack =
            "; or, to go back and lose the writes since the upgrade, restore the backup from before it with --backup;"
            + " to list them: \(record.commands.backups)"
        throw Failure(
            .permanent,
            code: "etcd-version-refused",
            "member \(place.member) of etcd \(record.clusterName)/\(record.etcdCluster) is left as it is: \(reason)",
            hint: "declare the previous release again" + (isOlder ? wayBack : ", or one that may follow it")
        )
    }

    /// Fails if etcd is running but not responding, whatever its unit says; during its turn to restart, ``hold(_:_:)``
    /// reports it.
    func requireAnswer(_ report: MemberReport, _ round: Round) throws {
        guard report.isSilent, let trouble = report.trouble, round.record.operation != .restart(member: place.member)
        else {
            return
        }
        let kind: Failure.Class = trouble.code == MemberProblem.full ? .permanent : .waiting
        throw Failure(kind, code: trouble.code, trouble.message, hint: trouble.hint)
    }

    /// Turns an error into what is told, and adds it to the member's report if it needs an operator.
    ///
    /// - Returns: The error, or the full volume that caused it.
    func told(_ error: any Error, _ round: Round) async -> any Error {
        guard var failure = error as? Failure else { return error }
        if ["etcd-not-running", "disk-full"].contains(failure.code),
            let room = await forHint({ try await dependencies.host.room() }), room.isFull
        {
            failure = trouble(round).full(room, cause: failure)
        }
        guard failure.kind == .permanent else { return failure }
        do {
            let held = try await self.report(of: place.member)
            if var report = held.value, report.machine == place.machine, report.trouble?.code != failure.code {
                report.trouble = AgentFailure(failure)
                try await dependencies.registers.write(report, to: .report(of: place.member), replacing: held.version)
            }
        } catch {
            // The failure says more, and the next pass adds it.
        }
        return failure
    }

    /// The messages for problems of this machine's member.
    func trouble(_ round: Round, releases: ReleaseRange? = nil) -> MemberProblem {
        MemberProblem(of: place.member, in: round.record, growth: round.spec.growth, releases: releases)
    }
}
