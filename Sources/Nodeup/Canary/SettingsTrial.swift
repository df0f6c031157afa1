// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import Peers
import StateStore
import Turns

/// Applies new settings and agents, and goes back to the former ones if the machine fails with them.
struct SettingsTrial {
    private typealias Subject = KubeletProbe.Subject

    /// How a machine has fared with some inputs.
    private struct Attempt {
        var result: RunResult
        /// A failure for which the settings are to blame.
        var cause: Failure?
        /// Whether it has a fault that it did not have before.
        var hasNewFault = false
        var reachesAPI = true
    }

    /// How long a machine may take to show that it works.
    private static let timeout = Duration.seconds(300)

    let node: any NodeWriter
    let reporter: StatusReporter
    let gate: ChangeGate
    let reachability: Reachability
    let upgrade: NodeupUpgrade
    let clock: any Clock<Duration>
    let context: (NodeInputs) throws -> ProbeContext
    /// Seals inputs, and runs their tasks.
    let apply: (NodeInputs) async throws -> ConvergeReport

    /// The failures of tasks that a service causes which does not stay up.
    static let serviceFailures = ["unit-failed", "unit-timeout", "unit-ended", "runtime-down", "image-store-failed"]

    /// What to go back to; a machine that has just booted has no symptoms yet that could be told from its start.
    func fallback(to sealed: NodeInputs, stage: NodeStage) async throws -> Fallback {
        guard stage == .serving else { return Fallback(to: sealed, earlierSymptoms: [Subject.readiness, Subject.api]) }
        var check = HealthCheck(try context(sealed), scope: .node)
        // One exit just before the change must not excuse all later ones.
        let diagnosis = try await check.settle(on: node, clock: clock) { diagnosis in
            !diagnosis.pending.contains { $0.concernsSettings && !Subject.all.contains($0.subject) }
        }
        var subjects = diagnosis.symptoms.map(\.subject)
        // A Node that has not been seen may have been waiting for its pod network all along.
        if subjects.contains(Subject.api) { subjects.append(Subject.readiness) }
        // No state of the Node is a reason to go back to a kubelet that does not run.
        if diagnosis.faults.contains(where: \.concernsSettings) { subjects += Subject.all }
        var fallback = Fallback(to: sealed, earlierSymptoms: subjects)
        fallback.links = try await reachability.links(sealed).filter(\.value).map(\.key)
        fallback.protokubeStart = await ProtokubeProbe.start(on: node)
        return fallback
    }

    /// Tries some inputs; nodeup itself is only upgraded, or confirmed, if they are those of the current generation.
    func run(_ inputs: NodeInputs, keeping fallback: Fallback, areCurrent: Bool = true) async throws -> RunResult {
        var fallback = fallback
        fallback.rollback = nil
        try await fallback.write(on: node)
        await reporter.note(fallback)
        // During an outage, no nodeup could have finished its trial.
        if let cause = try await upgrade.takeFailure(for: inputs.config), await gate.reachesAPI() {
            return try await condemn(inputs, for: cause, keeping: fallback)
        }
        let attempt = try await attempt(inputs, beside: fallback)
        if let cause = attempt.cause {
            let mayBeOutage = cause.code == Reachability.code && !attempt.reachesAPI
            if mayBeOutage, let result = try await acquit(inputs, of: cause, by: fallback) {
                return result
            }
            return try await condemn(inputs, for: cause, keeping: fallback)
        }
        var result = attempt.result
        if result.failure != nil || attempt.hasNewFault { try await gate.finish(gate.trial(.failed, of: inputs)) }
        guard result.failure == nil else { return result }
        let isUnconfirmed = try await upgrade.isUnconfirmed()
        guard !result.isUndecided, areCurrent || !isUnconfirmed else {
            let reason = result.health?.reasons.first?.message ?? "it has not read the current generation"
            result.warning = waiting(inputs, "has not been seen to work with its new settings: \(reason)")
            return result
        }
        if isUnconfirmed { try await upgrade.confirm() }
        if areCurrent, let program = try await upgrade.due(for: inputs.config) {
            if let cause = try await upgrade.start(program, for: inputs) {
                return try await condemn(inputs, for: cause, keeping: fallback)
            }
            result.warning = waiting(inputs, "goes on with its new nodeup")
            return result
        }
        try await node.remove(Fallback.path)
        result.warning = try await gate.finish(gate.trial(.passed, of: inputs))
        return result
    }

    /// Goes back from a change with which the machine has lost the API, to see whether the change is the cause.
    ///
    /// An outage of the API may end just then, so it has to happen twice.
    ///
    /// - Returns: The result of a run that leaves the change for another trial; `nil` if it is to blame.
    private func acquit(_ inputs: NodeInputs, of cause: Failure, by fallback: Fallback) async throws -> RunResult? {
        let back = try await attempt(fallback.restored(in: inputs), beside: fallback)
        if back.cause == nil, back.result.failure == nil {
            if try await gate.suspect(inputs.config.trialSettings) { return nil }
        } else if back.cause?.code != Reachability.code {
            return nil
        }
        try await node.remove(Fallback.path)
        var result = back.result
        result.warning = waiting(inputs, "has gone back, and will try again, because \(cause.chain)")
        return result
    }

