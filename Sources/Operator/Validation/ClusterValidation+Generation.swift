// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import FoundationEssentials

extension ClusterValidation {
    /// How long machines may take to apply a generation, in seconds: up to a minute to notice it, and one run of
    /// nodeup.
    private static let patience: TimeInterval = 180

    /// Machines that should have applied the current generation by now, or that need an operator to do so.
    func generationProblems() -> [ValidationReport.Problem] {
        let isOverdue = isOverdue
        return problems(of: laggards.filter { isLate($0, isOverdue: isOverdue) })
    }

    /// Machines that still have time to apply the current generation.
    func generationWarnings() -> [ValidationReport.Problem] {
        let isOverdue = isOverdue
        return problems(of: laggards.filter { !isLate($0, isOverdue: isOverdue) })
    }

    /// The fields that the current generation has changed, while it may be the cause of a problem.
    func suspectedChange(behind problems: [ValidationReport.Problem]) -> [ValidationReport.Problem] {
        guard let generation = observation.generation, generation.number > 1, let change = observation.lastChange,
            change.contains(": "), observation.taken.timeIntervalSince(generation.since) < 3600 || !laggards.isEmpty
        else { return [] }
        // What is wrong with a machine also explains its pods and its API server.
        let faulty = problems.filter { $0.kind == "Machine" || $0.kind == "Node" }.map(\.name)
        guard
            faulty.isEmpty
                ? problems.contains(where: { $0.kind == "Pod" || $0.kind == "API" })
                : faulty.contains(where: { mayBeHarmed($0, by: generation.number) })
        else { return [] }
        let working = lastWorking(before: generation.number)
        return [
            .init(
                kind: "Generation",
                name: "\(generation.number)",
                message: "has changed \(change); if that is the cause, run \(cluster.advice.reverting(to: working))",
                revertTo: working
            )
        ]
    }

    /// Whether a machine has tried a generation, and its last word is not that it works with it.
    private func mayBeHarmed(_ machine: String, by generation: Int) -> Bool {
        guard let report = observation.board.report(of: "nodeup", on: machine),
            !report.faults.contains(where: { $0.code == AgentFailure.lostAddressCode })
        else { return false }
        if observation.board.report(of: "protokube", on: machine)?.failure != nil { return true }
        if report.failedGeneration == generation || report.refusedGeneration == generation { return true }
        return report.generation == generation && report.workingGenerations?.contains(generation) != true
    }

    /// The last generation that has worked on every machine; if none tells, the one just before.
    private func lastWorking(before head: Int) -> Int {
        let known = runningReports.compactMap { report in
            let candidates = report.workingGenerations ?? [report.runningGeneration].compactMap(\.self)
            return candidates.filter { (1..<head).contains($0) }.max()
        }
        return known.min() ?? head - 1
    }

    /// Machines that are still applying the current generation, such as those whose API server has yet to restart.
    func unfinishedMachines() -> [ValidationReport.Problem] {
        guard let progress else { return [] }
        let late = Set(laggards.map(\.machine))
        return progress.rows.filter { !$0.hasFollowed && !late.contains($0.machine) }.map { row in
            .init(
                kind: "Machine",
                name: row.machine,
                message: "is still applying generation \(progress.head)" + (row.wait.map { ": \($0.summary)" } ?? "")
            )
        }
    }

    /// The machines that report an older generation.
    var laggards: [FollowProgress.Row] { progress?.outdated ?? [] }

    /// Where a change stands, while machines take turns.
    func changeWarnings() -> [ValidationReport.Problem] {
        guard let change = progress?.change, change.hasTurns, let summary = change.summary else { return [] }
        return [.init(kind: "Change", name: cluster.name, message: summary)]
    }

    /// The way past what has held up a change for long.
    func stuckChange() -> [ValidationReport.Problem] {
        guard let generation = observation.generation,
            let obstacle = progress?.change.obstacle(publishedAt: generation.since, at: observation.taken)
        else { return [] }
        let message =
            "generation \(generation.number) has not moved for ten minutes: \(obstacle.onOneLine); to publish it or a"
            + " correction without waiting for turns, waves and drains, see the plan of kopslite update cluster"
            + " \(cluster.name) --urgent, or give revert that option"
        return [.init(kind: "Change", name: cluster.name, message: message)]
    }

    private var isOverdue: Bool {
        guard let generation = observation.generation, progress?.change.isMoving(at: observation.taken) != true else {
            return false
        }
        return observation.taken.timeIntervalSince(generation.since) > Self.patience
    }

    /// Whoever waits for the cluster also waits for its machines.
    private func isLate(_ row: FollowProgress.Row, isOverdue: Bool) -> Bool {
        row.obstacle != nil || isOverdue || isAwaited
    }

    private func problems(of rows: [FollowProgress.Row]) -> [ValidationReport.Problem] {
        let progress = progress
        let isOverdue = isOverdue
        return rows.map { row in
            .init(
                kind: "Machine",
                name: row.machine,
                message: progress?.explanation(of: row, isOverdue: isOverdue) ?? "",
                needsOperator: row.obstacle != nil,
                revertTo: row.obstacle?.revertTo
            )
        }
    }
}
