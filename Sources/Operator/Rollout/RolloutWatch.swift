// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import FoundationEssentials
import HTTP
import KubeAPI
import Machines
import NodeBuilders
import StateStore

/// Waits on behalf of a rolling update, while it keeps the lease and looks out for reasons to stop.
final class RolloutWatch {
    /// What did not happen in time, and why.
    struct Timeout: Error, CustomStringConvertible {
        let description: String
        /// Whether Kubernetes could not be asked.
        let isUnanswered: Bool
    }

    /// How soon an event is noticed.
    private static let interval = Duration.milliseconds(500)
    /// How often the lease is renewed and the whole cluster is looked at.
    static let round = Duration.seconds(5)

    let update: RollingUpdate
    let lease: RolloutLease
    /// The machines that will be replaced, so that their failures do not matter.
    var doomed: Set<String> = []
    /// The machines that are changed without a drain.
    var undrained: Set<String> = []
    /// The machines whose turn it is, and their successors.
    var busy: Set<String> = []
    /// The machines that have had their turn in this run.
    var updated: Set<String> = []
    /// Whether the last attempt to ask Kubernetes has failed.
    private var isUnanswered = false
    private let observer: any RolloutObserver
    private let elapsed: () -> Duration
    private let drainClock: () -> Date
    /// When load balancers will have admitted the nodes that have gone back into them.
    private var registered = Duration.zero
    private var lastRound = Duration.zero
    private var client: (drain: NodeDrain, since: Duration)?
    private var builtIn: Set<SystemWorkloads.Name>?
    private var signed: Generation?

    /// The published specs, with the machines that groups had launched at the last look.
    private(set) var cluster: ResolvedCluster
    /// The machines at the last look.
    private(set) var launched: [CloudInventory.Machine] = []
    var generation: Int { update.published.target.generation }

    init(_ update: RollingUpdate, lease: RolloutLease, observer: any RolloutObserver) {
        (self.update, self.lease, self.observer) = (update, lease, observer)
        (cluster, elapsed) = (update.cluster, update.world.stopwatch())
        drainClock = update.world.drainClock()
    }

    /// The machines in the cloud.
    func machines() async throws -> [CloudInventory.Machine] {
        let machines = try await update.published.machines()
        notice(machines)
        return machines
    }

    func notice(_ machines: [CloudInventory.Machine]) {
        launched = machines
        cluster = cluster.naming(machines)
    }

    /// Advances a step until it is done.
    func complete(_ step: RolloutStep) async throws {
        let start = elapsed()
        var said = ""
        while let reason = try await step.advance() {
            let now = elapsed()
            if now - lastRound >= Self.round {
                lastRound = now
                try await lease.change { _ in }
                if reason != said, now - start >= Self.round { observer.progress("waiting: \(reason)") }
                if now - start >= Self.round { said = reason }
                if lease.record.request != .abort { try await refuseFailures() }
            }
            try await update.world.clock.sleep(for: Self.interval)
        }
    }

    /// A step that waits until a check returns `nil` instead of a reason to wait.
    ///
    /// After `limit` it throws ``Timeout``, which starts with `failure` and ends with the last reason.
    func wait(_ failure: String, within limit: Duration, _ check: @escaping () async throws -> String?) -> RolloutStep {
        var start: Duration?
        return RolloutStep { [self] in
            let began = start ?? elapsed()
            start = began
            guard let reason = try await check() else { return nil }
            guard elapsed() - began >= limit else { return reason }
            throw Timeout(
                description: "\(failure) within \(limit.components.seconds) s: \(reason)",
                isUnanswered: isUnanswered
            )
        }
    }

    /// The same for a check that needs Kubernetes.
    func wait(
        _ failure: String,
        within limit: Duration,
        _ check: @escaping (NodeDrain) async throws -> String?
    ) -> RolloutStep {
        wait(failure, within: limit) { [self] in try await asking(check) }
    }

    /// A step that only takes time, at an operator's wish.
    func pause(_ duration: Duration) -> RolloutStep {
        var start: Duration?
        return RolloutStep { [self] in
            start = start ?? elapsed()
            return elapsed() - (start ?? .zero) >= duration ? nil : "a pause of \(duration.components.seconds) s"
        }
    }

    func noticeReturnToBalancers(taking seconds: Int) { registered = max(registered, elapsed() + .seconds(seconds)) }

    /// A step that gives load balancers the time to admit a node that is back, so that they are never without one.
    func untilBalancersHaveSettled() -> RolloutStep {
        RolloutStep { [self] in
            elapsed() < registered ? "the last node is returning to the load balancers" : nil
        }
    }

