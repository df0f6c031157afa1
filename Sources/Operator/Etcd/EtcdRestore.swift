// SPDX-License-Identifier: Apache-2.0
package import ClusterState
package import EtcdRecords
import FoundationEssentials
import NodeAPI
import StateStore

/// Tells an etcd cluster's machines, through the store, to restore a backup.
package struct EtcdRestore {
    private let place: EtcdPlace
    private let world: any World

    package init(of place: EtcdPlace, in world: any World) {
        self.place = place
        self.world = world
    }

    /// Plans to restore the named backup, or else the newest usable one, without waiting for the lost members.
    ///
    /// A backup that is `arriving` counts as if the store had it, which it must before the plan can be applied.
    package func plan(
        backup: String?,
        arriving: BackupRecord? = nil,
        lost: [String],
        in repository: ClusterRepository
    ) async throws -> RestorePlan {
        let held = try await place.registers.readReplaceable(.record)
        let record = held.value
        let members = if let record { record.members.keys.sorted() } else { try await place.reporting() }
        if let stranger = lost.first(where: { !members.contains($0) }) {
            throw CommandFailure("--lost: \(stranger) is not one of the members \(members.joined(separator: ", "))")
        }
        let statuses = try await place.statuses(of: members, now: world.now)
        let backups =
            try await place.backups.listCheckingChunks().filter { $0.name != arriving?.name }
            + (arriving.map { [StoredBackup(name: $0.name, record: $0)] } ?? [])
        let choice = BackupSelection(
            backups: backups,
            record: record,
            release: try await release(record, in: repository),
            members: statuses
        )
        let chosen =
            try backup.map { try choice.named($0, place.commands) }
            ?? choice.unnamed(place.commands, lost: lost, now: world.now)
        return RestorePlan(
            chosen: chosen,
            choice: choice,
            members: statuses,
            lost: lost,
            record: record,
            now: world.now,
            recordVersion: held.version,
            isNewest: backup == nil
        )
    }

    /// What an operator can do after the machines have refused a restore; it says so if that loses more data than usual.
    package func alternative(
        to refused: String,
        among backups: [StoredBackup],
        record: ClusterRecord,
        members: [MemberStatus]
    ) async throws -> String {
        var choice = BackupSelection(backups: backups, record: record, release: record.release, members: members)
        choice.refused = refused
        let lost = try await place.registers.readReplaceable(.command).value?.lost ?? []
        do {
            let next = try choice.unnamed(place.commands, lost: lost, now: world.now)
            return "to restore another one: \(place.commands.restore(next.name, lost: lost))"
        } catch let objection as CommandFailure {
            return objection.description
        }
    }

    /// Starts the restore, which the machines then carry out.
    package func apply(_ plan: RestorePlan) async throws {
        var command = OperatorCommand(
            id: id(of: plan.chosen.name),
            restore: plan.chosen.name.description,
            lost: plan.lost,
            isNewest: plan.isNewest
        )
        command.epoch = plan.record?.epoch
        command.digest = try plan.chosen.record?.digest()
        if plan.record == nil {
            try await rebuild(
                plan.chosen,
                plan.choice.backups,
                plan.members.map(\.name),
                command,
                replacing: plan.recordVersion
            )
        } else {
            try await give(command)
        }
    }

    /// The backup of the restore under way; throws unless that restore can still be cancelled.
    package func abandonable() async throws -> String {
        guard case .restore(let restore)? = try await place.record().operation else {
            throw CommandFailure("no restore of etcd \(place.clusterName)/\(place.etcdCluster) is under way")
        }
        if let founder = restore.founder {
            throw CommandFailure(
                "member \(founder) has already started with the backup, so the previous cluster cannot continue",
                remedy: "restore another backup instead; to list them: \(place.commands.backups)"
            )
        }
        guard try await !place.record().isRebuilt else {
            throw CommandFailure(
                "the previous member list of etcd \(place.clusterName)/\(place.etcdCluster) is lost, so the previous"
                    + " cluster cannot continue",
                remedy: "restore another backup instead; to list them: \(place.commands.backups)"
            )
        }
        return restore.backup
    }

    /// Cancels the restore under way.
    package func abandon() async throws { try await give(OperatorCommand(id: id(of: "abandon"), restore: nil)) }

    /// The etcd release that will serve the data: the published one, otherwise the one that members last ran.
    private func release(_ record: ClusterRecord?, in repository: ClusterRepository) async throws -> String? {
        let reader = try await repository.generations(of: place.clusterName)
        guard try await reader.head() != nil else { return record?.release }
        return try await reader.current().controlPlane()?.etcd(place.etcdCluster)?.version ?? record?.release
    }

    private func id(of what: some CustomStringConvertible) -> String {
        "\(what)-\(Int(world.now.timeIntervalSince1970))"
    }

    private func give(_ command: OperatorCommand) async throws {
        let held = try await place.registers.readReplaceable(.command)
        let last = try await place.registers.readReplaceable(.record).value?.commandNumber
        var command = command
        // Volumes remember numbers that an old copy of the store does not have, but none from the future.
        command.number = max(last ?? 0, held.value?.number ?? 0, Int(world.now.timeIntervalSince1970)) + 1
        try await place.registers.write(command, to: .command, replacing: held.version)
    }

    private func rebuild(
        _ chosen: StoredBackup,
        _ backups: [StoredBackup],
        _ members: [String],
        _ command: OperatorCommand,
        replacing version: SlotVersion?
    ) async throws {
        let last = try await place.registers.readReplaceable(.command).value
        let lost = chosen.record.flatMap {
            RebuiltRecord($0, among: backups, members: members, command: command, last: last)
        }
        guard let lost else {
            throw CommandFailure(
                "no machine has reported a member of etcd \(place.clusterName)/\(place.etcdCluster)",
                remedy: "start its machines first"
            )
        }
        try await place.registers.write(lost.record, to: .record, replacing: version)
    }
}
