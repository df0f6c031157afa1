// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Foundation
import HTTP
import StateStore
import Synchronization
import Testing

@testable import AWSProvider
@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import KopsLite

/// A world in which moto's autoscaling groups launch and terminate the machines of a ``Fleet``.
struct AWSFleetWorld: World {
    var bench: AWSBench
    let fleet: Fleet
    let clock: any Clock<Duration>
    let hooks = Bench.Recorder()
    /// Later than moto launches any machine, so that reports are not taken for those of an earlier boot.
    let now = Date() + 600
    let author = "test@host"
    let keyringDirectory: String? = nil
    private let wire: Wire

    /// A running cluster with a control plane in each zone, named by its last letter.
    init(_ bench: AWSBench, zones: [String], workers: Int, options: String = "") async throws {
        self.bench = bench
        let repository = ClusterRepository(store: bench.store, keyringDirectory: nil)
        let fleet = Fleet(repository, now: now)
        let cloud = try AWSBench(endpoint: bench.endpoint).aws(for: repository)
        let wire = Wire(base: bench.wire, fleet: fleet, cloud: cloud)
        (self.fleet, self.wire) = (fleet, wire)
        clock = TestClock { _ in
            try? await wire.inform()
            try? await fleet.follow()
            try? await fleet.tick()
        }
        try await succeed(
            "create cluster --zones \(zones.map { "us-east-1\($0)" }.joined(separator: ",")) --node-count \(workers)"
                + " --control-plane-count \(zones.count) --kubernetes-version 1.20.2 \(options)"
        )
        try await succeed("update cluster --yes")
        for name in EtcdClusterConfig.names {
            try await EtcdScene.begin(
                EtcdPlace(Fleet.cluster, name, in: repository.store),
                members: zones,
                at: now.formatted(.iso8601)
            )
        }
        try await idle()
    }

    var environment: [String: String] { bench.environment }
    var http: any HTTPClient { wire }
    var shell: any RemoteShell { bench.shell }

    func store(at url: String, credentialsFile: String?) -> any StateStore {
        fleet.mortal(bench.store)
    }
    func agent(named name: String) -> [UInt8]? { bench.agent(named: name) }
    func cloud(named name: String) -> any Cloud { TestCloud() }
    func kubeAPI(of cluster: ResolvedCluster, in repository: ClusterRepository) -> any KubernetesAPI { fleet.api }

    func run(_ line: String) async -> Bench.Result {
        let transcript = Transcript()
        var context = CommandContext(world: self, console: transcript.console())
        context.runProgram = { arguments, variables in
            hooks.add((arguments + [variables["KOPSLITE_SUCCESSOR"] ?? "-"]).joined(separator: " "))
            return 0
        }
        let code = await Runner(context: context, parse: ParsedCommands.parse).run(
            DefaultAddons.leavingOut(in: line)
        )
        try? await wire.inform()
        return Bench.Result(code: code, output: transcript.output, notes: transcript.notes)
    }

    @discardableResult
    func succeed(_ line: String) async throws -> String {
        let result = await run(line)
        try #require(result.code == 0, "\(line): \(result.text)")
        return result.output
    }

    func edit(_ what: String, _ old: String, _ new: String) async throws {
        let result = try await bench.edit(what, old, new)
        try #require(result.code == 0, "\(result.text)")
    }

    /// Gives machines the time to boot and to follow the generation, and starts a new log.
    func idle() async throws {
        for _ in 0...Fleet.bootTicks { try await clock.sleep(for: .seconds(1)) }
        await fleet.clearLog()
    }

    func machines(_ role: InstanceRole) async -> Set<String> {
        await Set(fleet.machines.filter { $1.found.role == role }.keys)
    }

    /// What has happened to machines, without their names.
    var verbs: [String] { get async { await fleet.log.map { String($0.prefix { $0 != " " }) } } }

    /// Checks that nothing is left of a rolling update.
    func expectTidy(workers: Int, _ comment: String = "") async throws {
        #expect(await machines(.node).count == workers, "\(comment)")
        #expect(await Set(fleet.nodes.keys) == Set(fleet.machines.keys), "\(comment)")
        #expect(await fleet.nodes.values.allSatisfy { !$0.isCordoned && $0.annotations.isEmpty }, "\(comment)")
        #expect(try await ClusterRepository(store: bench.store).rollout(of: Fleet.cluster)?.record == nil, "\(comment)")
    }

    /// The way to moto, which a killed CLI cannot use any more.
    private final class Wire: HTTPClient {
        private let base: AWSWire
        private let fleet: Fleet
        private let cloud: AWSCloud
        private let hasNews = Mutex(false)

        init(base: AWSWire, fleet: Fleet, cloud: AWSCloud) {
            (self.base, self.fleet, self.cloud) = (base, fleet, cloud)
        }

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            let isChange =
                request.method == "POST" && !String(decoding: request.body, as: UTF8.self).contains("=Describe")
            try await fleet.admit(isChange: isChange)
            defer { if isChange { hasNews.withLock { $0 = true } } }
            return try await base.send(request)
        }

        /// Tells the fleet which machines there are; the stopped ones wait in warm pools.
        func inform() async throws {
            guard hasNews.withLock({ exchange(&$0, with: false) }) else { return }
            await fleet.adopt(try await cloud.machines(of: Fleet.cluster).filter { $0.state == "running" })
        }
    }
}
