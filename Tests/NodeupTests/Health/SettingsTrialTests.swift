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
import Peers
import StateStore
import SystemPackage
import TestSupport
import Testing
import Turns

@testable import Nodeup
@testable import TurnTesting

/// What a machine does with new settings of kubelet.
struct SettingsTrialTests {
    private actor Recorder: CommandRunner {
        private(set) var applied: [NodeConfig] = []
        /// The exit status of the script that upgrades nodeup.
        private var status: Int32 = 0

        func note(_ config: NodeConfig) { applied.append(config) }
        func refuseUpgrade() { status = 1 }
        func result(of command: Command) -> CommandResult {
            CommandResult(code: status, errors: Array("no plan\n".utf8))
        }
    }

    private static let previous: FilePath = "/usr/local/bin/.nodeup.previous"

    private let api: FakeTurnAPI
    private let machine: RunningMachine
    private let gate: ChangeGate
    private let recorder = Recorder()
    private var new: NodeInputs

    init() async throws {
        machine = try await RunningMachine()
        api = FakeTurnAPI(workers: [machine.inputs.boot.instance])
        let site = try await MachineGateSite(node: machine.node, clock: machine.clock)
        gate = ChangeGate(of: machine.inputs.boot.instance, at: site, api: api, clock: machine.clock)
        new = machine.inputs
        new.followed = .init(number: 7, manifest: "", trust: [])
        new.config.flags["kubelet"] = ["max-pods": "50"]
        new.config.certificateAuthorities["kubernetes-ca"] = "rotated"
    }

    private var said: Trial? { api.trial(of: new.boot.instance) }

    /// `effect` is told whether the new settings are being applied.
    private func trial(failing paths: [FilePath] = [], _ effect: @escaping (Bool) async -> Void) -> SettingsTrial {
        SettingsTrial(
            node: machine.node,
            reporter: StatusReporter(boot: new.boot, node: machine.node, now: { Fixture.now }, publish: { _ in }),
            gate: gate,
            reachability: Reachability(gate: gate),
            upgrade: NodeupUpgrade(node: machine.node, runner: recorder),
            clock: machine.clock,
            context: { try machine.context($0) },
            apply: { inputs in
                await recorder.note(inputs.config)
                let arguments = try NodeRequirements(inputs).kubeletArguments
                await machine.node.change { $0.put(arguments.joined(separator: "\0"), at: "/proc/7/cmdline") }
                await effect(inputs == new)
                let tasks: [any NodeTask] = paths.map { FileTask($0, contents: "a") }
                return try await NodeTaskGraph(tasks).converge(on: machine.node, reader: machine.node)
            }
        )
    }

    private func run(_ effect: @escaping (Bool) async -> Void) async throws -> RunResult {
        let trial = trial(effect)
        return try await trial.run(new, keeping: trial.fallback(to: machine.inputs, before: new, stage: .serving))
    }

    @Test func settingsThatWorkAreAnnounced() async throws {
        let result = try await run { _ in await machine.restart("kubelet.service") }
        #expect(result.health == HealthReport(.passed) && result.error(isAttended: true) == nil)
        #expect(try said?.phase == .passed && said?.change == TrialSettings(new.config).digest)
        #expect(try await Fallback.read(on: machine.node) == nil)
    }

    @Test(
        .tier(.integration),
        arguments: ["kubelet.service", "containerd.service", "nodeup-monitor.service"],
        Seeded.isThorough ? [1, 5, 20] : [20]
    )
    func aServiceThatExitsIsRolledBack(unit: String, lifetime: Int) async throws {
        let result = try await run { await machine.restart(unit, lifetime: $0 ? lifetime : nil) }
        #expect(result.isRolledBack && result.health?.verdict == .passed)
        #expect(result.failure?.message.contains("does not stay up: Error: its own words;") == true)
        #expect(result.failure?.hint?.contains("kopslite revert 4 ") == true)
        #expect(result.error(isAttended: true) != nil && result.error(isAttended: false) == nil)
        #expect(said?.phase == .failed && said?.generation == 7)
        #expect(machine.clock.sleeps.reduce(.zero, +) < .seconds(120))
        let last = await recorder.applied.last
        #expect(last?.flags == machine.inputs.config.flags)
        #expect(last?.certificateAuthorities == new.config.certificateAuthorities)
    }

    private func loss(_ state: PathReport.Finding.State) -> [PathReport.Finding] {
        let failure = AgentFailure(code: AgentFailure.pathCode, message: "packets are lost")
        return [PathReport.Finding(state: state, subject: PathReport.Subject.peer("nodes-2"), failure: failure)]
    }

