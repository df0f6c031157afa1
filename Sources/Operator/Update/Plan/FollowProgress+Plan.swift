// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import ClusterState
import StateStore

extension FollowProgress {
    /// The progress as a plan has found it.
    package init(of cluster: ResolvedCluster, asIn plan: UpdatePlan) async {
        await self.init(of: cluster, head: plan.standing.place.number, board: plan.board, in: plan.view)
    }
}
