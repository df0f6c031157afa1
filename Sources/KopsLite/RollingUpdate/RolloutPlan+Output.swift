// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Rollout

extension RolloutPlan {
    /// The table of kops' `rolling-update`.
    var table: String {
        let hasNodes = groups.allSatisfy { $0.nodes != nil }
        let rows = groups.map { group in
            let spec = group.spec.spec
            let outdated = group.outdated.count { !$0.isStarting }
            let status = outdated > 0 ? "NeedsUpdate" : group.outdated.isEmpty ? "Ready" : "Starting"
            let numbers = [
                outdated, group.machines.count - group.outdated.count, spec.minSize, spec.minSize, spec.maxSize,
            ]
            return [group.name, status]
                + (numbers + (hasNodes ? [group.nodes] : [])).map { $0.map(String.init) ?? "-" }
        }
        let columns = ["NAME", "STATUS", "NEEDUPDATE", "READY", "MIN", "TARGET", "MAX"] + (hasNodes ? ["NODES"] : [])
        return Table(columns, rows: rows, isSorted: false).text
    }

    /// What will happen, in order.
    var text: String {
        let resumed = unfinished.map { ["An earlier rolling update is not finished; \($0)"] } ?? []
        let lines = steps.isEmpty ? [] : ["Will update machines, in this order:"] + steps.map { "  \($0)" }
        let warnings = (deletionWarnings + immovablePods).map { "  warning: \($0)" }
        return (resumed + markings + lines + warnings).joined(separator: "\n")
    }
}

extension RollingUpdate.Outcome {
    func text(for cluster: String, options: RolloutOptions) -> String {
        switch self {
        case .completed: "Rolling update completed for cluster \"\(cluster)\"!"
        case .paused: "Rolling update paused; to resume: \(options.command(for: cluster))"
        case .aborted: "Rolling update aborted."
        }
    }
}
