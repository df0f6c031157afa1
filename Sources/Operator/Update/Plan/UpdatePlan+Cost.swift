// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Machines
package import Rollout
import StateStore

extension UpdatePlan {
    /// What the plan will cost the machines once it is applied.
    package func cost(options: RolloutOptions = RolloutOptions()) async throws -> RolloutPlan {
        let (cluster, cloud) = (request.cluster, context.cloud)
        var target = try RolloutTarget(
            cluster: cluster.preferring(launched.map(\.name)),
            generation: standing.place.number + (changes.publishes ? 1 : 0),
            objects: desired.objects,
            machines: desired.cloud.machines
        )
        target.isUrgent = changes.publishes ? request.options.isUrgent : standing.generation?.manifest.urgency != nil
        target.groupDigests = try await cluster.launcher.digests(ofGroupsIn: desired.cloud, in: cloud)
        let remaining = launched.filter { !removal.retired.contains($0.name) }
        var planner = try await RolloutPlanner(
            target: target,
            options: options,
            launched: remaining,
            in: request.repository
        )
        try await planner.findWarmed(in: cloud)
        return try planner.plan()
    }
}
