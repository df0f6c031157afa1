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
    /// The minor release of the API server that was last seen ready as declared.
    let servedMinor = SharedValue<Int>()

    let name = "discovery"
    let activity = "publishing the API server's address"
    let patience: Duration = .seconds(60)
    let cadence: Duration = .seconds(60)
    let isEssential = false

    func converge(_ observer: any StepObserver) async throws { try await publish() }

    /// Publishes another minor release at once, since a rolling update goes on to launch workers, which choose theirs by it.
    func noteServing(minor: Int?) async throws {
        guard minor != servedMinor.value else { return }
        servedMinor.value = minor
        try await publish()
    }

    private func publish() async throws {
        let inputs = try await nodeState.inputs()
        var record = EndpointRecord(address: inputs.boot.address, port: inputs.config.network.apiPort, updated: now())
        let working = try await WorkingManifests(node: nodeState.node).read(NodePaths.apiServerManifest)
        record.minor = servedMinor.value ?? working?.manifest.servedMinor
        try await clusterState.write(record, signedWith: nodeState.endpointKeys().first)
    }
}
