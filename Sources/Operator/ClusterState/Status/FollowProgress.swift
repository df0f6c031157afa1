// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
import FoundationEssentials
import NodeBuilders
import StateStore

/// Which machines have applied the current generation; key rotations wait for it, and `update` and `validate` report
/// it.
package struct FollowProgress: Sendable {
    package struct Row: Sendable {
        package let machine: String
        package let role: String
        /// The generation whose settings the machine runs; `nil` if it has not reported one.
        package let generation: Int?
        package let state: String
        package let hasFollowed: Bool
        /// Why the machine will not apply the generation by itself, and what to do; `nil` if it will.
        package let obstacle: AgentFailure?
        /// What it waits for, if that needs no operator.
        package var wait: AgentFailure?

        /// A machine that has converged may have done so with an earlier generation.
        func activity(toward head: Int) -> String {
            guard state == "converged" else { return state }
            return (generation ?? 0) < head ? "has not begun" : "finishing"
        }
    }

    let cluster: String
    private let advice: MachineAdvice
    package let head: Int
    package let rows: [Row]
    package let change: ChangeProgress

    /// Compares the machines' reports with the current generation.
    ///
    /// `disruptions` has, by machine, what an operator has to do before it can apply the generation.
    package init(cluster: ResolvedCluster, head: Int, board: StatusBoard, disruptions: [String: AgentFailure] = [:]) {
        self.cluster = cluster.name
        advice = cluster.advice
        self.head = head
        rows = cluster.machines.filter { !cluster.isLaunchedByKops($0.name) }.map { machine in
            let report = board.report(of: "nodeup", on: machine.name)
            // API servers restart one after the other, and protokube reports when its own has.
            let api =
                machine.role == .controlPlane ? board.report(of: "protokube", on: machine.name)?.generation ?? 0 : head
            let isConverged = report.map { $0.phase == .converged && ($0.runningGeneration ?? 0) >= head } ?? false
            let wait = report?.failure?.code == TrialCode.waiting ? report?.failure : nil
            let rollback = report?.failedGeneration == head && report?.phase == .failed ? report?.failure : nil
            let disruption = report?.failure?.code == DisruptiveChange.code ? report?.failure : nil
            return Row(
                machine: machine.name,
                role: machine.role.rawValue,
                generation: report?.runningGeneration,
                state: report?.phase.rawValue ?? "has not reported",
                hasFollowed: isConverged && api >= head && wait == nil
                    && report?.faults.allSatisfy { $0.code == AgentFailure.pathCode } == true,
                obstacle: isConverged
                    ? Self.rejection(by: board.report(of: "protokube", on: machine.name), after: report)
                    : rollback ?? disruption ?? disruptions[machine.name],
                wait: wait
            )
        }
        change = ChangeProgress(of: head, rows: rows, board: board)
    }

    /// Reads the current generation and the reports; `nil` if nothing was published yet.
    package init?(of cluster: ResolvedCluster, in repository: ClusterRepository) async throws {
        let board = try await StatusBoard.read(of: cluster.name, in: repository.store)
        let head = try await repository.standing(of: cluster.name, beside: board).place.number
        guard head > 0 else { return nil }
        await self.init(of: cluster, head: head, board: board, in: repository)
    }

    /// Compares the reports with a generation that has just been published.
    package init(of cluster: ResolvedCluster, head: Int, in repository: ClusterRepository) async throws {
        let board = try await StatusBoard.read(of: cluster.name, in: repository.store)
        await self.init(of: cluster, head: head, board: board, in: repository)
    }

    package init(of cluster: ResolvedCluster, head: Int, board: StatusBoard, in repository: ClusterRepository) async {
        self.init(
            cluster: cluster,
            head: head,
            board: board,
            disruptions: await Self.disruptions(cluster, head, board, in: repository)
        )
    }

    /// The machines that will not apply the current generation by themselves, as they will say once they have read it.
    private static func disruptions(
        _ cluster: ResolvedCluster,
        _ head: Int,
        _ board: StatusBoard,
        in repository: ClusterRepository
    ) async -> [String: AgentFailure] {
        let running = cluster.machines.compactMap { machine in
            board.report(of: "nodeup", on: machine.name)?.generation.map { (machine, $0) }
        }.filter { $0.1 < head }
        // In a view, the machines of a group share one read of its configuration.
        guard !running.isEmpty,
            let history = await forHint({
                try await repository.pinned(cluster.name).generations(of: cluster.name).history(limit: 20)
            }),
            let current = history.first
        else { return [:] }
        var disruptions: [String: AgentFailure] = [:]
        for (machine, number) in running {
            let name = "nodes/\(machine.group).json"
            let architecture = board.report(of: "nodeup", on: machine.name)?.architecture
            guard let generation = history.first(where: { $0.number == number }),
                let old = await forHint({ try await NodeConfig(name, in: generation) }),
                let new = await forHint({ try await NodeConfig(name, in: current) }),
                let change = DisruptiveChange(from: old.narrowed(to: architecture), to: new.narrowed(to: architecture))
            else { continue }
            if current.manifest.urgency != nil, change.yieldsToUrgency(from: old, to: new) { continue }
            let failure = change.failure(of: machine.name, in: cluster.name, generation: head, cloud: cluster.facts)
            disruptions[machine.name] = AgentFailure(failure)
        }
        return disruptions
    }

    /// The machines that report an older generation.
    package var outdated: [Row] { rows.filter { row in row.generation.map { $0 < head } ?? false } }

    /// Why a machine runs an older generation, with the command that changes it.
    ///
    /// - Parameters:
    ///   - row: One of ``outdated``.
    ///   - isOverdue: Whether the machine should have applied the current generation by now.
    /// - Returns: Words that follow the machine's name.
    package func explanation(of row: Row, isOverdue: Bool = false) -> String {
        let command = advice.running("nodeup apply", on: row.machine)
        let reason =
            if let obstacle = row.obstacle ?? row.wait {
                "[\(obstacle.code)] \(obstacle.message); \(obstacle.hint)"
            } else if isOverdue {
                "[generation-not-followed] it should have been applied by now; \(command)"
            } else {
                "it will be applied automatically; if not: \(command)"
            }
        return "runs generation \(row.generation ?? 0), but \(head) is current: \(reason)"
    }

    /// The machines that have not applied the generation yet.
    package var waiting: [String] { rows.filter { !$0.hasFollowed }.map(\.machine) }

    /// Why protokube keeps former settings, once it has had the time to see those that nodeup has applied.
    private static func rejection(by protokube: AgentStatus?, after nodeup: AgentStatus?) -> AgentFailure? {
        guard let protokube, let nodeup, protokube.failure?.rejectsChange == true,
            protokube.updated.timeIntervalSince(nodeup.updated) > 20
        else { return nil }
        return protokube.failure
    }
}

