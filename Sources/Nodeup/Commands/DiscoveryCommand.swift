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
            let setup = await setup(for: inputs, on: node)
            let follower = EndpointFollower(setup, knowing: known)
            try await follower.start()
            Notifier().ready("following the API servers of \(inputs.boot.clusterName)")
            try await withThrowingTaskGroup { group in
                group.addTask { try await follower.run(on: ContinuousClock()) }
                // A new generation may bring other keys, and often other servers.
                group.addTask { try await SealedInputs.wait(on: node) { $0 != inputs } }
                if setup.keys == [] { group.addTask { try await ContinuousClock().sleep(for: .seconds(60)) } }
                try await group.next()
                group.cancelAll()
            }
        }
    }

    private func setup(for inputs: NodeInputs, on node: LiveNode) async -> EndpointFollower.Setup {
        let (boot, config) = (inputs.boot, inputs.config)
        var setup = EndpointFollower.Setup(keys: config.endpointKeys)
        if config.role == .controlPlane {
            do {
                setup.keys = try await MachineSecrets.key(on: node).keys(named: config.readerKeys).map {
                    try $0.endpointKey
                }
            } catch {
                // With no key at all it keeps the servers that it knows, and `run` tries again.
                Console.warn(error)
                setup.keys = config.endpointKeys ?? []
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
            // A server can be probed without a certificate, which a machine that joins has yet to get.
            do { return try await inputs.nodeIdentity(on: node) } catch { return authorities }
        }
        (setup.seeds, setup.address) = (inputs.apiAddresses, boot.address)
        setup.changed = { try await $0.save(to: NodePaths.knownEndpoints, on: node) }
        setup.log = { Console.print($0) }
        return setup
    }
}
