// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI

extension Run {
    /// The steps that need the API server, in order of dependency.
    func clusterSteps(
        _ clusterState: ClusterState,
        _ reporter: Reporter,
        _ decides: @escaping @Sendable () -> Bool
    ) -> [any Step] {
        let nodeState = NodeState(node: node)
        let api = LocalAPIServer(nodeState: nodeState, http: http)
        let addons = AddonSource(nodeState: nodeState, clusterState: clusterState)
        return [
            ServingCertificatesStep(
                client: { try await api.client() },
                clusterName: boot.clusterName,
                addresses: { try await clusterState.addresses(nodeState) },
                decides: decides
            ),
            NodeLabelsStep(
                nodeState: nodeState,
                api: api,
                decides: decides,
                membership: { try await clusterState.groups(nodeState) }
            ),
            AddonsStep(
                isEssential: true,
                source: addons,
                cluster: api,
                clock: clock,
                follows: { await reporter.follows(generation: $0, despite: $1) }
            ),
            AddonsStep(isEssential: false, source: addons, cluster: api, clock: clock),
            DNSPlacementStep(client: { try await api.client() }, decides: decides),
        ]
    }
}
