// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials

/// What a machine does when there is no cluster record.
extension EtcdAgent {
    /// Creates the cluster, which the store does not know, if that is certain to be safe.
    func begin(_ spec: EtcdSpec, replacing version: SlotVersion?) async throws -> Outlook {
        // Even if this machine is not a member: looking at its own volume ends its claim to another one.
        let observation = try await dependencies.host.look()
        guard spec.members.contains(place.member) else {
            return Outlook(member: "member \(place.member) to be declared")
        }
        try await introduce(observation)
        guard leadership.token(at: dependencies.now()) != nil else {
            return Outlook(member: "another machine to create the cluster, or its lease to expire")
        }
        try rules.check(
            .begin(
                spec: spec,
                member: place.member,
                observation: observation,
                hasBackups: try await !dependencies.backups.isEmpty()
            )
        )
        if rules.allow(.format(observation: observation, member: place.member)) { try await dependencies.host.format() }
        // The note is written before the record: a recorded founder without a note must have lost its disk.
        var note = VolumeNote(
            clusterName: spec.clusterName,
            etcdCluster: spec.etcdCluster,
            id: dependencies.randomID(),
            epoch: 1,
            member: place.member,
            incarnation: 1,
            alone: true
        )
        if let found = observation.note, found.clusterName == spec.clusterName, found.etcdCluster == spec.etcdCluster,
            found.member == place.member, found.epoch == 1, found.incarnation == 1
        {
            note.id = found.id
        }
        if note != observation.note { try await dependencies.host.write(note) }
        let record = ClusterRecord(
            clusterName: spec.clusterName,
            etcdCluster: spec.etcdCluster,
            id: note.id,
            founder: place.member,
            begun: dependencies.date().formatted(.iso8601)
        )
        // This took time. Another machine may have created the cluster meanwhile, and its record may have been lost.
        guard leadership.token(at: dependencies.now()) != nil else { return Outlook(member: "the lease to be renewed") }
        try await dependencies.registers.write(record, to: .record, replacing: version)
        return Outlook(member: "the cluster to form", hasAdvanced: true)
    }

    /// Reports that this machine exists, since restoring a lost record takes the members from the reports.
    func introduce(_ observation: MemberObservation) async throws {
        let held = try await report(of: place.member)
        let isKnown =
            held.value?.epoch == observation.note?.epoch && held.value?.incarnation == observation.note?.incarnation
        guard held.value == nil || observation.isRunning && !isKnown else { return }
        let report = MemberReport(
            machine: place.machine,
            address: place.address,
            clientURL: place.clientURL,
            data: observation.hasData ? .foreign : .none,
            incarnation: observation.note?.incarnation,
            epoch: observation.note?.epoch,
            isRunning: observation.isRunning
        )
        try await dependencies.registers.write(report, to: .report(of: place.member), replacing: held.version)
    }
}
