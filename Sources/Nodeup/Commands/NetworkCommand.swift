// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import Core
import HTTP
import KubeAPI
import NodeBuilders
import NodeOS

/// `network` keeps up the pod network on a machine whose file repository has no image for it.
struct NetworkCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "network",
        abstract: "Keep this machine's pods connected with those of other nodes, until stopped.",
        discussion: "nodeup-network.service runs this. Pods stay connected while it is not running."
    )

    func run() async throws {
        let (node, http) = (LiveNode(), CurlClient())
        var said = ""
        while true {
            let inputs = try await SealedInputs.required(on: node, by: "network", for: "there are no pods to connect")
            var (line, count) = ("", 0)
            do {
                count = try await converge(inputs, on: node, http)
                line = "routes lead to the pods of \(count) other nodes"
            } catch {
                line = ErrorReport(error).text(usage: nil)
            }
            if line != said { Console.print(line) }
            said = line
            // Every node lists all nodes, so a larger cluster does that less often.
            try await ContinuousClock().sleep(for: .seconds(min(5 + count / 2, 60)))
        }
    }

    private func converge(_ inputs: NodeInputs, on node: LiveNode, _ http: CurlClient) async throws -> Int {
        let network = inputs.config.network
        guard let pods = IPv4CIDR(network.podCIDR) else {
            throw Failure(.permanent, code: "config-damaged", "\(network.podCIDR) is not a network")
        }
        // Read each time, since it is renewed.
        var pem = ""
        for path in NodePaths.nodeIdentity(of: inputs.config.role) {
            guard try await node.status(of: path) != nil else {
                throw Failure(.waiting, code: "kubelet-certificate-awaited", "kubelet has no certificate yet")
            }
            pem += String(decoding: try await node.read(path), as: UTF8.self) + "\n"
        }
        let authorities = inputs.config.certificateAuthorities[KeysetName.kubernetes] ?? ""
        let identity = TLSIdentity(authorities: authorities, certificate: pem, privateKey: pem)
        let api = KubeClient(endpoint: "https://\(network.apiHost):\(network.apiPort)", identity: identity, http: http)
        let routes = PodRoutes(try await api.list("/api/v1/nodes"), of: inputs.boot.instance, in: pods)
        try await PodNetwork(node: node, runner: SubprocessRunner(), pods: pods).converge(routes)
        return routes.others.count
    }
}
