// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI

extension Run {
    /// The steps that need the API server, in order of dependency.
    func clusterSteps(
        _ clusterState: ClusterState,
        _ reporter: Reporter,
        _ watches: ClusterWatches,
        _ decides: @escaping @Sendable () -> Bool
    ) -> [any Step] {
        let nodeState = NodeState(node: node)
        let api = LocalAPIServer(nodeState: nodeState, http: http, nodes: watches.nodes)
        let addons = AddonSource(nodeState: nodeState, clusterState: clusterState)
        return [
            RoutesStep(nodeState: nodeState, publisher: watches.routes),
            ServingCertificatesStep(
                client: { try await api.client() },
                requests: { try await watches.requests.all() },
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
            DNSPlacementStep(
                client: { try await api.client() },
                pods: { try await watches.dnsPods.all() },
                nodes: { try await watches.nodes.all() },
                decides: decides
            ),
        ]
    }
}
