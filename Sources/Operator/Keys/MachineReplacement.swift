// SPDX-License-Identifier: Apache-2.0
package import ClusterState

/// Machines that have to be replaced to get new keys.
package struct MachineReplacement {
    private let machines: [String]
    private let cluster: String

    /// Returns `nil` if there are none.
    package init?(of machines: [String], in cluster: String) {
        guard !machines.isEmpty else { return nil }
        self.machines = machines
        self.cluster = cluster
    }

    /// Names the machines with their problem, in words that follow "these machines".
    package func failure(_ problem: String) -> CommandFailure {
        CommandFailure(
            "these machines \(problem): \(machines.joined(separator: ", "))",
            remedy: "replace them one at a time: kopslite delete instance \(machines[0]) --name \(cluster);"
                + " kopslite update cluster \(cluster) --yes; on bare metal, run nodeup reset and enroll each again"
        )
    }

    package func refuse(_ problem: String) throws { throw failure(problem) }
}
