// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeBuilders

/// Tells a service that stays up from one that systemd starts again and again, and that is "active" most of the time.
struct ServiceProbe {
    /// How long a service has to run before it counts as working.
    static let stableTime = Duration.seconds(30)
    /// How long it may be down or exit, as kubelet does while its runtime starts.
    private static let grace = Duration.seconds(20)

    private struct History {
        var unstableSince: Duration?
        /// The starts by systemd in the last ten minutes.
        var restarts: [Duration] = []
        /// The number of restarts that systemd gave at the last look.
        var counter = 0

        /// One that exits again and again after a longer time has to outlast that.
        var requiredUptime: Duration {
            guard restarts.count >= 3, let last = restarts.last else { return stableTime }
            return max(stableTime, (last - restarts[restarts.count - 2]) * 3 / 2)
        }
    }

    private var histories: [String: History] = [:]

    mutating func symptom(of unit: RunningUnit, in context: ProbeContext) async -> Symptom? {
        let now = context.uptime()
        let isCore = [context.required.runtime, NodeRequirements.kubelet].contains(unit.name)
        var history = histories[unit.name] ?? History()
        defer { histories[unit.name] = history }

        if !isCore, unit.hasEndedWell, unit.mayEnd || unit.awaitsRestart {
            history = History()
            return nil
        }
        if !isCore, unit.mayEnd {
            return Symptom(.warning, of: unit.name, await Self.failure(of: unit, readsLog: false, in: context))
        }
        // A start on request resets the counter, but only to 1 if the unit was waiting for a restart.
        if unit.restarts < history.counter { history.restarts = [] }
        history.counter = unit.restarts
        if unit.isActive, unit.restarts == 0 {
            history = History()
        } else if unit.isActive, history.restarts.last != unit.started {
            history.restarts = history.restarts.filter { now - $0 < .seconds(600) } + [unit.started]
        }
        if unit.isActive, unit.process == nil || now - unit.started >= history.requiredUptime {
            history.unstableSince = nil
            return nil
        }

        let isFirstStart = unit.restarts == 0 && (unit.isActive || unit.state == "activating" && !unit.awaitsRestart)
        if !isFirstStart { history.unstableSince = history.unstableSince ?? now }
        guard let since = history.unstableSince else {
            let failure = Failure(.waiting, code: "service-starting", "\(unit.name) has only just been started")
            var symptom = Symptom(.starting, of: "start of \(unit.name)", failure)
            symptom.isRecentStart = unit.isActive
            return symptom
        }
        let hasFailed = (unit.isActive ? unit.started : now) - since >= Self.grace
        return Symptom(
            hasFailed ? .fault(after: .zero) : .starting,
            of: unit.state == "inactive" ? "stop of \(unit.name)" : unit.name,
            await Self.failure(of: unit, readsLog: hasFailed, in: context),
            concernsSettings: isCore || NodeupService.agents.contains(unit.name)
        )
    }

    static func failure(of unit: RunningUnit, readsLog: Bool, in context: ProbeContext) async -> Failure {
        guard unit.state != "inactive" else {
            let unmasking = unit.isMasked ? "run \(context.command("systemctl unmask \(unit.name)")); then " : ""
            return Failure(
                .transient,
                code: "service-stopped",
                "\(unit.name) is not running",
                hint: unmasking + "run \(context.nodeupApply)"
            )
        }
        let error = readsLog ? await ServiceLog.lastError(of: unit.name, with: context.runner) : nil
        // systemd has given such a unit up, and nodeup starts it again.
        let isGivenUp = unit.state == "failed" && unit.name != context.required.runtime
        let start = isGivenUp ? "run \(context.nodeupApply); for its log, " : ""
        let hint = readsLog && !isGivenUp ? await remedy(for: unit.name, error, in: context) : nil
        return exit(of: unit.name, over: error, hint: hint ?? "\(start)see journalctl -u \(unit.name)")
    }

    /// A task's failure, with the words and the remedy of kubelet or the runtime if their exit is the cause.
    static func explain(_ failure: Failure, of task: TaskID, in context: ProbeContext) async -> Failure {
        let runtime = context.required.runtime
        let unit = task == .service(NodeRequirements.kubelet) ? NodeRequirements.kubelet : runtime
        guard task == .service(unit) && failure.code == "unit-failed" || failure.code == "runtime-down",
            let error = await ServiceLog.lastError(of: unit, with: context.runner)
        else { return failure }
        let cause = exit(of: unit, over: error, hint: await remedy(for: unit, error, in: context))
        return Failure(failure.kind, code: failure.code, cause.message, hint: cause.hint)
    }

    private static func remedy(for unit: String, _ error: String?, in context: ProbeContext) async -> String {
        let error = error ?? ""
        var damaged = NodePaths.checkpoints.filter { error.contains($0.split(separator: "/").last ?? "") }
        if damaged.isEmpty, error.contains("restore state from checkpoint") { damaged = NodePaths.managerCheckpoints }
        guard unit == NodeRequirements.kubelet, !damaged.isEmpty else { return await context.remedy(after: unit) }
        let removal = context.command("rm -f " + damaged.joined(separator: " "))
        return "if its pods have CPUs or devices of their own, drain the node; then run \(removal)"
    }

    private static func exit(of unit: String, over error: String?, hint: String) -> Failure {
        let cause = error.map { ": \($0)" } ?? ""
        guard unit == NodeRequirements.kubelet else {
            return Failure(.transient, code: "service-exits", "\(unit) does not stay up" + cause, hint: hint)
        }
        return Failure(.transient, code: TrialCode.kubeletFailure, "kubelet does not stay up" + cause, hint: hint)
    }
}
