// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import FoundationEssentials
import StateStore

/// Takes, tests and prunes the backups of an etcd cluster, on the machine that leads it.
///
/// It runs after etcd and blocks nothing: a control plane without a backup is better than none. A pass may take
/// minutes, so it runs in the background while the pipeline keeps checking etcd.
struct EtcdBackupStep: Step {
    let site: any EtcdSite
    let member: EtcdMemberRunner
    let pass: BackgroundJob<BackupKeeper.Pass>
    /// Receives the state of the backups; `nil` on a machine that does not lead the cluster.
    let summarises: @Sendable (String, BackupSummary?) async -> Void
    var cache: BackupCache?
    /// Whether the add-ons have been applied, before which a new cluster's backup would lack its objects.
    var isPopulated: @Sendable () async -> Bool = { true }
    /// Failures of earlier passes.
    let attempts = BackupAttempts()
    let isEarly = SharedValue<Bool>()

    /// After so many seconds, a cluster is backed up even without its add-ons.
    private static let populationTimeout: TimeInterval = 600

    private var etcdCluster: String { site.etcdCluster }
    var name: String { "backup-\(etcdCluster)" }
    var activity: String { "backing up etcd \(etcdCluster)" }
    let patience: Duration = .seconds(1800)
    var cadence: Duration { .seconds(isEarly.value == true ? 2 : 60) }
    let isEssential = false
    /// Any member can be backed up, and the leader's own may be down.
    let isIndependent = true

    func converge(_ observer: any StepObserver) async throws {
        isEarly.value = false
        guard await member.leads else {
            pass.forget()
            await summarises(etcdCluster, nil)
            return try await site.clearScratch()
        }
        guard await member.hasSource else { return }
        if await !isPopulated(), try await isNew() {
            isEarly.value = true
            return
        }
        pass.begin { [self] in
            let pass = try await site.keepBackups(attempts, cache: cache)
            await summarises(etcdCluster, pass.summary)
            return pass
        }
        if let last = try pass.last { try check(last, await interval()) }
    }

    /// A damaged record is for the pass to report.
    private func isNew() async throws -> Bool {
        guard let record = try await site.registers.readReplaceable(.record).value, record.epoch == 1,
            let begun = record.begun.flatMap({ try? Date($0, strategy: .iso8601) })
        else { return false }
        return abs(Date().timeIntervalSince(begun)) < Self.populationTimeout
    }

    /// Reports a backup that a pass found damaged, or else what the pass failed to do.
    func check(_ pass: BackupKeeper.Pass, _ interval: String) throws {
        for backup in pass.tried {
            guard let damage = backup.damage ?? backup.proof?.damage else { continue }
            throw Failure(
                .permanent,
                code: damage.code,
                "backup \(backup.name) of etcd \(etcdCluster) cannot be restored: \(damage)",
                hint: "a new one is taken within \(interval); \(site.commands.backups) shows which backups are proven"
            )
        }
        if let failure = pass.failures.first { throw Failure(failure, during: name) }
    }

    /// The time between two backups, in words; the default interval if the policy cannot be read.
    func interval() async -> String {
        let seconds = Int((await forHint { try await site.backupPolicy() } ?? .standard).interval)
        return seconds % 60 == 0 && seconds > 60 ? "\(seconds / 60) minutes" : "\(seconds) s"
    }
}

/// Takes the backups that operators request, on the machine that leads the etcd cluster.
struct EtcdBackupRequestStep: Step {
    let site: any EtcdSite
    let member: EtcdMemberRunner
    /// Queued behind a pass that is under way: a machine takes one backup at a time.
    let answer: BackgroundJob<BackupName?>
    /// Failures of earlier requests.
    let attempts = BackupAttempts()

    var name: String { "backup-request-\(site.etcdCluster)" }
    var activity: String { "taking the requested backup of etcd \(site.etcdCluster)" }
    let patience: Duration = .seconds(10)
    /// Short, because a person is waiting.
    let cadence: Duration = .seconds(5)
    let isEssential = false
    /// Any member can be backed up, and the leader's own may be down.
    let isIndependent = true

    func converge(_ observer: any StepObserver) async throws {
        guard await member.leads else { return answer.forget() }
        guard await member.hasSource else { return }
        answer.begin { [self] in try await site.answerBackupRequest(attempts) }
        do {
            _ = try answer.last
        } catch let error as RegisterError {
            throw Failure(error)
        }
    }
}
