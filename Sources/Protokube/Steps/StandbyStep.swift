// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdRecords
import NodeOS
import SystemPackage

/// Holds a control plane that has booted beside those of kops until the takeover orders the restore of its snapshot.
///
/// Before that it must neither open the API's port, to which the load balancer would send clients, nor publish its address.
struct StandbyStep: Step {
    /// Lets the machine start again without the store.
    static let receipt: FilePath = "/var/lib/kopslite/standby-ended"

    /// Those of the main etcd cluster.
    let registers: any Registers
    let node: any NodeWriter

    let name = "standby"
    let activity = "waiting for the snapshot of kops' etcd"
    /// An overdue step is polled slowly, which would prolong the time without an API.
    let patience: Duration = .seconds(86400)
    let cadence: Duration = .seconds(3600)

    static func hasEnded(on node: any NodeWriter) async throws -> Bool { try await node.status(of: receipt) != nil }

    func poll(after failure: Failure) -> Duration? { .milliseconds(500) }

    func converge(_ observer: any StepObserver) async throws {
        guard try await !Self.hasEnded(on: node) else { return }
        guard try await registers.read(.record) != nil else {
            throw Failure(
                .waiting,
                code: "snapshot-awaited",
                "the takeover has not brought its snapshot yet",
                hint: "go on with the takeover, or abandon it"
            )
        }
        try await node.write([], to: Self.receipt, attributes: FileAttributes(mode: 0o644))
    }
}
