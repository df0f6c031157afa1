// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders

/// Starts the ``PolicyPublisher`` where the cluster has the bridge network, and reports its failures.
struct PoliciesStep: Step {
    let nodeState: NodeState
    let watches: ClusterWatches

    let name = "network-policies"
    let activity = "publishing the NetworkPolicies"
    let patience: Duration = .seconds(120)
    let cadence: Duration = .seconds(15)
    let isEssential = false

    func converge(_ observer: any StepObserver) async throws {
        let config = try await nodeState.inputs().config
        guard config.network.hasExternalCNI != true, let pods = IPv4CIDR(config.network.podCIDR) else { return }
        var settings = PolicyPublisher.Settings(isEnabled: config.controlPlane?.publishesPolicies == true)
        watches.nodes.begin()
        if config.facts.podRouting == .tunnel {
            settings.tunnels = PodRouteTable(nodes: try await watches.nodes.all(), in: pods).entries
        }
        try watches.policies.keep(settings)
    }
}
