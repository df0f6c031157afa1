// SPDX-License-Identifier: Apache-2.0

/// What a machine does for its own member during a restore.
extension EtcdAgent {
    /// Stops the member, or restores the backup if this machine was chosen to.
    ///
    /// - Returns: A report on the result; `nil` if the restore requires nothing more of this member.
    func follow(
        _ restore: Operation.Restore,
        _ round: Round,
        _ observation: MemberObservation
    ) async throws -> MemberReport? {
        let record = round.record
        // Until the backup is known to be good, the members' data may be all there is.
        if restore.isTried == false { return report(observation, record) }
        guard let founder = restore.founder else {
            // Another member may found the new cluster, so from now on this one must ask the store before it starts.
            if var note = observation.note, note.alone || note.witnesses != nil || note.voters != nil {
                note.alone = false
                note.witnesses = nil
                note.voters = nil
                try await dependencies.host.write(note)
            }
            if observation.isRunning { try await dependencies.host.stop() }
            var report = report(try await dependencies.host.look(), record)
            report.stoppedFor = restore.command
            return report
        }
        guard founder == place.member, let member = record.members[founder] else { return nil }
        if observation.note?.isOf(founder, in: record) == true { return nil }
        try await lay(restore, round, member, observation)
        return nil
    }

    /// Restores the backup; the complete note is written last, so that everything before it is repeated after a crash.
    private func lay(
        _ restore: Operation.Restore,
        _ round: Round,
        _ member: MemberRecord,
        _ observation: MemberObservation
    ) async throws {
        let record = round.record
        try rules.check(
            .prepare(member: place.member, machine: place.machine, observation: observation, record: record)
        )
        if let mismatch = try await dependencies.backups.mismatch(
            of: restore.backup,
            with: restore.digest,
            record.commands
        ) {
            throw mismatch
        }
        try await clear(observation, for: record)
        let start = EtcdStart(
            state: .new,
            token: record.token,
            member: place.member,
            peers: round.spec.peerURLs(of: [place.member]),
            release: round.spec.release
        )
        var note = VolumeNote(of: place.member, in: record, member)
        // This is nobody's incarnation: data from a failed attempt is not kept next to data that has served.
        note.incarnation = 0
        if note != observation.note { try await dependencies.host.write(note) }
        try await dependencies.host.lay(backup: restore.backup, for: start)
        note.incarnation = member.incarnation
        // From now on the cluster relies on this data.
        note.initialised = true
        note.releases = round.spec.release.map { ReleaseRange($0) }
        try await dependencies.host.write(note)
    }
}
