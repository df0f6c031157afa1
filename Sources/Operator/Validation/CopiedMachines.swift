// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterState
import Core
import Foundation
import KubeAPI
import NodeAPI

/// The names under which two machines run, so that a report or a Node may speak of either.
struct CopiedMachines {
    private(set) var problems: [ValidationReport.Problem] = []

    init(in validation: ClusterValidation) {
        for report in validation.runningReports {
            let name = report.instance
            let isSeen = report.health?.warnings.contains { $0.code == AgentFailure.copyCode } == true
            guard isSeen || Self.isOfCopy(report, in: validation.observation) else { continue }
            let address = validation.observation.machinesByName[name].map { ", which has the address \($0.address)" }
            let renewal = "; then run \(validation.running("systemctl restart nodeup.service", on: name))"
            let message =
                "[\(AgentFailure.copyCode)] two machines run as \"\(name)\"; keep the original\(address ?? ""), and switch"
                + " off the one that was started from a copy of its disk\(isSeen ? "" : renewal)"
            problems.append(.init(kind: "Identity", name: name, message: message))
        }
    }

    /// The findings without those about such a name.
    func excusing(_ findings: [ValidationReport.Problem]) -> [ValidationReport.Problem] {
        findings.filter { finding in
            !["Machine", "Node", "Repair"].contains(finding.kind) || !problems.contains { $0.name == finding.name }
        }
    }

    /// A copy that reaches only the store: it has booted without the address, while the Node has lived on in another boot.
    private static func isOfCopy(_ report: AgentStatus, in observation: ClusterObservation) -> Bool {
        guard report.faults.first?.code == AgentFailure.lostAddressCode, let booted = report.booted,
            let node = observation.nodes?.first(where: { $0.objectName == report.instance }),
            let own = report.bootID, let other = node.bootID, let since = node.readinessChanged,
            let renewal = observation.renewals[report.instance]
        else { return false }
        return own != other && since < booted && booted < renewal && ObservedNode(node, in: observation).isAlive
    }
}
