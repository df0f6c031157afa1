// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI

/// What the plan says of a generation that is published as urgent.
struct UrgentPublication {
    let cluster: ResolvedCluster

    /// The mark for the generation's manifest.
    static func urgency(of cluster: ResolvedCluster) -> Urgency {
        Urgency(order: controlPlanes(of: cluster).map(\.group))
    }

    var entry: PlanEntry {
        var notes = [
            Self.risk,
            "machines wait for no turn, wave, drain or paused rolling update, also in groups that this update leaves out",
            "each machine still tries it and goes back if it fails; none is replaced, and etcd keeps its quorum",
            "no worker takes a minor release before all API servers have reached it",
        ]
        let planes = Self.controlPlanes(of: cluster).map(\.name)
        if planes.count > 1 {
            notes += [
                "control planes whose API server works go in the order \(planes.joined(separator: ", "))",
                "each starts once the one before has passed or has been silent for five minutes; one that goes back stops the others",
            ]
        }
        return PlanEntry(.modify, "urgency", notes: notes)
    }

    /// For whoever publishes without having seen the plan.
    static let warning = "the generation is urgent: \(risk)"

    private static let risk = "all workers take it at once, without being drained"

    private static func controlPlanes(of cluster: ResolvedCluster) -> [ResolvedMachine] {
        cluster.machines.filter { $0.role == .controlPlane }.sorted { $0.name < $1.name }
    }
}
