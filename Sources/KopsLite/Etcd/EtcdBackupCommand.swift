// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import EtcdManager

struct EtcdBackupCommand: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup",
        abstract: "Back up etcd now, and wait for the backup to be listed.",
        discussion:
            "The request goes through the state store, where the machine that leads etcd picks it up within seconds."
    )

    @OptionGroup var options: EtcdOptions
    @Option(help: "How long to wait for the backup, such as 10m; defaults to 5m.")
    var wait: DurationArgument?

    func run(in session: Session) async throws {
        let place = try await options.place(in: session)
        _ = try await place.record()
        let request = try await RequestedBackups(registers: place.registers).ask()
        let backup = try await taken(for: request, place, session)
        let rows = BackupTable.rows([backup], now: session.now())
        session.console.output(Table(BackupTable.columns, rows: rows).text + "\n")
    }

    private func taken(for number: Int, _ place: EtcdPlace, _ session: Session) async throws -> StoredBackup {
        let elapsed = session.stopwatch()
        let limit = wait?.duration ?? .seconds(300)
        var leader = LeaderObservation()
        var said = ""
        while true {
            let request = try await place.registers.readReplaceable(.backupRequest).value
            if let request, request.answered >= number, let name = request.backup,
                let backup = try await place.backups.find(name)
            {
                return backup
            }
            leader.look(try await place.registers.readReplaceable(.lease).value, at: elapsed())
            let awaited = leader.awaited(of: place, trouble: request?.trouble)
            if awaited != said { session.console.note("request \(number): waiting for \(awaited)") }
            said = awaited
            let left = limit - elapsed()
            guard left > .zero else { throw timedOut(number, place, awaited, limit) }
            try await session.clock.sleep(for: min(.seconds(1), left))
        }
    }

    private func timedOut(_ number: Int, _ place: EtcdPlace, _ awaited: String, _ limit: Duration) -> Failure {
        Failure(
            .waiting,
            code: "backup-not-taken",
            "no backup of etcd \(place.etcdCluster) of \(place.clusterName) was taken within"
                + " \(limit.components.seconds) s: request \(number) is still waiting for \(awaited)",
            hint:
                "the request stays open; see \(place.commands.status), and journalctl -u protokube on the control plane"
        )
    }
}

/// The leader, judged by whether its lease changes between reads.
private struct LeaderObservation {
    private var seen: (lease: LeaderLease, since: Duration)?
    private var isAbandoned = false

    mutating func look(_ lease: LeaderLease?, at now: Duration) {
        if let lease, seen?.lease != lease { seen = (lease, now) }
        isAbandoned = seen.map { now - $0.since > LeaderLease.length } ?? false
    }

    func awaited(of place: EtcdPlace, trouble: String?) -> String {
        let etcd = "etcd \(place.etcdCluster)"
        guard let lease = seen?.lease else { return "a machine to lead \(etcd)" }
        if isAbandoned { return "a machine to lead \(etcd): \(lease.machine) no longer renews its lease" }
        return "\(lease.machine), which leads \(etcd)" + (trouble.map { "; last attempt: \($0)" } ?? ", to take it")
    }
}
