// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import EtcdManager
import EtcdRecords
import HTTP
import NodeAPI
import NodeBuilders
import NodeOS

/// `etcd start` ends the wait of members that have neither the store nor the word of every voter.
struct EtcdStartCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "start",
        abstract: "Start the members of control planes that wait for the state store and for a silent member.",
        discussion: """
            Run it on one waiting control plane, and the others follow. The risk: \(OperatorCommands.forcedStartRisk).
            """
    )

    @Flag(help: "Start without the state store; required.")
    var withoutStore = false

    @Flag(name: .shortAndLong, help: "Carry it out, instead of showing what would be done.")
    var yes = false

    /// protokube looks every 15 s once it has waited for minutes, and a store that hangs delays it further.
    private static let timeout = Duration.seconds(90)

    func validate() throws {
        guard withoutStore else {
            throw ValidationError(
                "with the state store, protokube starts etcd by itself; otherwise pass --without-store"
            )
        }
    }

    func run() async throws {
        do {
            try await start(on: LiveNode(), clock: ContinuousClock()) { Console.print($0) }
        } catch let failure as Failure {
            Console.error("protokube: \(AgentFailure(failure).summary)")
            throw ExitCode.failure
        }
    }

    func start(on node: any NodeWriter, clock: any Clock<Duration>, say: (String) -> Void) async throws {
        guard try await node.status(of: NodeInputs.path) != nil else {
            throw Failure(
                .permanent,
                code: "not-control-plane",
                "this machine is no control plane",
                hint: "run the command on one whose etcd waits"
            )
        }
        let names = try await NodeState(node: node).inputs().config.controlPlane?.etcdClusters.map(\.name) ?? []
        func stopped() async throws -> [String] {
            var stopped: [String] = []
            for name in names where try await node.unit(named: "etcd-\(name).service").active != "active" {
                stopped.append(name)
            }
            return stopped
        }
        let waiting = try await stopped()
        guard !waiting.isEmpty else { return say("etcd runs on this machine already.") }
        let subject = "etcd \(waiting.joined(separator: " and "))"
        guard yes else {
            say("This would start \(subject) here and on the control planes that wait with this one.")
            return say("The risk: \(OperatorCommands.forcedStartRisk).\nAdd --yes to carry it out.")
        }
        for name in waiting {
            try await node.write([], to: PeerExchange.order(for: name), attributes: .init(mode: 0o600))
        }
        say("Waiting for protokube to start \(subject).")
        let elapsed = clock.stopwatch()
        while try await !stopped().isEmpty {
            guard elapsed() < Self.timeout else {
                // An order that has had no effect must not have one days later.
                for name in try await stopped() { try await node.remove(PeerExchange.order(for: name)) }
                throw Failure(
                    .permanent,
                    code: "etcd-not-started",
                    "protokube has not started \(subject), and the order is withdrawn",
                    hint: "see what it waits for: journalctl -b -u protokube"
                )
            }
            try await clock.sleep(for: .milliseconds(500))
        }
        say("Started \(subject). The API returns once a majority of the members runs.")
    }
}
