// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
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
        let isCloudOnly = options.isCloudOnly || request.options.isCloudOnly
        guard cluster.launching.roster == .enrollment, !remaining.isEmpty, !isCloudOnly, !request.isRecovery else {
            return try planner.plan()
        }
        let found = await EnrolledNodes(context: context).read()
        planner.markedNodes = found.nodes
        var plan = try planner.plan()
        if let doubt = found.doubt { plan.markings = [doubt] }
        return plan
    }
}

/// Reads the Nodes of enrolled machines, since only they tell which labels and taints have yet to arrive.
private struct EnrolledNodes: UpdatePart {
    let context: UpdateContext

    /// The Nodes by name, or else what the plan has to say in their place.
    func read() async -> (nodes: [String: JSONValue], doubt: String?) {
        switch await answer({ try await NodeDrain(api: $0).nodes() }) {
        case .success(let nodes): return (nodes, nil)
        // There has never been an API server, so there is no Node.
        case .failure(let error) where (error as? Failure)?.code == "no-api-endpoint": return ([:], nil)
        case .failure(let error):
            let doubt =
                "The Nodes cannot be read (\(CommandFailure.reason(of: error))), so this plan lacks the changes of"
                + " their labels and taints, and the drains for taints that evict pods."
            return ([:], doubt.onOneLine)
        }
    }
}
