// SPDX-License-Identifier: Apache-2.0
import Core

/// Copies backups to the `backupStore` of each etcd cluster that this machine leads.
///
/// It has a queue of its own, so that a second store that hangs or refuses costs no backup.
struct BackupCopyStep: Step {
    let copiers: [BackupCopier]
    let job: BackgroundJob<Void>
    let now: @Sendable () -> Duration
    private let began = SharedValue<Duration>()

    let name = "backup-copy"
    let activity = "copying backups to the second store"
    let patience: Duration = .seconds(1800)
    let cadence: Duration = .seconds(60)
    let isEssential = false
    let isIndependent = true

    func poll(after failure: Failure) -> Duration? { cadence }

    func converge(_ observer: any StepObserver) async throws {
        if !job.isRunning { began.value = now() }
        job.begin { [copiers] in
            var first: (any Error)?
            for copier in copiers {
                do { try await copier.copy() } catch { first = first ?? error }
            }
            if let first { throw first }
        }
        try job.last
        guard now() - (began.value ?? now()) < patience else {
            throw Failure(
                .transient,
                code: "backup-copy-lags",
                "copying backups to the second store has taken more than 30 minutes",
                hint: "check the connection to it; the backups in the state store are not affected"
            )
        }
    }
}
