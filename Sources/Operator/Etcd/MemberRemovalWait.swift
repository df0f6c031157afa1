// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdRecords
package import StateStore

/// Waits for members to leave etcd, which the machines take care of once they know the new list of members.
package struct MemberRemovalWait {
    let clusterName: String
    let store: any StateStore
    let clock: any Clock<Duration>
    /// The command that continues after a timeout.
    let resume: String
    let progress: @Sendable (String) -> Void

    package init(
        clusterName: String,
        store: any StateStore,
        clock: any Clock<Duration>,
        resume: String,
        progress: @escaping @Sendable (String) -> Void
    ) {
        self.clusterName = clusterName
        self.store = store
        self.clock = clock
        self.resume = resume
        self.progress = progress
    }

    /// The time between two checks.
    private static let interval: Duration = .seconds(2)
    /// The number of checks without progress before giving up: ten minutes.
    private static let patience = 300

    /// Returns once all of them have left.
    ///
    /// - Throws: ``Failure`` `etcd-members-stay` (waiting) after ten minutes without progress; ``RegisterError``.
    package func run(_ departures: [MemberRemoval]) async throws {
        var said = ""
        var idle = 0
        while let awaited = try await awaited(departures) {
            if awaited != said { progress("waiting for \(awaited)") }
            idle = awaited == said ? idle + 1 : 0
            said = awaited
            guard idle < Self.patience else { throw stuck(awaited) }
            try await clock.sleep(for: Self.interval)
        }
    }

    /// What to wait for; `nil` once all members have left.
    private func awaited(_ departures: [MemberRemoval]) async throws -> String? {
        var parts: [String] = []
        for departure in departures {
            let registers = EtcdPlace(clusterName, departure.etcdCluster, in: store).registers
            guard let record = try await registers.readReplaceable(.record).value else {
                // A lost record does not mean that members have left; the machines will write it again.
                parts.append("the list of members of etcd \(departure.etcdCluster), which the state store has lost")
                continue
            }
            let left = departure.members.filter { record.members[$0] != nil }
            guard !left.isEmpty else { continue }
            let operation = record.operation.map { " (\($0.text) is under way)" } ?? ""
            parts.append(
                "\(left.count == 1 ? "member" : "members") \(left.joined(separator: ", ")) to leave etcd"
                    + " \(departure.etcdCluster)\(operation)"
            )
        }
        return parts.isEmpty ? nil : parts.joined(separator: ", and for ")
    }

    private func stuck(_ awaited: String) -> Failure {
        Failure(
            .waiting,
            code: "etcd-members-stay",
            "there was no progress for ten minutes while waiting for \(awaited), so their machines were not deleted",
            hint: "to see all members: kopslite etcd status \(clusterName); to continue: \(resume)"
        )
    }
}
