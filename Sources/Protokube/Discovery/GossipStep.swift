// SPDX-License-Identifier: Apache-2.0
import Core
import Discovery
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore

/// Sends this machine's record by gossip, and looks for the machines that gossip does not reach.
struct GossipStep: Step {
    let nodeState: NodeState
    let clusterState: ClusterState
    let runner: any CommandRunner
    /// Is told what gossip has brought to this machine.
    let heard: @Sendable ([String: String]) async -> Void

    let name = "gossip"
    let activity = "spreading the API server's address by gossip"
    let patience: Duration = .seconds(86_400)
    let cadence = Gossip.interval
    let isEssential = false

    func poll(after failure: Failure) -> Duration? { failure.code == "gossip-unreachable" ? cadence : nil }

    func converge(_ observer: any StepObserver) async throws {
        let inputs = try await nodeState.inputs()
        guard let secret = inputs.gossipSecret, let key = try await nodeState.endpointKeys().first else { return }
        let gossip = Gossip(secret: secret, directory: NodePaths.gossipInbox, node: nodeState.node, runner: runner)
        let machines: [String: String]
        // Gossip is needed most while the store is down, which other steps report.
        do { machines = try await clusterState.addresses(nodeState) } catch { machines = [:] }
        var members = try await gossip.members()
        // Machines that cannot read the store do not know a new control plane, so it goes to them.
        let missing = machines.values.filter { !members.contains($0) }
        if !missing.isEmpty {
            try? await gossip.join(Array(missing.shuffled().prefix(10)))
            members = try await gossip.members()
        }
        let (machine, record) = (
            inputs.boot.instance,
            EndpointRecord(address: inputs.boot.address, port: inputs.config.network.apiPort, updated: Date())
        )
        try await gossip.carry([machine: key.signing(record, of: machine)], from: machine)
        await heard(try await KnownEndpoints(in: NodePaths.knownEndpoints, on: nodeState.node).gossiped)
        let names = machines.filter { !members.contains($1) }.keys.sorted()
        guard !names.isEmpty else { return }
        throw Failure(
            .waiting,
            code: "gossip-unreachable",
            "gossip does not reach \(names.prefix(3).joined(separator: ", "))\(names.count > 3 ? " and \(names.count - 3) more" : "")",
            hint: "unless they are stopped or still starting, open TCP and UDP port \(Gossip.port) between all machines"
        )
    }
}
