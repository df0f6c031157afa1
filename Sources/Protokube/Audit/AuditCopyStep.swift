// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import FoundationEssentials
import NodeAPI
import NodeBuilders
import StateStore
import SystemPackage

/// Copies the audit log to the store every hour, and when a command that is about to delete the machine asks for it.
struct AuditCopyStep: Step {
    let nodeState: NodeState
    let clusterState: ClusterState
    let job: BackgroundJob<Void>
    let now: @Sendable () -> Duration
    private let due = SharedValue<Duration>()
    private let denial = SharedValue<Failure>()

    let name = "audit-copy"
    let activity = "copying the audit log"
    let patience: Duration = .seconds(1800)
    let cadence: Duration = .seconds(10)
    let isEssential = false
    let isIndependent = true

    func poll(after failure: Failure) -> Duration? { cadence }

    func converge(_ observer: any StepObserver) async throws {
        job.begin { [self] in
            do { try await copy() } catch let error as StoreError {
                due.value = now() + .seconds(300)
                // Other steps report a store that is down or full.
                let isClosed = ["Permission denied", "Read-only file system"].contains { "\(error)".contains($0) }
                guard error.code == "store-denied" || isClosed else { return }
                denial.value = Failure(
                    .transient,
                    code: AuditArchive.deniedCode,
                    "the audit log would be lost with this machine, because the store denies its copy: \(error)",
                    hint:
                        "let control planes list, write and delete below \(clusterState.boot.clusterName)/etcd/audit/backups/ in the store"
                )
            }
        }
        try job.last
        if let failure = denial.value { throw failure }
    }

    private func copy() async throws {
        let (boot, isDue) = (clusterState.boot, due.value.map { now() >= $0 } ?? true)
        guard isDue || denial.value == nil, FileManager.default.fileExists(atPath: NodePaths.auditLog.string) else {
            return
        }
        let archive = AuditArchive(of: boot.clusterName, in: try clusterState.open())
        let isRequested = try await archive.requested().contains(boot.instance)
        guard isDue || isRequested else { return }
        let flags = try await nodeState.inputs().config.flags[Component.apiServer.rawValue] ?? [:]
        let isOurs =
            flags["audit-webhook-config-file"] == nil
            && flags["audit-log-path"] ?? NodePaths.auditLog.string == NodePaths.auditLog.string
        if isOurs, let key = try await nodeState.endpointKeys().first {
            let copier = AuditCopier(log: NodePaths.auditLog, machine: boot.instance, archive: archive) {
                try AuditCopier.room(in: boot.store, used: $0)
            }
            guard try await copier.copy(with: key, at: Date()) else { return }
        }
        if isRequested { try await archive.setRequested(false, of: boot.instance) }
        (due.value, denial.value) = (now() + .seconds(3600), nil)
    }
}
