// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import Monitoring
import NodeAPI
import NodeBuilders
import StateStore

/// What nodeup knows about its machine, from which both the metrics and the Node's conditions follow.
struct MachineHealth: Sendable {
    struct Problem: Sendable {
        enum Kind: String { case failure, warning, drain }

        let kind: Kind
        let failure: AgentFailure
    }

    /// How long a run may retry a task before that counts as a failure, in seconds.
    static let patience: TimeInterval = 30

    /// The last run that has ended.
    private(set) var lastRun: AgentStatus?
    private(set) var problem: Problem?
    /// What keeps the machine from working, whatever its runs have done.
    private(set) var faults: [AgentFailure] = []
    private var retryingSince: Date?
    var lastCheck: DriftNote?
    /// Why the last check for a new generation could not read the store.
    var followFailure: AgentFailure?
    var certificates: [CertificateAge] = []
    /// Why the machine needs a reboot.
    var reboot: String?

    /// Takes nodeup's report into account; a run that is under way clears nothing.
    mutating func note(_ status: AgentStatus, at now: Date) {
        faults = status.faults
        // Waiting for the machine that tries a change first is part of every rollout.
        let failure = status.failure.flatMap { $0.code == TrialCode.waiting ? nil : $0 }
        let isHeld = failure?.code == DisruptiveChange.code
        if status.phase == .converged || status.phase == .failed {
            let kind: Problem.Kind = status.phase == .failed ? .failure : isHeld ? .drain : .warning
            (lastRun, retryingSince) = (status, nil)
            let cause = kind == .failure ? status.failure ?? AgentFailure(code: "unknown", message: "") : failure
            problem = cause.map { Problem(kind: kind, failure: $0) }
        } else if let failure, status.activity.hasSuffix(StatusReporter.waitingSuffix) {
            let since = retryingSince ?? now
            retryingSince = since
            if now.timeIntervalSince(since) >= Self.patience { problem = Problem(kind: .failure, failure: failure) }
        } else {
            retryingSince = nil
        }
    }

    /// The report itself is written again during the pause before the next attempt.
    private var lastRunEnd: Date? { lastRun.map { $0.spans.map(\.end).max() ?? $0.updated } }

    /// The tasks that the last check has found drifted, unless a run has repaired them since.
    var driftedTasks: Int {
        guard let lastCheck else { return 0 }
        return lastRun?.phase == .converged && lastRun?.started != lastCheck.lastRun ? 0 : lastCheck.tasks
    }

    func samples(of inputs: NodeInputs, at now: Date) -> MetricSamples {
        var samples = MetricSamples(of: inputs.boot.instance)
        samples.set(.machine, [inputs.boot.instanceGroup, inputs.config.role.rawValue], isTrue: true)
        samples.set(.nodeupHeartbeat, time: now)
        samples.set(.generation, count: inputs.followed.number)
        samples.set(.driftedTasks, count: driftedTasks)
        samples.set(.rebootRequired, isTrue: reboot != nil)
        if let lastRun, let end = lastRunEnd {
            samples.set(.lastRunTime, time: end)
            samples.set(.lastRunDuration, to: max(0, end.timeIntervalSince(lastRun.started) * 1000).rounded() / 1000)
            samples.set(.lastRunSuccess, isTrue: lastRun.phase == .converged)
        }
        if let problem { samples.set(.problem, [problem.kind.rawValue, problem.failure.code], isTrue: true) }
        for fault in faults { samples.set(.problem, [Problem.Kind.failure.rawValue, fault.code], isTrue: true) }
        if let followFailure {
            samples.set(.problem, [Problem.Kind.warning.rawValue, followFailure.code], isTrue: true)
        }
        for certificate in certificates {
            samples.set(.certificateExpiry, [certificate.path], time: certificate.end)
            samples.set(.certificateOverdue, [certificate.path], isTrue: certificate.isOverdue(at: now))
        }
        return samples
    }
}