    @Test(arguments: [PathReport.Finding.State.fault, .shared])
    func aChangeThatBreaksAPathGoesBack(state: PathReport.Finding.State) async throws {
        let result = try await run { try? await machine.report(paths: $0 ? loss(state) : []) }
        #expect(result.isRolledBack && result.failure?.code == AgentFailure.pathCode)
        #expect(said?.phase == .failed && result.health == HealthReport(.passed))
    }

    @Test(arguments: [PathReport.Finding.State.fault, .shared, .pending, .suspected])
    func aPathThatWasBrokenBeforeHoldsUpNoChange(state: PathReport.Finding.State) async throws {
        try await machine.report(paths: loss(state))
        let result = try await run { _ in }
        #expect(!result.isRolledBack && said?.phase == .passed)
        #expect((result.health?.verdict == .failed) == (state == .fault))
    }

    @Test func aPathThatTheFormerAgentsDidNotTryCountsAgainstNoChange() async throws {
        let trial = trial { _ in try? await machine.report(paths: loss(.fault)) }
        let result = try await trial.run(new, keeping: Fallback(to: machine.inputs, earlierSymptoms: []))
        #expect(!result.isRolledBack && said?.phase == .passed && result.health?.verdict == .failed)
    }

    @Test(.tier(.integration)) func packetsFromBeforeTheChangeProveNothing() async throws {
        let result = try await run { _ in
            let report = PathReport(written: .seconds(1_000_000), proven: .seconds(999))
            try? await machine.node.write(note: report, to: PathReport.path)
        }
        #expect(result.health?.reasons.first?.code == "probe-pending" && said?.phase != .passed)
    }

    @Test(.tier(.integration)) func theFormerKubeletsLeaseDoesNotCount() async throws {
        let result = try await run { isNew in
            await machine.restart("kubelet.service")
            await machine.set(api: isNew ? .withFormerLease : .up)
        }
        #expect(result.isRolledBack && result.failure?.code == "lease-not-renewed")
    }

    @Test func withoutTheAPIServerBeforehandNothingPassesAndNothingIsRolledBack() async throws {
        await machine.set(api: .down)
        let result = try await run { _ in }
        #expect(result.health?.verdict == .unknown && result.warning?.code == "waits-for-canary")
        #expect(result.error(isAttended: true)?.code == "lease-unknown")
        #expect(said == nil)
        #expect(await recorder.applied.count == 1)
    }

    @Test(.tier(.integration)) func anOutageMakesAMachineGoBackButCondemnsNothing() async throws {
        for _ in 0..<2 {
            await machine.set(api: .up)
            let result = try await run { _ in await machine.set(api: .down) }
            #expect(result.failure == nil && result.warning?.message.contains("will try again") == true)
            #expect(await recorder.applied.last?.flags == machine.inputs.config.flags)
        }
        #expect(said == nil)
        #expect(try await Fallback.read(on: machine.node) == nil)
    }

    @Test(.tier(.integration)) func aChangeThatCutsOffTheAPITwiceIsCondemned() async throws {
        for isSecond in [false, true] {
            let result = try await run { await machine.set(api: $0 ? .down : .up) }
            #expect(result.isRolledBack == isSecond && (said?.phase == .failed) == isSecond)
            #expect(result.failure?.code == (isSecond ? "cut-off" : nil))
        }
    }

    @Test(.tier(.integration), arguments: [true, false])
    func aWorkerGoesBackIfNoControlPlaneReachesItAnyMore(wasReached: Bool) async throws {
        let request = try Trial(.waiting, of: new, since: Fixture.now)
        _ = try await gate.admission.ask(for: request)
        _ = try await WaveKeeper(turn: gate.admission.turn) { wasReached ? Set($0) : [] }.pass { api.allNodes }
        #expect(try await gate.admission.ask(for: request) == nil)
        try await gate.admission.noteApplied(request)
        _ = try await WaveKeeper(turn: gate.admission.turn) { _ in [] }.pass { api.allNodes }
        let result = try await run { _ in }
        #expect(result.isRolledBack == wasReached && said?.phase == (wasReached ? .failed : .passed))
    }

    @Test func aControlPlaneMissesOnlyTheLinksThatItHad() async throws {
        let (inbound, outbound) = (
            ControlPlaneProbe.Link(to: .etcd("main"), isInbound: true),
            ControlPlaneProbe.Link(to: .apiServer, isInbound: false)
        )
        var inputs = new
        inputs.config.role = .controlPlane
        var fallback = Fallback(to: inputs, earlierSymptoms: [])
        fallback.links = [inbound]
        let reachability = Reachability(gate: gate) { _ in [inbound: false, outbound: false] }
        let symptoms = await reachability.amend([], of: inputs, since: fallback)
        #expect(symptoms.map(\.failure.message) == ["no other control plane reaches etcd main on this machine"])
    }

