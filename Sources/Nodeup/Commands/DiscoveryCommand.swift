// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import Discovery
import HTTP
import NodeAPI
import NodeBuilders
import NodeOS
import ObjectStores
import StateStore

/// `discovery` keeps the machine's local API address on a server that answers.
struct DiscoveryCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "discovery",
        abstract: "Lead this machine's local API address to a server that answers, until stopped.",
        discussion:
            "nodeup-discovery.service runs this. The address keeps leading to the last server while it is not running."
    )

    func run() async throws {
        let node = LiveNode()
        while true {
            let inputs = try await SealedInputs.required(on: node, by: "discovery", for: "there is no API to reach")
            let known = try await KnownEndpoints(in: NodePaths.knownEndpoints, on: node)
            let follower = EndpointFollower(try await setup(for: inputs, on: node), knowing: known)
            try await follower.start()
            Notifier().ready("following the API servers of \(inputs.boot.clusterName)")
            try await withThrowingTaskGroup { group in
                group.addTask { try await follower.run(on: ContinuousClock()) }
                // A new generation may bring other keys, and often other servers.
                var bytes: [UInt8] = []
                while true {
                    try await ContinuousClock().sleep(for: .seconds(3))
                    guard let found = try? await node.read(NodeInputs.path), found != bytes else { continue }
                    bytes = found
                    if let new = try await SealedInputs.read(from: node), new != inputs { return group.cancelAll() }
                }
            }
        }
    }

    private func setup(for inputs: NodeInputs, on node: LiveNode) async throws -> EndpointFollower.Setup {
        let (boot, config) = (inputs.boot, inputs.config)
        var setup = EndpointFollower.Setup(keys: config.endpointKeys)
        if config.role == .controlPlane {
            setup.keys = try (try? await MachineSecrets.key(on: node))?.keys(named: config.readerKeys).map {
                try $0.endpointKey
            }
        }
        setup.store = {
            EgressProxy.current = await MachineProxy.read(on: node)
            return try await APIEndpoints(
                store: openStore(boot.store),
                layout: ClusterLayout(clusterName: boot.clusterName)
            )
            .records()
        }
        setup.gossip = inputs.gossipSecret.map {
            Gossip(secret: $0, directory: NodePaths.gossipInbox, node: node, runner: SubprocessRunner())
        }
        let authorities = TLSIdentity(authorities: config.certificateAuthorities[KeysetName.kubernetes] ?? "")
        setup.route = FilterRoute(
            to: config.network.apiHost,
            port: config.network.apiPort,
            shared: config.network.apiAddress,
            runner: SubprocessRunner()
        ) {
            (try? await inputs.nodeIdentity(on: node)) ?? authorities
        }
        (setup.seeds, setup.address) = (inputs.apiAddresses, boot.address)
        setup.changed = { try await $0.save(to: NodePaths.knownEndpoints, on: node) }
        setup.log = { Console.print($0) }
        return setup
    }
}
