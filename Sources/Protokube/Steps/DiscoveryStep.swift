// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore

/// Publishes the address of this machine's API server in the state store, where workers wait for it.
///
/// It runs before every step that waits and blocks nothing: workers can then boot in parallel with the control plane,
/// and a control plane that has run before starts without the store.
struct DiscoveryStep: Step {
    let nodeState: NodeState
    let clusterState: ClusterState
    let now: @Sendable () -> Date

    let name = "discovery"
    let activity = "publishing the API server's address"
    let patience: Duration = .seconds(60)
    let cadence: Duration = .seconds(60)
    let isEssential = false

    func converge(_ observer: any StepObserver) async throws {
        let inputs = try await nodeState.inputs()
        var record = EndpointRecord(address: inputs.boot.address, port: inputs.config.network.apiPort, updated: now())
        record.minor = try await WorkingManifests(node: nodeState.node).read(NodePaths.apiServerManifest)?.servedMinor
        try await clusterState.write(record, signedWith: nodeState.endpointKeys().first)
    }
}
