// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Foundation
import HTTP
import StateStore
import Testing
import Turns

@testable import ClusterState
@testable import KopsLite

/// A bench whose cloud and Kubernetes are a ``Fleet``, which moves on whenever the CLI waits.
struct FleetWorld: World {
    var bench: Bench
    let fleet: Fleet
    var clock: any Clock<Duration>
    var author = "test@host"
    /// What the operator answers, and the exit status of hooks.
    var answer: String? = "y"
    var hookStatus: Int32 = 0
    let hooks = Bench.Recorder()

    /// A running cluster with three control planes, from a store that only has to be made once.
    init(workers: Int, rollingUpdate: String? = nil) async throws {
        bench = Bench()
        await bench.store.restore(try await Self.template.value)
        let fleet = Fleet(bench.repository, now: bench.now)
        self.fleet = fleet
        clock = TestClock { _ in try? await fleet.tick() }
        let settings = rollingUpdate.map { "  rollingUpdate: {\($0)}\n" } ?? ""
        let size = "  maxSize: \(workers)\n  minSize: \(workers)\n"
        try await bench.edit("ig nodes", "  maxSize: 1\n  minSize: 1\n", size + settings)
        try await succeed("update cluster demo.example.com --yes")
        for _ in 0..<3 { try await fleet.tick() }
        await fleet.clearLog()
    }

    private static let template = Task { try await EtcdScene().bench.store.objects }

    var now: Date { bench.now }
    var environment: [String: String] { bench.environment }
    var keyringDirectory: String? { nil }
    var http: any HTTPClient { bench.http }
    var shell: any RemoteShell { bench.shell }

    func store(at url: String, credentialsFile: String?) -> any StateStore { fleet.mortal(bench.store) }
    func agent(named name: String) -> [UInt8]? { nil }
    func cloud(named name: String) -> any Cloud { fleet }
    func kubeAPI(of cluster: ResolvedCluster, in repository: ClusterRepository) -> any KubernetesAPI { fleet.api }

    func run(_ line: String) async -> Bench.Result {
        let transcript = Transcript()
        var context = CommandContext(world: self, console: transcript.console())
        context.readFile = { path in
            guard let text = bench.files[path] else { throw CommandFailure("\(path) does not exist") }
            return Array(text.utf8)
        }
        context.readAnswer = { answer }
        context.runProgram = { arguments, variables in
            hooks.add((arguments + [variables["KOPSLITE_COST"] ?? ""]).joined(separator: " "))
            return hookStatus
        }
        let code = await Runner(context: context, parse: ParsedCommands.parse).run(
            line.split(separator: " ").map(String.init)
        )
        return Bench.Result(code: code, output: transcript.output, notes: transcript.notes)
    }

    @discardableResult
    func succeed(_ line: String) async throws -> String {
        let result = await run(line)
        try #require(result.code == 0, "\(line): \(result.text)")
        return result.output
    }

    /// Declares a change to the cluster's spec.
    mutating func declare(_ field: String) async throws {
        try await bench.edit("all", "  cloudProvider: local\n", "  cloudProvider: local\n  \(field)\n")
    }

    /// Checks that nothing is left of a rolling update.
    func expectTidy(workers: Int, _ comment: String = "") async throws {
        let names = try await bench.repository.resolved(Fleet.cluster).machines.map(\.name)
        #expect(names.count == EtcdScene.controlPlanes.count + workers, "\(comment)")
        #expect(await Set(fleet.machines.keys) == Set(names), "\(comment)")
        #expect(await Set(fleet.nodes.keys) == Set(names), "\(comment)")
        for node in await fleet.nodes.values {
            #expect(!node.isCordoned && node.labels.isEmpty, "\(comment)")
            // A real machine removes its call itself.
            #expect(node.annotations.keys.allSatisfy { $0 == TurnCall.annotation }, "\(comment)")
        }
        #expect(try await bench.repository.rollout(of: Fleet.cluster)?.record == nil, "\(comment)")
    }
}
