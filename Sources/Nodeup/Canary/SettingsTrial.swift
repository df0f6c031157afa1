// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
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
        var outcome = TrialObservation.Outcome()
    }

    /// How long a machine may take to show that it works.
    private static let timeout = Duration.seconds(300)

    let node: any NodeWriter
    let reporter: StatusReporter
    let gate: ChangeGate
    let reachability: Reachability
    let upgrade: NodeupUpgrade
    let clock: any Clock<Duration>
    /// Whether a newer generation has been published.
    var isSuperseded: () -> Bool = { false }
    let context: (NodeInputs) throws -> ProbeContext
    /// Seals inputs, and runs their tasks.
    let apply: (NodeInputs) async throws -> ConvergeReport

    /// The failures of tasks that a service causes which does not stay up.
    static let serviceFailures = ["unit-failed", "unit-timeout", "unit-ended", "runtime-down", "image-store-failed"]

    /// What to go back to, unless that is `kept`, with what a look at the machine finds just before a change.
    func fallback(
        to sealed: NodeInputs,
        before next: NodeInputs,
        stage: NodeStage,
        or kept: Fallback? = nil
    ) async throws -> Fallback {
        var fallback = kept ?? Fallback(to: sealed, earlierSymptoms: [])
        (fallback.earlierSymptoms, fallback.paths) = try await look(at: sealed, stage: stage)
        let tasks = try await TaskLook(at: sealed, before: next, stage: stage, on: node)
        (fallback.earlierFailures, fallback.doubtfulFailures) = (tasks.unsettled, tasks.doubtful)
        fallback.links = try await reachability.links(sealed).filter(\.value).map(\.key)
        fallback.protokubeStart = stage == .serving ? try await ProtokubeProbe.start(on: node) : nil
        return fallback
    }

    /// A machine that has just booted has no symptoms yet that could be told from its start.
    private func look(at sealed: NodeInputs, stage: NodeStage) async throws -> (symptoms: [String], paths: [String]?) {
        guard stage == .serving else {
            return ([Subject.readiness] + (await gate.reachesAPI() ? [] : [Subject.api]), nil)
        }
        var check = HealthCheck(try context(sealed), scope: .node)
        // One exit just before the change must not excuse all later ones.
        let diagnosis = try await check.settle(on: nil, clock: clock) { diagnosis in
            !diagnosis.pending.contains { $0.concernsSettings && !Subject.all.contains($0.subject) }
        }
        var subjects = diagnosis.symptoms.map(\.subject)
        // A Node that has not been seen may have been waiting for its pod network all along.
        if subjects.contains(Subject.api) { subjects.append(Subject.readiness) }
        // No state of the Node is a reason to go back to a kubelet that does not run.
        if diagnosis.faults.contains(where: \.concernsSettings) { subjects += Subject.all }
        return (subjects, check.paths.working)
    }

    /// Tries some inputs; nodeup itself is only upgraded, or confirmed, if they are those of the current generation.
    func run(_ inputs: NodeInputs, keeping fallback: Fallback, areCurrent: Bool = true) async throws -> RunResult {
        var fallback = fallback
        fallback.rollback = nil
        try await fallback.write(on: node)
        await reporter.note(fallback)
        var cause = try await upgrade.takeFailure(for: inputs.config)
        var seen = TrialObservation()
        seen.hasReadStore = areCurrent
        let change = try TrialSettings(inputs.config).digest
        seen.isSuspect = await gate.site.note().suspect == change
        seen.isWayBack = try TrialSettings(fallback.config).digest == change
        seen.nodeup = try await nodeup(for: inputs, isOverdue: cause != nil)
        var result = RunResult()
        while true {
            switch TrialStep.next(seen) {
            case .attempt:
                let attempt = try await attempt(inputs, beside: fallback)
                result = attempt.result
                cause = attempt.cause
                seen.attempt = attempt.outcome
            case .compare:
                let attempt = try await attempt(fallback.restored(in: inputs), beside: fallback)
                result = attempt.result
                seen.comparison = attempt.outcome
            case .postpone(let isSuspect):
                if isSuspect { try await gate.suspect(change) }
                try await node.remove(Fallback.path)
                result.warning = waiting(inputs, "has gone back, and will try again, because \(cause?.chain ?? "")")
                return result
            case .rollBack:
                guard let cause else { return result }
                return try await condemn(inputs, for: cause, keeping: fallback)
            case .yield: return result
            case .upgradeNodeup: return try await handOver(inputs, after: result, keeping: fallback)
            case .retryNodeup:
                try await upgrade.excuse()
                fallthrough
            case .stay:
                let reason = result.health?.reasons.first?.message ?? "it has not read the current generation"
                result.warning = waiting(inputs, "has not been seen to work with its new settings: \(reason)")
                return result
            case .conclude(let phase): return try await conclude(phase, of: inputs, after: result, keeping: fallback)
            }
        }
    }

    private func nodeup(for inputs: NodeInputs, isOverdue: Bool) async throws -> TrialObservation.Nodeup {
        // During an outage, no nodeup could have finished its trial.
        if isOverdue, await gate.reachesAPI() { return .overdue }
        if try await upgrade.isUnconfirmed() { return try await upgrade.wasExcused() ? .retried : .unconfirmed }
        return try await upgrade.due(for: inputs.config) == nil ? .current : .due
    }

    private func handOver(
        _ inputs: NodeInputs,
        after result: RunResult,
        keeping fallback: Fallback
    ) async throws -> RunResult {
        guard let program = try await upgrade.due(for: inputs.config) else { return result }
        var fallback = fallback
        fallback.inheritedFailures = result.report?.rootFailures.map(\.id.name)
        try await fallback.write(on: node)
        if let cause = try await upgrade.start(program, for: inputs) {
            return try await condemn(inputs, for: cause, keeping: fallback)
        }
        var result = result
        result.warning = waiting(inputs, "goes on with its new nodeup")
        return result
    }

    private func conclude(
        _ phase: Trial.Phase,
        of inputs: NodeInputs,
        after result: RunResult,
        keeping fallback: Fallback
    ) async throws -> RunResult {
        var result = result
        // A new nodeup stays if it does no worse than its predecessor.
        let known = (fallback.earlierFailures ?? []) + (fallback.inheritedFailures ?? [])
        let isWorse = result.report?.rootFailures.contains { !known.contains($0.id.name) } == true
        if !isWorse, try await upgrade.isUnconfirmed() { try await upgrade.confirm() }
        if phase == .passed {
            try await node.remove(Fallback.path)
        } else {
            var fallback = fallback
            fallback.isConcluded = true
            try await fallback.write(on: node)
            let reason = result.health?.reasons.first?.message ?? "a task fails"
            result.warning = waiting(inputs, "has not been seen to work with its new settings: \(reason)")
        }
        result.standing = phase == .passed ? .passed : phase == .failed ? .failed : .pending
        if let error = try await gate.finish(Trial(phase, of: inputs, since: gate.admission.turn.now())) {
            result.warning = unannounced(error, in: inputs)
        }
        return result
    }

    private func condemn(_ inputs: NodeInputs, for cause: Failure, keeping fallback: Fallback) async throws -> RunResult
    {
        var fallback = fallback
        let agents = [fallback.config, inputs.config].map { [$0.ownNodeup?.sha256, $0.assets["protokube"]?.sha256] }
        fallback.rollback = .init(
            generation: inputs.followed.number,
            settings: try TrialSettings(inputs.config).digest,
            changesAgents: agents[0] == agents[1] ? nil : true,
            cause: AgentFailure(cause)
        )
        try await fallback.write(on: node)
        return try await rollBack(inputs, to: fallback)
    }

    func unannounced(_ error: any Error, in inputs: NodeInputs) -> Failure {
        queued("\(inputs.boot.instance) cannot tell other machines that its trial is over: \(error)", in: inputs)
    }

    func queued(_ message: String, in inputs: NodeInputs) -> Failure {
        let advice = MachineAdvice(for: inputs.boot.clusterName, inputs.config.facts)
        return Failure(
            .waiting,
            code: TrialCode.waiting,
            message,
            hint: "it goes on by itself when it is its turn; to go ahead regardless: "
                + advice.running("nodeup apply", on: inputs.boot.instance)
        )
    }

    func waiting(_ inputs: NodeInputs, _ predicate: String) -> Failure {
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
                let isBack = attempt.outcome.tasks != .failed || attempt.outcome.health == .passed
                fallback.rollback?.isFinished = isBack && !attempt.outcome.isSuperseded
                try await fallback.write(on: node)
            }
            result.isRolledBack = result.failure == nil && fallback.rollback?.failure == nil
        }
        // Until now its Node has said that it is on trial, for which other machines wait just as well.
        let unannounced = try await announce(fallback.rollback, of: inputs)
        result.standing = .failed
        result.activity = result.isRolledBack ? "rolled back" : "stopped"
        let other = fallback.rollback?.failure == nil ? result.failure : nil
        result.failure = fallback.failure(on: inputs.boot)
        if let other { result.failure?.message += ", except that a task fails: \(other.chain)" }
        if let unannounced { Console.error("nodeup: \(self.unannounced(unannounced, in: inputs).message)") }
        try await judgeNodeup(by: result, keeping: fallback)
        return result
    }

    private func announce(_ rollback: Fallback.Rollback?, of inputs: NodeInputs) async throws -> (any Error)? {
        guard let rollback else { return nil }
        var trial = Trial(
            .failed,
            of: rollback.settings,
            generation: rollback.generation,
            since: gate.admission.turn.now()
        )
        trial.group = inputs.config.instanceGroup
        return try await gate.finish(trial)
    }

    /// A new nodeup stays if the machine works with it again; otherwise the former one has its own try at the way back.
    private func judgeNodeup(by result: RunResult, keeping fallback: Fallback) async throws {
        guard try await upgrade.isUnconfirmed() else { return }
        let isBack = fallback.rollback?.isFinished == true && fallback.rollback?.failure == nil
        let isWorse = result.report.map { Self.tasks(in: $0, beside: fallback) } == .failed
        if isBack, !isWorse { return try await upgrade.confirm() }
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
        attempt.outcome.tasks = Self.tasks(in: report, beside: fallback)
        let context = try context(inputs)
        let isNew = fallback.isNew
        for unit in ([context.required.runtime, NodeRequirements.kubelet] + NodeupService.agents).filter(isNew) {
            guard var cause = report.rootFailures.first(where: { $0.id.name == "service:\(unit)" })?.failure else {
                continue
            }
            if let error = await ServiceLog.lastError(of: unit, with: context.runner), cause.code == "unit-failed" {
                cause.message = "\(unit) does not stay up: \(error)"
            }
            // A disk that fails says nothing about the settings.
            guard !["plan-outdated", "input-output-error", "filesystem-damaged"].contains(cause.code) else { continue }
            attempt.cause = cause
            attempt.outcome.fault = .other
            return attempt
        }
        let logins = LoginProbe(pull: ImagePull(inputs: inputs, node: node), former: fallback.restored(in: inputs))
        do { attempt.cause = try await logins.refusal() } catch let failure as Failure { Console.warn(failure) }
        guard attempt.cause == nil else {
            attempt.outcome.fault = .other
            return attempt
        }
        await reporter.enter(.converging, "checking that kubelet and the runtime stay up")
        var check = HealthCheck(context, scope: .node)
        check.ignored = [Subject.readiness, Subject.pressure].filter(fallback.earlierSymptoms.contains)
        if checksConnections {
            check.paths.change = PathProbe.Change(applied: context.uptime(), formerPaths: fallback.paths)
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
        let awaitsAPI = attempt.outcome.tasks == .done && report.changedCount > 0
        let diagnosis = try await check.settle(on: node, clock: clock) {
            isSuperseded() || $0.pending.isEmpty && (!awaitsAPI || $0.report.verdict != .unknown)
        }
        attempt.result.health = diagnosis.report
        attempt.cause = diagnosis.faults.first { $0.concernsSettings && isNew($0.subject) }?.failure
        attempt.outcome.fault = attempt.cause.map { $0.code == Reachability.code ? .cutOff : .other }
        attempt.outcome.health = Self.health(by: diagnosis, isNew: isNew)
        attempt.outcome.reachesAPI = !diagnosis.symptoms.contains { $0.subject == Subject.api }
        attempt.outcome.isSuperseded = isSuperseded() && attempt.cause == nil && attempt.outcome.health != .passed
        attempt.result.isUndecided = attempt.outcome.health != .passed
        return attempt
    }

    private static func tasks(in report: ConvergeReport, beside fallback: Fallback) -> TrialObservation.Outcome.Tasks {
        let earlier = fallback.earlierFailures ?? []
        if report.rootFailures.contains(where: { !earlier.contains($0.id.name) }) { return .failed }
        let doubtful = fallback.doubtfulFailures ?? []
        let isOpen = report.tasks.contains { !$0.isAsDeclared && ($0.failure == nil || doubtful.contains($0.id.name)) }
        return isOpen ? .blocked : .done
    }

    private static func health(by diagnosis: Diagnosis, isNew: (String) -> Bool) -> TrialObservation.Outcome.Health {
        if diagnosis.faults.contains(where: { isNew($0.subject) }) { return .failed }
        let isOpen =
            diagnosis.pending.contains { isNew($0.subject) } || diagnosis.symptoms.contains { $0.kind == .unknown }
        if isOpen { return .unknown }
        if diagnosis.faults.contains(where: \.concernsSettings) { return .asBefore }
        return diagnosis.pending.contains(where: \.concernsSettings) ? .unknown : .passed
    }
}

extension Trial {
    /// What a machine says about its trial of some inputs.
    init(_ phase: Phase, of inputs: NodeInputs, since: Date) throws {
        self.init(phase, of: try TrialSettings(inputs.config).digest, generation: inputs.followed.number, since: since)
        maxUnavailable = inputs.config.maxUnavailable
        group = inputs.config.instanceGroup
        settingsGeneration = inputs.settingsGeneration
    }
}