    @Test(arguments: [(0, true, false), (60, false, false), (60, true, true)])
    func aNewProtokubeHasToGetThroughItsSteps(start: Double, isConverged: Bool, works: Bool) async throws {
        var fallback = Fallback(to: machine.inputs, earlierSymptoms: [])
        fallback.protokubeStart = Fixture.now
        var inputs = new
        inputs.config.assets["protokube"] = Asset(sha256: "new", sources: [])
        let report = AgentStatus(
            agent: "protokube",
            instance: "a",
            instanceGroup: "a",
            phase: isConverged ? .converged : .failed,
            started: Fixture.now + start,
            updated: Fixture.now + start
        )
        let text = String(decoding: try report.encoded(), as: UTF8.self)
        await machine.node.change { $0.put(text, at: "/var/lib/kopslite/protokube-status.json") }
        #expect(await ProtokubeProbe.symptoms(of: inputs, since: fallback, on: machine.node).isEmpty == works)
    }

    private mutating func declareNodeup() async {
        await machine.node.change { $0.put("old", at: "/usr/local/bin/nodeup") }
        new.config.nodeup = ["amd64": Asset(sha256: "new".utf8.sha256, sources: [])]
    }

    @Test mutating func onlyTheNewNodeupEndsTheTrialOfItsUpgrade() async throws {
        await declareNodeup()
        #expect(try await run { _ in }.warning?.message.hasSuffix("goes on with its new nodeup") == true)
        #expect(said == nil)
        await machine.node.change { files in
            files.put("new", at: "/usr/local/bin/nodeup")
            files.put("old", at: Self.previous)
        }
        #expect(try await run { _ in }.warning == nil)
        #expect(said?.phase == .passed)
        #expect(try await machine.node.status(of: Self.previous) == nil)
    }

    @Test(arguments: [true, false]) mutating func aNodeupThatFailsStopsTheGeneration(isAtOnce: Bool) async throws {
        await declareNodeup()
        if isAtOnce {
            await recorder.refuseUpgrade()
        } else {
            await machine.node.change { $0.put("new".utf8.sha256 + "\n", at: NodeupUpgrade.state.appending("failed")) }
        }
        let result = try await run { _ in }
        #expect(result.isRolledBack && result.failure?.code == "nodeup-upgrade-failed" && said?.phase == .failed)
        #expect(result.failure?.hint?.hasPrefix("if the new agents are the cause") == true)
    }

    @Test mutating func aPackagesNodeupStays() async throws {
        await machine.node.change { $0.put("old", at: "/usr/bin/nodeup") }
        new.config.nodeup = ["amd64": Asset(sha256: "new".utf8.sha256, sources: [])]
        await recorder.refuseUpgrade()
        #expect(try await run { _ in }.warning == nil)
        #expect(said?.phase == .passed)
    }

    @Test func aChangeIsNotBlamedForAnEarlierFault() async throws {
        await machine.restart("kubelet.service", lifetime: 1)
        machine.clock.advance(by: .seconds(60))
        let result = try await run { _ in }
        #expect(result.health?.verdict == .failed && result.failure == nil)
        #expect(said?.phase == .withdrawn, "it neither vouches for the change nor holds it up")
    }

    @Test(arguments: [true, false]) mutating func aTaskThatFailedBeforeCondemnsNothingAndKeepsNoNodeupAway(
        failedBefore: Bool
    ) async throws {
        await machine.node.change { $0.putDirectory("/srv/a") }
        new.config.files = [NodeFile(path: "/srv/a", mode: 0o644, contents: Data())]
        var old = machine.inputs
        if failedBefore { old.config.files = new.config.files }
        var trial = trial(failing: ["/srv/a"]) { _ in }
        let fallback = try await trial.fallback(to: old, before: new, stage: .serving)
        #expect(try await trial.run(new, keeping: fallback).failure != nil)
        #expect(said?.phase == (failedBefore ? .passed : .failed))
        await declareNodeup()
        trial = self.trial(failing: ["/srv/a"]) { _ in }
        #expect(try await trial.run(new, keeping: fallback).warning?.message.hasSuffix("its new nodeup") == true)
    }

    @Test(arguments: [NodeStage.serving, .booted])
    mutating func aTaskThatTheChangeMayHaveBrokenNeitherPassesNorCondemnsIt(stage: NodeStage) async throws {
        var old = machine.inputs
        old.config.files = [NodeFile(path: "/srv/a", mode: 0o644, contents: Data([1]))]
        new.config.files = [NodeFile(path: "/srv/a", mode: 0o644, contents: Data([stage == .serving ? 2 : 1]))]
        let trial = trial(failing: ["/srv/a"]) { [machine] _ in await machine.node.change { $0.putDirectory("/srv/a") }
        }
        let fallback = try await trial.fallback(to: old, before: new, stage: stage)
        #expect(await machine.node.effects.isEmpty, "the look changes nothing")
        _ = try await trial.run(new, keeping: fallback)
        #expect(said?.phase == .withdrawn)
    }

