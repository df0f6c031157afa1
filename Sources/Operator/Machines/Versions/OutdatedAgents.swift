// SPDX-License-Identifier: Apache-2.0
package import ClusterState
package import NodeAPI

/// The machines whose agents are older than this release's predecessor, through which their cluster has to pass first.
package struct OutdatedAgents: Sendable {
    /// Sorted.
    package let machines: [String]
    /// Whether a control plane is among them, whose word counts for more than a worker's.
    package let includesControlPlane: Bool
    private let cluster: String

    /// Only the reports of `existing` machines count, since a report can outlast its machine.
    package init(among existing: some Sequence<String>, of cluster: String, on board: StatusBoard) {
        let names = Set(existing)
        let reports = board.reports.filter { !$0.isSupported && names.contains($0.instance) }
        machines = Set(reports.map(\.instance)).sorted()
        includesControlPlane = reports.contains { $0.role == .controlPlane }
        self.cluster = cluster
    }

    /// `nil` if there are none.
    package var failure: AgentFailure? {
        guard let first = machines.first else { return nil }
        let release = FeatureLevel.predecessorRelease
        return AgentFailure(
            code: "agents-too-old",
            message: "the agents of \(TrafficCheck.listing(machines)) are older than \(release)",
            hint:
                "if you use a file repository, give it the agents of \(release); with kopslite \(release), run kopslite"
                + " update cluster \(cluster) --yes, with --accept-new-digests if it asks for that; upgrade a packaged"
                + " nodeup to \(release) with apt; replace the machines that \(release) names; with that release, wait for"
                + " kopslite validate cluster \(cluster) --wait 10m, and then use this one; if a report is false, see"
                + " kopslite delete instance \(first) --name \(cluster)"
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
