// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import KubeAPI

extension ClusterValidation {
    /// What machines have found wrong with themselves, and the nodes that reject new pods.
    func healthProblems() -> [ValidationReport.Problem] {
        let faults = runningReports.flatMap { report in
            report.faults.map { problem(of: report.instance, "does not work: \($0.summary)") }
                + (report.health?.warnings ?? []).filter(failsCluster).map { problem(of: report.instance, $0.summary) }
        }
        return faults + (observation.nodes ?? []).flatMap(conditionProblems)
    }

    func healthWarnings() -> [ValidationReport.Problem] {
        runningReports.flatMap { report in
            let unasked = (report.unaskedPrograms ?? [:]).sorted(by: <).prefix(4).map {
                "\($0.key) was not asked about its new settings: \($0.value)".onOneLine
            }
            let messages = (report.health?.warnings ?? []).filter { !failsCluster($0) }.map(\.summary) + unasked
            return messages.map { ValidationReport.Problem(kind: "Machine", name: report.instance, message: $0) }
        }
    }

    /// The reports of the machines that are not known to be stopped.
    var runningReports: [AgentStatus] {
        observation.board.reports.filter { observation.machinesByName[$0.instance]?.state ?? "running" == "running" }
    }

    /// Neither machine of a pair has failed, but the cluster has.
    private func failsCluster(_ warning: AgentFailure) -> Bool {
        observation.judgesPaths && warning.code == AgentFailure.pairCode
    }

    private func conditionProblems(of node: JSONValue) -> [ValidationReport.Problem] {
        let name = node.objectName
        var problems = NodeConditionType.pressures.filter { node.trueCondition($0) != nil }.map {
            problem(of: name, "rejects new pods, because its Node has \($0); see kubectl describe node \(name)")
        }
        // A machine may reach the API server, but not the store.
        let report = observation.board.report(of: "nodeup", on: name)
        if let message = node.trueCondition(NodeConditionType.unhealthy)?["message"]?.string, report?.faults == [],
            observation.judgesPaths || !message.contains("[\(AgentFailure.pathCode)]")
        {
            problems.append(problem(of: name, message))
        }
        return problems
    }

    private func problem(of machine: String, _ message: String) -> ValidationReport.Problem {
        .init(kind: "Machine", name: machine, message: message, unreadyNode: machine)
    }
}