    @Test mutating func noFaultCondemnsAReturnToTheWayBack() async throws {
        let fallback = Fallback(to: machine.inputs, earlierSymptoms: [])
        new.config = machine.inputs.config
        _ = try await trial { [machine] _ in await machine.restart("kubelet.service", lifetime: 1) }.run(
            new,
            keeping: fallback
        )
        #expect(said?.phase == .withdrawn)
    }

    @Test func theWayBackOfASecondTrialIsNotTheGenerationOnTrial() throws {
        let back = Fallback(to: machine.inputs, earlierSymptoms: []).restored(in: new)
        let sealed = try JSONDecoder().decode(NodeInputs.self, from: JSONEncoder().encode(back))
        #expect(sealed.followed.number == 7 && Fallback(to: sealed, earlierSymptoms: []).generation == 4)
    }

    @Test func aNewerGenerationEndsTheWaitAndKeepsTheWayBack() async throws {
        var trial = trial { _ in await machine.set(api: .down) }
        let fallback = try await trial.fallback(to: machine.inputs, before: new, stage: .serving)
        let start = machine.clock.now
        trial.isSuperseded = { start.duration(to: machine.clock.now) >= .seconds(10) }
        #expect(try await trial.run(new, keeping: fallback).failure == nil)
        #expect(start.duration(to: machine.clock.now) < .seconds(15))
        #expect(try await Fallback.read(on: machine.node)?.config == machine.inputs.config)
        #expect(await recorder.applied.count == 1)
    }

    @Test mutating func aNewNodeupWithoutTheStoreGivesWayOnceWithoutBlame() async throws {
        await declareNodeup()
        await machine.node.change { files in
            files.put("new", at: "/usr/local/bin/nodeup")
            files.put("old", at: Self.previous)
            files.putDirectory(NodeupUpgrade.state)
        }
        let trial = trial { _ in }
        let fallback = try await trial.fallback(to: machine.inputs, before: new, stage: .serving)
        for isFirst in [true, false] {
            #expect(try await trial.run(new, keeping: fallback, areCurrent: false).failure == nil)
            #expect(try await (machine.node.status(of: NodeupUpgrade.state.appending("rejected")) != nil) == isFirst)
            await machine.node.change { $0.put("new".utf8.sha256 + "\n", at: NodeupUpgrade.state.appending("failed")) }
        }
        #expect(said == nil)
    }

    @Test func aSecretThatAFlagNamesGoesBackWithIt() throws {
        var old = machine.inputs
        old.config.flags["kubelet"] = ["image-credential-provider-config": "/etc/kopslite/secrets/provider"]
        old.config.secrets = ["other", "provider"]
        old.secrets = ["provider": [1], "other": [1]]
        var changed = old
        changed.secrets["provider"] = [2]
        let stored = try JSONEncoder().encode(Fallback(to: old, earlierSymptoms: []))
        #expect(try JSONDecoder().decode(Fallback.self, from: stored).restored(in: changed) == old)
    }

    @Test func ifTheWayBackFailsTooBothErrorsStayAndNothingMoreIsTried() async throws {
        _ = try await run { isNew in
            await machine.restart("kubelet.service", lifetime: isNew ? 1 : nil)
            await machine.restart("containerd.service", lifetime: isNew ? nil : 1)
        }
        let later = try await trial { _ in }.rollBack(new, to: #require(await Fallback.read(on: machine.node)))
        let message = try #require(later.error(isAttended: false)).message
        #expect(message.contains("kubelet does not stay up") && message.contains("containerd.service does not stay up"))
        #expect(await recorder.applied.count == 2)
    }

    @Test func aHookThatFailsRunsOnce() async throws {
        var config = new.config
        config.tasks = [OperatorTask(name: "service:a.service", field: "spec.hooks", task: [:], stage: .afterKubelet)]
        var options = ConvergeOptions(clock: SimulatedClock())
        options.retryDeadline = InputsRun.retryDeadline(for: config, isOnTrial: false)
        for (name, attempts) in [("a.service", 1), ("b.service", 2)] {
            await machine.node.fail("changeUnit", with: [Failure(.transient, code: "unit-failed", "failed")])
            let graph = try NodeTaskGraph([ServiceTask(name, definition: "[Service]\n")])
            #expect(
                await graph.converge(on: machine.node, reader: machine.node, options: options).tasks[0].attempts
                    == attempts
            )
        }
    }
}
