// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Machines

extension ClusterValidation {
    /// Agents that have failed, are retrying or have stopped reporting, and unreadable reports.
    func agentProblems() -> [ValidationReport.Problem] {
        let reports = observation.board.reports
        let told = Set(laggards.filter { $0.obstacle != nil }.map(\.machine))
        let failed = reports.filter { report in
            let isRetrying = report.phase != .converged && report.failure != nil && !report.isHeld
            // A rollback of the current generation is among the reasons for running an older one.
            let isTold = report.failedGeneration != nil && told.contains(report.instance)
            return (report.phase == .failed || isRetrying || report.isBlocked) && !isTold
        }
        let damaged = observation.board.damaged.map { key in
            ValidationReport.Problem(
                kind: "Report",
                name: key,
                message: "the report cannot be read, or was not written with the machine's key"
            )
        }
        return failed.map { Self.row(of: $0, "failed") } + silentAgents() + speechlessMachines() + outdatedAgents()
            + damaged
    }

    /// A file repository can still supply them.
    private func outdatedAgents() -> [ValidationReport.Problem] {
        let board = observation.board
        let outdated = OutdatedAgents(among: board.reports.map(\.instance), of: cluster.name, on: board)
        guard let failure = outdated.failure else { return [] }
        return [.init(kind: "Cluster", name: cluster.name, message: failure.summary, needsOperator: true)]
    }

    /// Failures of agents that have converged nevertheless.
    func agentWarnings() -> [ValidationReport.Problem] {
        let told = Set(laggards.filter { $0.obstacle ?? $0.wait != nil }.map(\.machine))
        return observation.board.reports.filter { report in
            report.phase == .converged && report.failure != nil && !report.isBlocked
                && (report.agent != "nodeup" || !told.contains(report.instance))
        }.map { report in
            Self.row(of: report, "has converged, but reports")
        }
    }

    /// Permanent agents that have stopped reporting, or have not reported since their machine started.
    private func silentAgents() -> [ValidationReport.Problem] {
        observation.board.reports.filter(\.runsAlways).compactMap { report in
            let isStale = report.isStale(at: observation.taken)
            guard isStale || observation.hasStarted(report.instance, since: report.updated) else { return nil }
            let since = isStale ? "for \(Age.text(report.age(at: observation.taken)))" : "since the machine started"
            return .init(
                kind: "Machine",
                name: report.instance,
                message:
                    "\(report.agent) has not reported \(since); check systemctl status \(report.agent) on the machine"
            )
        }
    }

    /// Machines that have joined, but whose agents have never reported.
    private func speechlessMachines() -> [ValidationReport.Problem] {
        guard observation.hasAllReports else { return [] }
        let stopped = Set(observation.machines.filter { $0.state != "running" }.map(\.name))
        return nodes.filter { !stopped.contains($0.row.name) && !cluster.isLaunchedByKops($0.row.name) }.flatMap {
            node in
            let agents = node.row.role == "control-plane" ? ["nodeup", "protokube"] : ["nodeup"]
            return agents.filter { observation.board.report(of: $0, on: node.row.name) == nil }.map { agent in
                let command = agent == "nodeup" ? "nodeup apply" : "systemctl restart protokube.service"
                return ValidationReport.Problem(
                    kind: "Machine",
                    name: node.row.name,
                    message:
                        "\(agent) has not reported: [never-reported] its state is unknown; run \(running(command, on: node.row.name))"
                )
            }
        }
    }

    private static func row(of report: AgentStatus, _ verb: String) -> ValidationReport.Problem {
        let failure = report.failure ?? AgentFailure(code: "unknown", message: "the agent gave no reason")
        return .init(
            kind: "Machine",
            name: report.instance,
            message: "\(report.agent) \(verb): \(failure.summary)",
            revertTo: failure.revertTo
        )
    }
}

extension AgentStatus {
    /// Whether a change has been rolled back, or etcd has raised an alarm and rejects writes.
    fileprivate var isBlocked: Bool { failure?.rejectsChange == true || failure?.code.hasPrefix("etcd-alarm-") == true }
}
