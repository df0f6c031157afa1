// SPDX-License-Identifier: Apache-2.0
import Core
import KnownPlatforms
import NodeAPI

extension Run {
    /// The steps that spread the API servers' addresses beyond the store; no other step waits for them.
    func carrierSteps(_ carriers: [String], _ state: ClusterState, _ reporter: Reporter) -> [any Step] {
        let nodeState = NodeState(node: node)
        var steps: [any Step] = []
        if carriers.contains("gossip") {
            steps.append(
                GossipStep(nodeState: nodeState, clusterState: state, runner: runner) { await reporter.hears($0) }
            )
        }
        if carriers.contains("DNS") {
            let fresh = ClusterState(boot: boot, witness: state.witness, open: { try open(boot.store) })
            steps.append(
                DNSNamesStep(
                    nodeState: nodeState,
                    store: (state, fresh),
                    cloud: boot.services,
                    runner: runner,
                    now: clock.stopwatch()
                )
            )
        }
        return steps
    }
}
