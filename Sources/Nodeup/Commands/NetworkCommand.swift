// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import Core
import HTTP
import NodeBuilders
import NodeOS
import SystemPackage

/// `network` keeps up the pod network on a machine whose pods need a tunnel, or whose file repository has no image for it.
struct NetworkCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "network",
        abstract: "Keep this machine's pods connected with those of other nodes, until stopped.",
        discussion: "nodeup-network.service runs this. Pods stay connected while it is not running."
    )

    func run() async throws {
        let node = LiveNode()
        var (http, said) = (CurlClient(), "")
        var pace = NetworkPace()
        while true {
            let inputs = try await SealedInputs.required(on: node, by: "network", for: "there are no pods to connect")
            var line = ""
            var routes: PodRoutes?
            do {
                if inputs.config.facts.apiAddress == .perMachine {
                    try HostsCopy(path: NodePaths.hostsCopy).write(try await node.read("/etc/hosts"))
                }
                if inputs.config.network.hasExternalCNI == true {
                    line = "the pod network is the operator's, so only kube-proxy's hosts file is kept up"
                } else {
                    routes = try await converge(inputs, on: node, http)
                    line = "routes lead to the pods of \(routes?.others.count ?? 0) other nodes"
                }
            } catch {
                line = ErrorReport(error).text(usage: nil)
                // libcurl would keep using its HTTP/2 connection to an API server that has vanished.
                http = CurlClient()
            }
            if line != said { Console.print(line) }
            said = line
            let isExternal = inputs.config.network.hasExternalCNI == true
            try await ContinuousClock().sleep(for: isExternal ? .seconds(5) : pace.pause(after: routes))
        }
    }

    private func converge(_ inputs: NodeInputs, on node: LiveNode, _ http: CurlClient) async throws -> PodRoutes {
        let network = inputs.config.network
        guard let pods = IPv4CIDR(network.podCIDR) else {
            throw Failure(.permanent, code: "config-damaged", "\(network.podCIDR) is not a network")
        }
        var podNetwork = PodNetwork(node: node, runner: SubprocessRunner(), pods: pods)
        if inputs.config.facts.podRouting == .tunnel, let address = IPv4Address(inputs.boot.address) {
            podNetwork.tunnel = PodTunnel(runner: podNetwork.runner, address: address)
        }
        let nodes = try await LiveNodeRegistry(inputs: inputs, node: node, http: http).nodes()
        let routes = PodRoutes(nodes, of: inputs.boot.instance, in: pods)
        podNetwork.linkMTU = await LinkMTU.of(inputs.boot.address, on: node)
        podNetwork.declaredMTU = inputs.config.podMTU
        podNetwork.runtime = inputs.config.containerRuntime
        try await podNetwork.converge(routes)
        return routes
    }
}