extension FollowProgress {
    /// What will happen on the machines after a generation is published.
    package var outlook: [String] {
        guard !rows.isEmpty else { return [] }
        let others = rows.count - hindrances.count
        let machines = others == 1 ? "1 machine applies it" : "\(others) machines apply it"
        return ["Generation \(head) is published; \(machines) automatically."]
            + hindrances.map { " * \($0)" }
    }

    /// The machines that need an operator to apply the generation, each with the remedy.
    var hindrances: [String] {
        rows.compactMap { row in
            row.obstacle.map { "\(row.machine) needs attention: [\($0.code)] \($0.message); \($0.hint)" }
        }
    }

    /// Waits until every machine has applied the current generation, and returns its number if there is one.
    ///
    /// - Throws: ``CommandFailure`` if a machine needs an operator, or if the time is up.
    package static func wait(
        for cluster: ResolvedCluster,
        in repository: ClusterRepository,
        within limit: Duration,
        _ world: any World,
        note: (String) -> Void
    ) async throws -> Int? {
        var elapsed = world.stopwatch()
        var said = ""
        var watch = ChangeWatch()
        while let progress = try await FollowProgress(of: cluster, in: repository) {
            let waiting = progress.rows.filter { !$0.hasFollowed }
            guard !waiting.isEmpty else { return progress.head }
            if watch.isMoving(progress.change, at: world.now) { elapsed = world.stopwatch() }
            let left = limit - elapsed()
            let hindered = waiting.first { $0.obstacle != nil }
            guard hindered == nil, left > .zero else {
                throw CommandFailure(
                    "generation \(progress.head) has not been applied by \(progress.waiting.joined(separator: ", "))"
                        + (hindered?.obstacle.map { ": \($0.message)" } ?? " after \(limit.components.seconds) s"),
                    remedy: hindered?.obstacle?.hint ?? "see kopslite validate cluster \(cluster.name)"
                )
            }
            let line =
                "waiting: "
                + waiting.map { "\($0.machine) (\($0.activity(toward: progress.head)))" }.joined(separator: ", ")
            if line != said { note(line) }
            said = line
            try await world.clock.sleep(for: min(.seconds(5), left))
        }
        return nil
    }
}

extension AgentStatus {
    /// Whether it waits for an operator or for the machine that tries a change first, which is no failure.
    package var isHeld: Bool { [DisruptiveChange.code, TrialCode.waiting].contains(failure?.code) }
}
