// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import NodeAPI

/// The enrolled machines that no longer have their addresses, with the remedy that fits each one's role.
struct LostAddresses {
    private(set) var problems: [ValidationReport.Problem] = []
    private var hasLostAPI = false

    init(in validation: ClusterValidation) {
        let cluster = validation.cluster
        for report in validation.runningReports {
            guard let fault = report.faults.first(where: { $0.code == AgentFailure.lostAddressCode }),
                let host = cluster.hosts.first(where: { $0.name == report.instance })
            else { continue }
            let message =
                "does not work: [\(fault.code)] \(fault.message); give it that address again, or else "
                + cluster.advice(forNewAddressOf: host)
            problems.append(.init(kind: "Machine", name: host.name, message: message, unreadyNode: host.name))
            if cluster.isOnlyControlPlane(host) { hasLostAPI = true }
        }
    }

    /// The findings without those that follow from these, whose own remedies would mislead.
    func excusing(_ findings: [ValidationReport.Problem]) -> [ValidationReport.Problem] {
        findings.filter { finding in
            if hasLostAPI, ["API", "Etcd"].contains(finding.kind) { return false }
            return !["Machine", "Node"].contains(finding.kind) || !problems.contains { $0.name == finding.name }
        }
    }
}
