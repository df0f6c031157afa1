// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import Etcd
import EtcdRecords
import FoundationEssentials
import StateStore

struct EtcdStatusCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show etcd's members, the operation under way, and the state of its backups.",
        discussion: "Reads only the state store, so it works even if no machine answers."
    )

    @OptionGroup var options: EtcdOptions

    func run(in context: CommandContext) async throws {
        let place = try await options.place(in: context)
        let record = try await place.record()
        let statuses = try await place.statuses(of: record.members.keys, now: context.world.now)
        let rows = statuses.map { status in
            [
                status.name, record.members[status.name]?.state.rawValue ?? "", status.report?.machine ?? "-",
                status.data, status.runs, status.seen,
            ]
        }
        context.console.output(Table(["MEMBER", "STATE", "MACHINE", "DATA", "RUNS", "SEEN"], rows: rows).text + "\n")
        for status in statuses {
            if let trouble = status.trouble { context.console.line("member \(status.name): \(trouble)") }
        }
        context.console.line("cluster \(record.id), epoch \(record.epoch)")
        var leader: AgentStatus?
        if let lease = try await place.registers.readReplaceable(.lease).value {
            leader = try await place.agent(on: lease.machine)
            context.console.line(lease.text(leader, now: context.world.now))
        }
        context.console.line("under way: \(record.operation?.text ?? "nothing")")
        if let command = try await place.registers.readReplaceable(.command).value, let backup = command.restore,
            command.isOpen(in: record)
        {
            let trouble = leader?.failure.map { "; the leader reports: [\($0.code)] \($0.message)" } ?? ""
            context.console.line("the restore of \(backup) is pending until the leader has tested it\(trouble)")
        }
        let backups = try await place.backups.listCheckingChunks()
        for line in try await restores(record, statuses, backups, place, context.world) { context.console.line(line) }
        let health = BackupHealth(of: BackupOrder(backups, in: record), begun: record.begun, now: context.world.now)
        context.console.line("backups: \(health.summary.text(now: context.world.now))")
        if let fault = health.fault { context.console.line("backup problem: \(fault)") }
        if let request = try await place.registers.readReplaceable(.backupRequest).value, request.isOpen {
            let trouble = request.trouble.map { "; last attempt: \($0)" } ?? ""
            context.console.line("backup request \(request.asked) is pending\(trouble)")
        }
    }

    /// What a restore is waiting for, and why the last one was refused.
    private func restores(
        _ record: ClusterRecord,
        _ statuses: [MemberStatus],
        _ backups: [StoredBackup],
        _ place: EtcdPlace,
        _ world: any World
    ) async throws -> [String] {
        var lines: [String] = []
        if let refusal = record.refusal {
            let hint = refusal.reason.hint.isEmpty ? "" : "; \(refusal.reason.hint)"
            let next = try await EtcdRestore(of: place, in: world)
                .alternative(to: refusal.backup, among: backups, record: record, members: statuses)
            lines.append(
                "the restore of \(refusal.backup) was refused before any member was stopped: [\(refusal.reason.code)]"
                    + " \(refusal.reason.message)\(hint); \(next)"
            )
        }
        if case .restore(let restore)? = record.operation, restore.founder == nil, restore.isTried != false {
            let awaited = statuses.filter {
                !restore.lost.contains($0.name) && $0.report?.stoppedFor != restore.command
            }
            let gone = awaited.filter { !$0.isHeard }.map(\.name)
            if !gone.isEmpty {
                let command = place.commands.restore(BackupName(restore.backup), lost: (restore.lost + gone).sorted())
                lines.append(
                    "the restore is waiting for \(gone.joined(separator: ", ")) to stop, but their machines do not"
                        + " report; if they will never come back: \(command) --yes"
                )
            }
        }
        return lines
    }
}

extension LeaderLease {
    fileprivate func text(_ agent: AgentStatus?, now: Date) -> String {
        // A report counts as stale long after the lease has expired.
        let doubt =
            agent.map { $0.isStale(at: now) ? ", last seen \(Age.text($0.age(at: now))) ago" : "" }
            ?? ", never seen"
        return "leader: \(machine)\(doubt), token \(token)"
    }
}
