// SPDX-License-Identifier: Apache-2.0
package import ClusterState
package import NodeAPI

/// The machines whose agents are older than this release's predecessor, through which their cluster has to pass first.
package struct OutdatedAgents: Sendable {
    /// Sorted.
    package let machines: [String]
    private let cluster: String

    /// Only the reports of `existing` machines count, since a report can outlast its machine.
    package init(among existing: some Sequence<String>, of cluster: String, on board: StatusBoard) {
        machines = Set(board.reports.filter { !$0.isSupported }.map(\.instance)).intersection(existing).sorted()
        self.cluster = cluster
    }

    /// `nil` if there are none.
    package var failure: AgentFailure? {
        guard let first = machines.first else { return nil }
        let release = FeatureLevel.predecessorRelease
        return AgentFailure(
            code: "agents-too-old",
            message: "the agents of \(TrafficCheck.listing(machines)) are older than \(release)",
            hint: "with kopslite \(release), run kopslite update cluster \(cluster) --yes; upgrade a packaged nodeup to"
                + " \(release) with apt; replace the machines that \(release) names; wait until kopslite validate cluster"
                + " \(cluster) --wait 10m passes with it, and then use this release; if a report is false, see kopslite"
                + " delete instance \(first) --name \(cluster)"
        )
    }

    /// Throws if there are any.
    package func refuse() throws {
        guard let failure else { return }
        throw CommandFailure(
            reasons: ["[\(failure.code)] \(failure.message), so nothing was changed"],
            details: failure.hint.split(separator: "; ").map(String.init) + [
                "to publish regardless, give update or revert \(Urgency.option)"
            ]
        )
    }
}