    private func condemn(_ inputs: NodeInputs, for cause: Failure, keeping fallback: Fallback) async throws -> RunResult
    {
        var fallback = fallback
        let agents = [fallback.config, inputs.config].map { [$0.ownNodeup?.sha256, $0.assets["protokube"]?.sha256] }
        fallback.rollback = .init(
            generation: inputs.followed.number,
            settings: inputs.config.kubeletSettings,
            change: inputs.config.trialSettings,
            changesAgents: agents[0] == agents[1] ? nil : true,
            cause: AgentFailure(cause)
        )
        try await fallback.write(on: node)
        return try await rollBack(inputs, to: fallback)
    }

    private func waiting(_ inputs: NodeInputs, _ predicate: String) -> Failure {
        Failure(
            .waiting,
            code: TrialCode.waiting,
            "\(inputs.boot.instance) \(predicate)",
            hint: "it looks again every minute, and other machines wait for it"
        )
    }

    /// Gives the machine the former settings, or keeps them in a later run.
    func rollBack(_ inputs: NodeInputs, to fallback: Fallback) async throws -> RunResult {
        var fallback = fallback
        var result = RunResult()
        await reporter.note(fallback)
        if let rollback = fallback.rollback, rollback.failure == nil {
            let restored = fallback.restored(in: inputs)
            if rollback.isFinished {
                result = RunResult(try await apply(restored), of: restored)
            } else {
                let attempt = try await attempt(restored, beside: fallback, checksConnections: false)
                result = attempt.result
                fallback.rollback?.failure = attempt.cause.map(AgentFailure.init)
                fallback.rollback?.isFinished = result.failure == nil
                try await fallback.write(on: node)
            }
            result.isRolledBack = result.failure == nil && fallback.rollback?.failure == nil
        }
        // Until now its Node has said that it is on trial, for which other machines wait just as well.
        let unannounced = try await announce(fallback.rollback)
        result.activity = result.isRolledBack ? "rolled back" : "stopped"
        let other = fallback.rollback?.failure == nil ? result.failure : nil
        result.failure = fallback.failure(on: inputs.boot)
        if let other { result.failure?.message += ", except that a task fails: \(other.chain)" }
        if let unannounced { Console.error("nodeup: \(unannounced.message)") }
        try await judgeNodeup(by: result, keeping: fallback)
        return result
    }

    private func announce(_ rollback: Fallback.Rollback?) async throws -> Failure? {
        guard let rollback else { return nil }
        let trial = Trial(
            .failed,
            of: rollback.change ?? rollback.settings,
            kubeletSettings: rollback.settings,
            generation: rollback.generation,
            since: gate.admission.turn.now()
        )
        return try await gate.finish(trial)
    }

    /// A new nodeup stays if the machine works with it again; otherwise the former one has its own try at the way back.
    private func judgeNodeup(by result: RunResult, keeping fallback: Fallback) async throws {
        guard try await upgrade.isUnconfirmed() else { return }
        if result.isRolledBack { return try await upgrade.confirm() }
        var fallback = fallback
        fallback.rollback?.failure = nil
        fallback.rollback?.isFinished = false
        try await fallback.write(on: node)
        try await upgrade.reject()
    }

    private func attempt(
        _ inputs: NodeInputs,
        beside fallback: Fallback,
        checksConnections: Bool = true
    ) async throws -> Attempt {
        let report = try await apply(inputs)
        var attempt = Attempt(result: RunResult(report, of: inputs))
        let context = try context(inputs)
        let isNew = { (subject: String) in !fallback.earlierSymptoms.contains(subject) }
        for unit in ([context.required.runtime, NodeRequirements.kubelet] + NodeupService.agents).filter(isNew) {
            guard var cause = report.rootFailures.first(where: { $0.id.name == "service:\(unit)" })?.failure else {
                continue
            }
            if let error = await ServiceLog.lastError(of: unit, with: context.runner), cause.code == "unit-failed" {
                cause.message = "\(unit) does not stay up: \(error)"
            }
            if cause.code != "plan-outdated" { return Attempt(result: attempt.result, cause: cause) }
        }
        await reporter.enter(.converging, "checking that kubelet and the runtime stay up")
        var check = HealthCheck(context, scope: .node)
        check.ignored = [Subject.readiness, Subject.pressure].filter(fallback.earlierSymptoms.contains)
        if checksConnections {
            check.amend = { symptoms in
                await reachability.amend(symptoms, of: inputs, since: fallback)
                    + ProtokubeProbe.symptoms(of: inputs, since: fallback, on: node)
            }
        }
        if checksConnections, isNew(Subject.api) { check.timeout = Self.timeout }
        if checksConnections, inputs.config.role == .node {
            check.onWait = { diagnosis in await reporter.noteInterim(diagnosis.report) }
        }
        // Only a run that has changed something can have restarted the API server.
        let awaitsAPI = !report.failed && report.changedCount > 0
        let diagnosis = try await check.settle(on: node, clock: clock) {
            $0.pending.isEmpty && (!awaitsAPI || $0.report.verdict != .unknown)
        }
        attempt.result.health = diagnosis.report
        attempt.result.isUndecided =
            diagnosis.symptoms.contains { $0.kind == .unknown }
            || (diagnosis.faults + diagnosis.pending).contains { $0.concernsSettings || isNew($0.subject) }
        attempt.hasNewFault = diagnosis.faults.contains { isNew($0.subject) }
        attempt.reachesAPI = !diagnosis.symptoms.contains { $0.subject == Subject.api }
        attempt.cause = diagnosis.faults.first { $0.concernsSettings && isNew($0.subject) }?.failure
        return attempt
    }
}