    /// Does something in Kubernetes as soon as it answers; nothing with `--cloudonly`.
    func kubernetes(_ attempt: String, _ body: @escaping (NodeDrain) async throws -> Void) async throws {
        let step = wait("\(attempt) did not succeed", within: update.options.validationTimeout) { drain in
            try await body(drain)
            return nil
        }
        try await complete(step)
    }

    /// Runs a check, for which an API server that does not answer is a reason to wait; it passes with `--cloudonly`.
    func asking(_ check: (NodeDrain) async throws -> String?) async throws -> String? {
        guard !update.options.isCloudOnly else { return nil }
        do {
            isUnanswered = false
            return try await check(drain())
        } catch let error where error is FetchError || error is KubeError || (error as? Failure)?.kind == .waiting {
            (client, isUnanswered) = (nil, true)
            return "Kubernetes does not answer (\(CommandFailure.reason(of: error)))"
        }
    }

    /// Connects again before the client's certificate expires.
    func drain() async throws -> NodeDrain {
        if let client, elapsed() - client.since < .seconds(1800) { return client.drain }
        let api = try await update.world.kubeAPI(of: cluster, in: update.repository)
        let drain = NodeDrain(api: api, now: drainClock, policy: cluster.drainPolicy)
        client = (drain, elapsed())
        return drain
    }

    /// The workloads of the generation's built-in add-ons, which are read once.
    func builtInWorkloads() async throws -> Set<SystemWorkloads.Name> {
        if let builtIn { return builtIn }
        let names = try await SystemWorkloads.builtIn(of: current())
        builtIn = names
        return names
    }

    private func current() async throws -> Generation {
        if let signed { return signed }
        let current = try await update.repository.generations(of: cluster.name).current()
        signed = current
        return current
    }

    /// Whether a program has run on a machine.
    func execute(_ command: [String], on machine: String) async -> Bool {
        let cloud = update.published.cloud as? any MachineControl
        return (try? await cloud?.execute(command, in: machine, of: cluster.name))?.status == 0
    }

    /// Throws if any machine or add-on has failed with the generation, or if it is no longer the current one.
    func refuseFailures() async throws {
        try await refuseOtherGeneration()
        let existing = Set(try await machines().map(\.name))
        let board = try await StatusBoard.read(of: cluster.name, in: update.repository.store)
        for report in board.reports where existing.contains(report.instance) { try refuseFailure(in: report) }
        // A new machine would get the pods of a change that has been stopped.
        _ = try await asking { drain in
            let failed = try await AddonChanges(of: current(), in: drain.api, cluster: cluster).failed
            guard failed.isEmpty else { throw CommandFailure(reasons: failed.map(\.message)) }
            return nil
        }
    }

    func refuseOtherGeneration() async throws {
        let head = try await update.repository.generations(of: cluster.name).head()?.head.generation
        guard head == generation else {
            throw CommandFailure("generation \(generation) of \(cluster.name) was replaced during its rolling update")
        }
    }

    /// A broken path holds up only drains, since a machine goes back and reports that if the change has broken it.
    func fault(in report: AgentStatus) -> AgentFailure? {
        if undrained.contains(report.instance) { return report.faults.first { $0.code != AgentFailure.pathCode } }
        return report.faults.first ?? report.health?.warnings.first { $0.code == AgentFailure.pairCode }
    }

    func refuseFailure(in report: AgentStatus) throws {
        let fault = updated.contains(report.instance) ? fault(in: report) : nil
        guard report.agent == "nodeup", report.phase == .failed || fault != nil,
            report.refusedGeneration == generation
                || report.failedGeneration ?? report.generation ?? generation == generation
        else { return }
        // A new machine would get the same kubelet settings.
        guard
            !doomed.contains(report.instance) || report.failure?.code == TrialCode.kubeletFailure
                || report.failedGeneration != nil || report.refusedGeneration == generation
        else { return }
        let failure =
            (report.phase == .failed ? report.failure : fault)
            ?? AgentFailure(code: "unknown", message: "it gave no reason")
        let working = report.workingGenerations?.last { $0 < generation }
        let undo = working.map {
            "go back to the last generation that worked: " + UpdateCommands(clusterName: cluster.name).revert(to: $0)
        }
        throw CommandFailure(
            reasons: [
                "\(report.instance) has failed to apply generation \(generation): [\(failure.code)] \(failure.message)"
                    + (failure.hint.isEmpty ? "" : "; \(failure.hint)")
            ],
            details: [
                "if a change is at fault, " + (undo ?? "revert to an earlier generation: kopslite log \(cluster.name)"),
                "if only that machine is at fault: kopslite delete instance \(report.instance) --name \(cluster.name)",
            ]
        )
    }
}
