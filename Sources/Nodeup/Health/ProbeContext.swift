// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import HTTP
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS

/// The machine as the probes of its health see it.
struct ProbeContext: Sendable {
    let required: NodeRequirements
    let node: any NodeReader
    var runner: any CommandRunner = SubprocessRunner()
    var http: any HTTPClient = CurlClient()
    var now: @Sendable () -> Date = { Date() }
    /// The time on the clock by which systemd says when a unit started.
    var uptime: @Sendable () -> Duration = { .sinceBoot }

    var inputs: NodeInputs { required.inputs }
    var machine: String { inputs.boot.instance }

    var nodeupApply: String { command("nodeup apply") }

    /// How an operator runs a command on this machine.
    func command(_ command: String) -> String {
        MachineAdvice(for: inputs.boot.clusterName, inputs.config.facts).running(command, on: machine)
    }

    /// An object from the API server's cache; `nil` if there is none.
    func object(at path: String) async throws -> JSONValue? {
        let network = inputs.config.network
        let client = KubeClient(
            endpoint: "https://\(network.apiHost):\(network.apiPort)",
            identity: try await inputs.nodeIdentity(on: node),
            http: http,
            timeouts: Timeouts(connect: .seconds(2), total: .seconds(5), stall: .seconds(5))
        )
        return try await client.get(path + "?resourceVersion=0")
    }

    /// The command line of a process.
    func arguments(of process: String) async throws -> [String] {
        let bytes = try await node.read(.init("/proc/\(process)/cmdline"))
        return bytes.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
    }
}
