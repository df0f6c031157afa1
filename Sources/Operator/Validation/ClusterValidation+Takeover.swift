// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core

extension ClusterValidation {
    /// Where a takeover from kops stands, and which workers are still those of kops.
    func takeoverWarnings() -> [ValidationReport.Problem] {
        guard let takeover = cluster.takeover else { return [] }
        let old = observation.machines.map(\.name).filter(takeover.workers.contains).sorted()
        let names = old.prefix(3).joined(separator: ", ") + (old.count > 3 ? ", …" : "")
        var (state, next) = (
            "kops has launched \(Count.of(old.count, "worker")) (\(names))",
            takeover.stage.nextCommand(for: cluster.name)
        )
        if old.isEmpty {
            state = "no worker of kops is left"
            if takeover.stage == .committed { next = "kopslite update cluster \(cluster.name) --yes" }
        }
        return [.init(kind: "Takeover", name: cluster.name, message: "is not finished; \(state); next: \(next)")]
    }
}
