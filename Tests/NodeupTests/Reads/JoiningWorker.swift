// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import NodeTesting
import PKI
import StateStore
import SystemPackage
import Testing
import Turns

@testable import Nodeup
@testable import TurnTesting

/// A worker of a published cluster, on which whole runs of nodeup.service take place.
struct JoiningWorker {
    /// Lets a control plane act during each short sleep; a heartbeat's long one lasts until it is cancelled.
    private struct TrialClock: Clock {
        let base: SimulatedClock
        let meanwhile: @Sendable () async throws -> Void

        var now: SimulatedClock.Instant { base.now }
        var minimumResolution: Duration { base.minimumResolution }

        func sleep(until deadline: SimulatedClock.Instant, tolerance: Duration?) async throws {
            if now.duration(to: deadline) > .seconds(30) { try await Task.sleep(for: .seconds(3600)) }
            try await base.sleep(until: deadline, tolerance: tolerance)
            try await meanwhile()
        }
    }

    private let cluster: InputLoaderTests.Scene
    /// Stands in for the programs, kubelet and the API server.
    private let processes: RunningMachine
    private let config: NodeConfig
    private let identity: String
    private(set) var machine = Fixture.machine

    /// The machine as its cloud has launched it.
    init() async throws {
        cluster = try await InputLoaderTests.Scene()
        processes = try await RunningMachine()
        let authority = try KeysetGenerator.certificateAuthority(name: "ca", commonName: "ca", now: Fixture.now)
        let profile = CertificateProfile(commonName: "a", usages: [.client], lifetime: .seconds(86400))
        let issued = try CertificateIssuer(keyset: authority).issue(profile, now: Fixture.now)
        identity = issued.certificate + issued.privateKey
        var config = cluster.fixture.inputs.config
        config.certificateAuthorities["kubernetes-ca"] = authority.pairs[0].certificate
        self.config = config
        try await cluster.publish(config)

        let reader = try cluster.keyring.key(of: .node)
        var own = try cluster.keyring.key(ofMachine: "nodes-1", with: reader)
        own.joinCertificate = issued.certificate
        machine.put(String(decoding: try reader.encoded(), as: UTF8.self), at: FilePath(ReaderKey.path))
        machine.put(String(decoding: try own.encoded(), as: UTF8.self), at: FilePath(MachineKey.path))
        machine.put("nameserver 10.0.0.1\n", at: "/etc/resolv.conf")
        machine.put("|-- 10.0.0.20\n/32 host LOCAL\n", at: "/proc/net/fib_trie")
        boot()
    }

    private mutating func boot() {
        machine.put("", at: "/run/systemd/container")
        machine.putDirectory("/run/kopslite")
        machine.mounts.append(MountEntry(source: "cgroup2", path: "/sys/fs/cgroup", filesystem: "cgroup2"))
    }

    /// Makes it a node with a running kubelet.
    mutating func join() async throws {
        let world = await FaultyWorld(machine)
        try #require(try await run(in: world) == nil)
        let plugins = try await world.node.resolve(NodePaths.cniBinaries)
        try await Self.startKubelet(with: #require(try await SealedInputs.read(from: world.node)), on: world.node)
        let paths = try RunningMachine.pathReport()
        await world.node.change { [identity] machine in
            machine.put(paths, at: PathReport.path)
            for path in [RunningMachine.certificate, NodePaths.spareCertificate] { machine.put(identity, at: path) }
            for name in ["bridge", "host-local", "loopback", "portmap"] { machine.put("", at: plugins.appending(name)) }
        }
        try #require(try await run(in: world) == nil)
        machine = await world.node.machine
    }

    mutating func reboot() async {
        let node = FakeNode(machine)
        await node.reboot()
        machine = await node.machine
        boot()
    }

    /// Publishes a generation that restarts kubelet.
    func publishChange() async throws {
        var config = config
        config.flags["kubelet"] = ["max-pods": "50"]
        try await cluster.publish(config)
    }

    /// Returns the code of the run's failure or warning.
    func run(in world: FaultyWorld, isOffline: Bool = false, getsTurn: Bool = true) async throws -> String? {
        let node = world.node
        var run = InputsRun(
            node: node,
            store: FaultyStore(base: cluster.store, faults: world.faults, isOffline: isOffline),
            reporter: StatusReporter(boot: cluster.boot, node: node, now: { Fixture.now }, publish: { _ in }),
            request: ListRun.Request(),
            options: ConvergeOptions(width: 1, clock: SimulatedClock(), random: Seeded(1), now: { Fixture.now })
        )
        run.runner = processes
        // The files are in the fake machine's cache, so nothing is downloaded.
        run.baked = config.assets.mapValues(\.sha256)
        // However long the runs before have taken, no service reaches the end of its life.
        for unit in try processes.context().required.units { await processes.restart(unit) }
        processes.clock.advance(by: .seconds(100))
        let result = try await NodeRun(configFile: FilePath(BootConfig.path), isAttended: false)
            .converge(cluster.boot, with: run) { _, _, run, _ in try await trial(with: run, in: world, getsTurn) }
        return (result.failure ?? result.warning)?.code
    }

    private func trial(with run: InputsRun, in world: FaultyWorld, _ getsTurn: Bool) async throws -> SettingsTrial {
        let (node, api, time) = (world.node, world.api, processes.clock)
        let turn = ControlPlaneTurn(api: api) { Fixture.now + Double(time.now.offset.components.seconds) }
        let keeper = WaveKeeper(turn: turn) { Set($0) }
        let clock = TrialClock(base: time) { if getsTurn { _ = try await keeper.pass { api.allNodes } } }
        let site = try await MachineGateSite(node: node, clock: clock)
        let gate = ChangeGate(of: cluster.boot.instance, at: site, api: api, clock: time)
        return SettingsTrial(
            node: node,
            reporter: run.reporter,
            gate: gate,
            reachability: Reachability(gate: gate),
            upgrade: NodeupUpgrade(node: node, runner: processes),
            clock: clock,
            context: { try processes.context($0, on: node) },
            apply: { inputs in
                try await Self.startKubelet(with: inputs, on: node)
                return try await run.apply(inputs, isOnTrial: true)
            }
        )
    }

    private static func startKubelet(with inputs: NodeInputs, on node: FakeNode) async throws {
        let arguments = try NodeRequirements(inputs).kubeletArguments
        await node.change { $0.put(arguments.joined(separator: "\0"), at: "/proc/7/cmdline") }
    }
}
