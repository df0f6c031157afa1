// SPDX-License-Identifier: Apache-2.0
package import ClusterState
import Core
package import EtcdRecords

extension EtcdPlace {
    /// Asks the machine that leads etcd for a backup, and waits until it is listed.
    package func backUp(
        within limit: Duration,
        in world: any World,
        note: (String) -> Void
    ) async throws -> StoredBackup {
        _ = try await record()
        let number = try await RequestedBackups(registers: registers).ask()
        let elapsed = world.stopwatch()
        var leader = LeaderObservation()
        var said = ""
        while true {
            let request = try await registers.readReplaceable(.backupRequest).value
            if let request, request.answered >= number, let name = request.backup,
                let backup = try await backups.find(name)
            {
                return backup
            }
            leader.look(try await registers.readReplaceable(.lease).value, at: elapsed())
            let awaited = leader.awaited(of: self, trouble: request?.trouble)
            if awaited != said { note("request \(number): waiting for \(awaited)") }
            said = awaited
            let left = limit - elapsed()
            guard left > .zero else { throw timedOut(number, awaited, limit) }
            try await world.clock.sleep(for: min(.seconds(1), left))
        }
    }

    private func timedOut(_ number: Int, _ awaited: String, _ limit: Duration) -> Failure {
        Failure(
            .waiting,
            code: "backup-not-taken",
            "no backup of etcd \(etcdCluster) of \(clusterName) was taken within"
                + " \(limit.components.seconds) s: request \(number) is still waiting for \(awaited)",
            hint:
                "the request stays open; see \(commands.status), and journalctl -u protokube on the control plane"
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

extension LeaderLease {
    /// The machine that holds the lease, without the suffix that identifies one run of protokube.
    package var machine: String { holder.split(separator: "-").dropLast().joined(separator: "-") }
}
