// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import EtcdManager
import FoundationEssentials
import ClusterAPI
import StateStore

struct EtcdRestoreCommand: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Restore etcd from a backup; without --yes, only show the steps.",
        discussion: """
            Everything written after the backup is lost, so the current data is backed up first if any member answers. \
            An untested backup is tested before any member stops; if the test fails, nothing else happens. All members \
            have to stop first: use --lost to name those whose machine or disk will never come back, or the restore \
            waits for them. Until a member is running again, another restore replaces this one. While members are \
            still being stopped, --abandon cancels it.
            """
    )

    @OptionGroup var options: EtcdOptions
    @Option(help: "The backup to restore; defaults to the newest one that is not damaged.")
    var backup: String?
    @Option(help: "Members whose machine or disk will never come back, comma-separated.")
    var lost: String = ""
    @Flag(help: "Cancel a restore that is still stopping members; they continue as before.")
    var abandon = false
    @Flag(name: [.short, .long], help: "Start the restore.")
    var yes = false

    func run(in session: Session) async throws {
        let place = try await options.place(in: session)
        if abandon { return try await abandon(place, session) }
        let held = try await place.registers.readReplaceable(.record)
        let record = held.value
        let members = if let record { record.members.keys.sorted() } else { try await place.reporting() }
        let lost = try lost(among: members)
        let sights = try await place.sights(of: members, now: session.now())
        let backups = try await place.backups.list()
        let choice = BackupSelection(
            backups: backups,
            identity: record?.id,
            release: try await release(place, record, session),
            interval: sights.compactMap { $0.report?.backupInterval }.max() ?? BackupPolicy.standard.interval,
            written: sights.compactMap(\.lastServed).max()
        )
        let chosen =
            try backup.map { try choice.named($0, place.commands) } ?? choice.unnamed(place.commands, lost: lost)
        let plan = RestorePlan(
            chosen: chosen,
            choice: choice,
            members: sights,
            lost: lost,
            record: record,
            now: session.now()
        )
        show(plan, session)
        guard yes else { return session.console.line("Must specify --yes to restore") }
        let command = OperatorCommand(
            id: id(of: chosen.name, session),
            restore: chosen.name.description,
            lost: lost,
            isNewest: backup == nil
        )
        if record == nil {
            try await rebuild(place, chosen, backups, members, command, replacing: held.version)
        } else {
            try await give(command, at: place)
        }
        session.console.line("The machines are restoring etcd; follow the progress with: \(place.commands.status)")
    }

    private func lost(among members: [String]) throws -> [String] {
        let lost = lost.split(separator: ",").map(String.init)
        guard let stranger = lost.first(where: { !members.contains($0) }) else { return lost }
        throw CommandFailure("--lost: \(stranger) is not one of the members \(members.joined(separator: ", "))")
    }

    /// The etcd release that will serve the data: the published one, otherwise the one that members last ran.
    private func release(_ place: EtcdPlace, _ record: ClusterRecord?, _ session: Session) async throws -> String? {
        let repository = try options.state.repository(in: session)
        let reader = try await repository.generations(of: place.clusterName)
        guard try await reader.head() != nil else { return record?.release }
        return try await reader.current().controlPlane()?.etcd(place.etcdCluster)?.version ?? record?.release
    }

    private func show(_ plan: RestorePlan, _ session: Session) {
        session.console.output(Table(RestorePlan.columns, rows: plan.backups(), isSorted: false).text)
        session.console.line()
        session.console.output(Table(RestorePlan.steps, rows: plan.rows(), isSorted: false).text)
        session.console.line()
        for remark in plan.remarks() { session.console.note(remark) }
    }

    private func id(of what: some CustomStringConvertible, _ session: Session) -> String {
        "\(what)-\(Int(session.now().timeIntervalSince1970))"
    }

    private func give(_ command: OperatorCommand, at place: EtcdPlace) async throws {
        let held = try await place.registers.readReplaceable(.command)
        try await place.registers.write(command, to: .command, replacing: held.version)
    }

    private func rebuild(
        _ place: EtcdPlace,
        _ chosen: StoredBackup,
        _ backups: [StoredBackup],
        _ members: [String],
        _ command: OperatorCommand,
        replacing version: SlotVersion?
    ) async throws {
        let last = try await place.registers.readReplaceable(.command).value
        let lost = chosen.record.flatMap {
            RebuiltRecord($0, among: backups, members: members, lost: command.lost, command: command.id, last: last)
        }
        guard let lost else {
            throw CommandFailure(
                "no machine has reported a member of etcd \(place.clusterName)/\(place.etcdCluster)",
                remedy: "start its machines first"
            )
        }
        try await place.registers.write(lost.record, to: .record, replacing: version)
    }

    private func abandon(_ place: EtcdPlace, _ session: Session) async throws {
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
        session.console.line("This cancels the restore of \(restore.backup); members continue as before")
        guard yes else { return session.console.line("Must specify --yes to cancel the restore") }
        try await give(OperatorCommand(id: id(of: "abandon", session), restore: nil), at: place)
    }
}
