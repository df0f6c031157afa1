// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import HTTP
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import Peers
import Turns

/// The machine as the probes of its health see it.
struct ProbeContext: Sendable {
    /// The limits for a request to the API server.
    static let timeouts = Timeouts(connect: .seconds(2), total: .seconds(5), stall: .seconds(5))

    let required: NodeRequirements
    let node: any NodeReader
    var runner: any CommandRunner = SubprocessRunner()
    var http: any HTTPClient = CurlClient()
    var now: @Sendable () -> Date = { Date() }
    /// The time on the clock by which systemd says when a unit started.
    var uptime: @Sendable () -> Duration = { .sinceBoot }
    /// Whether an address takes a new connection on a port.
    var connects: @Sendable (String, Int) async throws -> Bool = {
        try await !PortProbe.open(among: [TrialNode.Endpoint(address: $0, port: $1)]).isEmpty
    }

    var inputs: NodeInputs { required.inputs }
    var machine: String { inputs.boot.instance }

    var nodeupApply: String { command("nodeup apply") }

    var replacement: String { advice.replacing(machine, of: inputs.boot.instanceGroup) }
    private var advice: MachineAdvice { MachineAdvice(for: inputs.boot.clusterName, inputs.config.facts) }

    /// How an operator runs a command on this machine.
    func command(_ command: String) -> String { advice.running(command, on: machine) }

    /// What to do about a fault whose cause only the log of a unit can tell; one that `isSeen` may be past mending.
    func remedy(after unit: String, isSeen: Bool = true) async -> String {
        for task in forHint({ try NodeGraph.tasks(for: inputs) }) ?? []
        where await forHint({ try await task.restoresFiles(on: node) }) == true {
            return "to restore \(task.id), run \(nodeupApply); for the log, see journalctl -u \(unit)"
        }
        return "see journalctl -u \(unit) on it"
            + (isSeen ? "; unless that shows something to mend, \(replacement)" : "")
    }

    /// An object from the API server's cache; `nil` if there is none.
    func object(at path: String) async throws -> JSONValue? {
        try await inputs.apiClient(on: node, http: http, timeouts: Self.timeouts).get(path + "?resourceVersion=0")
    }

    /// The command line of a process.
    func arguments(of process: String) async throws -> [String] {
        let bytes = try await node.read(.init("/proc/\(process)/cmdline"))
        return bytes.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
    }
}

extension ConvergentTask where Reader == any NodeReader {
    /// Whether it would write a file; the monitor's sandbox shows neither homes nor mounts as they are.
    fileprivate func restoresFiles(on node: any NodeReader) async throws -> Bool {
        let kinds = ["file:", "archive:", "package:", "certificate:", "service:"]
        guard kinds.contains(where: id.name.hasPrefix),
            ![":/root/", ":/home/"].contains(where: { id.name.contains($0) })
        else { return false }
        return try await plan(from: find(on: node)).contains { step in
            switch step as? ServiceTask.Step {
            case nil, .define, .dropIn: true
            default: false
            }
        }
    }
}
