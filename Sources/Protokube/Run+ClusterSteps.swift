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
        func addonsStep(isEssential: Bool) -> AddonsStep {
            var step = AddonsStep(isEssential: isEssential, source: addons, cluster: api, clock: clock) {
                await reporter.follows(generation: $0, despite: $1)
            }
            step.surveys = { await reporter.surveys($0, among: $1) }
            return step
        }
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
            addonsStep(isEssential: true), addonsStep(isEssential: false),
            DNSPlacementStep(
                client: { try await api.client() },
                pods: { try await watches.dnsPods.all() },
                nodes: { try await watches.nodes.all() },
                decides: decides
            ),
        ]
    }
}
