// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import NodeBuilders
import NodeOS
import NodeTesting
import StateStore
import SystemPackage
import Testing
import Turns

@testable import Nodeup
@testable import TurnTesting

/// When a machine takes a change that restarts something; a machine whose name begins with `c` is a control plane.
struct ChangeGateTests {
    private let api = FakeTurnAPI(controlPlanes: ["c1", "c2", "c3"], workers: ["a", "b"])
    private let store = MemoryStore()
    private let clock = SimulatedClock()
    private let key = Keyring(cluster: "demo.example.com", notAfter: .distantFuture)
    private let old = Fixture.inputs("a", "10.0.0.20")
    private var new: NodeInputs { inputs(maxPods: 50) }
    private var now: Date { Fixture.now + Double(clock.now.offset.components.seconds) }

    private func inputs(maxPods: Int) -> NodeInputs {
        var inputs = old
        inputs.config.flags["kubelet"] = ["max-pods": "\(maxPods)"]
        inputs.followed = .init(number: maxPods, manifest: "\(maxPods)", trust: [])
        return inputs
    }

    private func urgent(_ inputs: NodeInputs) -> NodeInputs {
        var inputs = inputs
        inputs.urgency = Urgency(order: ["c1", "c2", "c3"])
        return inputs
    }

    private func machine(_ name: String, serves: Bool = true) async throws -> ChangeGate {
        let node = FakeNode()
        let reader = String(decoding: try key.key(of: .controlPlane).encoded(), as: UTF8.self)
        await node.change { files in
            files.putDirectory("/var/lib/kopslite")
            files.put(reader, at: FilePath(ReaderKey.path))
        }
        var config = old.config
        config.instanceGroup = name
        let board = name.hasPrefix("c") ? TrialBoard(of: config, in: store, on: node) : nil
        let site = try await MachineGateSite(node: node, clock: clock, board: board) { serves }
        return ChangeGate(of: name, role: name.hasPrefix("c") ? .controlPlane : .node, at: site, api: api, clock: clock)
    }

    /// Asks before and after a pass of protokube.
    private func decision(
        _ gate: ChangeGate,
        _ new: NodeInputs,
        after former: NodeInputs? = nil,
        isAlone: Bool = false,
        servedMinor: Int? = nil,
        downloads: Bool = true,
        _ edit: (inout GateObservation) -> Void = { _ in }
    ) async throws -> String {
        let name = gate.admission.machine
        var pair = [new, former ?? old]
        for index in pair.indices where name.hasPrefix("c") { pair[index].config.role = .controlPlane }
        let offer = try Offer(pair[0], after: pair[1], created: now, servedMinor: servedMinor, at: now)
        let position: GateObservation.Position =
            isAlone ? .onlyControlPlane : name.hasPrefix("c") ? .controlPlane(name) : .worker
        var seen = GateObservation(of: offer, at: position, bootTime: Fixture.now - 3600)
        edit(&seen)
        var verdict = try await gate.admit(seen) { downloads }
        if case .waits = verdict, await gate.reachesAPI() {
            _ = try await WaveKeeper(turn: gate.admission.turn) { Set($0) }.pass { api.allNodes }
            verdict = try await gate.admit(seen) { downloads }
        }
        switch verdict {
        case .proceeds: return "proceeds"
        case .waits(let obstacle): return "\(obstacle)"
        case .takesKeys: return "takes keys"
        case .needsOperator: return "needs an operator"
        case .unprepared: return "unprepared"
        }
    }

    @discardableResult
    private func finish(_ gate: ChangeGate, _ phase: Trial.Phase, _ inputs: NodeInputs) async throws -> Bool {
        try await gate.finish(Trial(phase, of: inputs, since: now)) == nil
    }

    private static func booting(_ seen: inout GateObservation) {
        seen.isStarting = true
        seen.isAtBoot = true
    }

    private static let restarts: [@Sendable (inout NodeConfig) -> Void] = [
        { $0.flags["kubelet"] = ["max-pods": "50"] },
        { $0.files = [NodeFile(path: "/etc/systemd/system/kubelet.service.d/a.conf", mode: 0o644, contents: Data())] },
        { $0.sysctls["net.ipv4.ip_default_ttl"] = "1" },
        { $0.certificateAuthorities["kubernetes-ca"] = "rotated" },
        { $0.kubeletSigner = "rotated" },
        { $0.secretDigests = [SecretStore.fileName("dockerconfig"): "new"] },
        { $0.egressProxy = EgressProxy(url: "http://proxy:3128", excludes: []) },
        { $0.nodeLabels["team"] = "blue" },
        { $0.taints = ["a=b:NoSchedule"] },
        { $0.cloudRegistries = ["*.example.com"] },
        { $0.nodeup = ["amd64": Asset(sha256: "new", sources: [])] },
        { $0.assets["protokube"] = Asset(sha256: "new", sources: []) },
    ]

    @Test(arguments: restarts.indices) func whateverRestartsSomethingGoesToOneMachineAtATime(index: Int) async throws {
        var changed = old
        Self.restarts[index](&changed.config)
        let a = try await machine("a")
        let b = try await machine("b")
        #expect(try await decision(a, changed) == "proceeds")
        #expect(try await decision(b, changed) == "a tries the change first")
        #expect(try await finish(a, .passed, changed))
        #expect(try await decision(b, changed) == "proceeds")
    }

    @Test func otherChangesNeedNoKubernetes() async throws {
        var other = old
        other.config.packages = ["jq"]
        other.config.flags["kube-apiserver"] = ["audit-policy-file": "/srv/audit.yaml"]
        other.config.files = [NodeFile(path: "/srv/audit.yaml", mode: 0o644, contents: Data())]
        api.fail(with: FakeTurnAPI.outage)
        let a = try await machine("a")
        #expect(try await decision(a, other) == "proceeds")
        #expect(await a.site.note().isSettled)
    }

    @Test func aRequestThatIsNoLongerNeededIsWithdrawn() async throws {
        let b = try await machine("b")
        #expect(try await decision(machine("a"), new) == "proceeds")
        #expect(try await decision(b, new) != "proceeds")
        #expect(try await b.settle() == nil)
        #expect(api.trial(of: "b")?.phase == .withdrawn)
    }

    @Test func aRevertEndsAFailureWithoutATrial() async throws {
        let a = try await machine("a")
        try await finish(a, .failed, new)
        #expect(try await decision(a, old) == "proceeds")
        #expect(try await a.settle() == nil)
        #expect(api.trial(of: "a")?.phase == .withdrawn)
    }

    @Test func aMachineThatCannotDownloadAsksForNothing() async throws {
        #expect(try await decision(machine("a"), new, downloads: false) == "unprepared")
        #expect(api.trial(of: "a") == nil)
    }

    @Test func aRollingUpdateHoldsAMachine() async throws {
        try await api.annotate("a", with: [TrialNode.holdAnnotation: .string(TrialSettings(new.config).digest)])
        let a = try await machine("a")
        #expect(try await decision(a, new).contains("rolling update"))
        #expect(try await decision(a, urgent(new)) == "proceeds")
    }

    @Test func aBrokenMachineHealsWithoutKubernetes() async throws {
        let a = try await machine("a")
        let b = try await machine("b")
        #expect(try await decision(a, new) == "proceeds")
        api.fail(with: FakeTurnAPI.outage)
        #expect(try await decision(b, new).contains("does not say"))
        #expect(try await decision(b, new) { $0.isAttended = true } == "proceeds")
        let trial = GateObservation.RunningTrial(wayBack: "", coversDrain: true)
        #expect(try await decision(a, inputs(maxPods: 60), after: new) { $0.trial = trial } == "proceeds")
        #expect(try await !finish(a, .passed, new))
        api.fail(with: nil)
        #expect(try await a.settle() == nil)
        #expect(api.trial(of: "a")?.phase == .passed)
    }

    @Test(arguments: ["a", "c1"]) func aNewerGenerationReplacesARunningTrial(name: String) async throws {
        let gate = try await machine(name)
        #expect(try await decision(gate, new) == "proceeds")
        let trial = GateObservation.RunningTrial(wayBack: "", coversDrain: true)
        #expect(try await decision(gate, inputs(maxPods: 60), after: new) { $0.trial = trial } == "proceeds")
        #expect(api.trial(of: name)?.generation == 60)
        #expect(try await decision(machine("b"), inputs(maxPods: 60)) == "\(name) tries the change first")
    }

    @Test func aChangeThatTakesTheAPIDownCanBeRevertedPastALaterOne() async throws {
        let a = try await machine("a")
        for (next, former) in [(new, old), (inputs(maxPods: 55), new)] {
            #expect(try await decision(a, next, after: former) == "proceeds")
            try await finish(a, .passed, next)
        }
        api.fail(with: FakeTurnAPI.outage)
        #expect(try await decision(a, inputs(maxPods: 60), after: inputs(maxPods: 55)) != "proceeds")
        #expect(try await decision(a, old, after: inputs(maxPods: 55)) != "proceeds", "a server may only be restarting")
        clock.advance(by: .seconds(120))
        #expect(try await decision(a, old, after: inputs(maxPods: 55)) == "proceeds")
    }

    @Test func noControlPlaneWaitsForAWorkerThatWaitsForItsSignature() async throws {
        var promoted = old
        promoted.config.kubeletSigner = "the new authority"
        #expect(try await decision(machine("a"), promoted) == "proceeds")
        #expect(try await decision(machine("c1"), promoted) == "proceeds")
        #expect(try await decision(machine("c2"), promoted) != "proceeds", "they still share one turn")
    }

    @Test func aLongOutageKeepsNoKeysFromAWorker() async throws {
        let gate = try await machine("a")
        api.fail(with: FakeTurnAPI.outage)
        #expect(try await decision(gate, new).contains("does not say"))
        clock.advance(by: .seconds(120))
        #expect(try await decision(gate, new) == "takes keys")
    }

    @Test func onlyWhatIsPublishedDuringAnOutageReachesSeveralControlPlanes() async throws {
        let gate = try await machine("c2")
        #expect(try await decision(machine("a"), new) == "proceeds")
        #expect(try await decision(gate, new) == "a tries the change first")
        api.fail(with: FakeTurnAPI.outage)
        #expect(try await decision(gate, new).contains("does not say"))
        clock.advance(by: .seconds(120))
        #expect(try await decision(gate, new) == "takes keys")
        var withMend = new
        withMend.followed.number += 1
        withMend.config.sysctls["a"] = "1"
        #expect(try await decision(gate, withMend) == "takes keys", "it still has what was waiting")
        #expect(try await decision(gate, inputs(maxPods: 60)) == "proceeds")
    }

    private func minor(_ version: String) -> NodeInputs {
        var inputs = new
        inputs.config.kubernetesVersion = version
        return inputs
    }

    @Test(arguments: ["a", "c1"]) func aChangeThatCostsADrainIsTakenAtABootOnlyInTurn(name: String) async throws {
        let gate = try await machine(name)
        let next = minor("1.31.0")
        #expect(try await decision(gate, minor("1.30.9")) == "proceeds")
        try await finish(gate, .withdrawn, new)
        #expect(try await decision(gate, next, servedMinor: 31) == "needs an operator")
        #expect(try await decision(gate, next, servedMinor: 31) { $0.isStarting = true } == "needs an operator")
        api.fail(with: FakeTurnAPI.outage)
        #expect(try await decision(gate, next, servedMinor: 31, Self.booting) == "needs an operator")
        #expect(try await decision(gate, next) { $0.isAttended = true } == "proceeds")
        api.fail(with: nil)
        guard name == "c1" else { return }
        #expect(try await decision(gate, next, Self.booting) == "proceeds")
        #expect(try await decision(machine("c2"), next, Self.booting) == "needs an operator")
    }

    @Test func anOnlyControlPlaneTakesADrainsChangeAtABootAndInAnOutage() async throws {
        let gate = try await machine("c1")
        #expect(try await decision(gate, minor("1.31.0"), isAlone: true) == "needs an operator")
        api.fail(with: FakeTurnAPI.outage)
        #expect(try await decision(gate, minor("1.31.0"), isAlone: true, Self.booting) == "proceeds")
        let start = now
        #expect(try await decision(gate, minor("1.31.0"), isAlone: true) == "proceeds")
        #expect(now.timeIntervalSince(start) == 120, "a restart of its API server is no outage")
        #expect(try await decision(gate, minor("1.29.0"), isAlone: true) == "needs an operator")
    }

    @Test func urgencyReplacesNoMachineAndKeepsTheOrderOfReleases() async throws {
        var docker = urgent(new)
        docker.config.containerRuntime = .docker
        let a = try await machine("a")
        #expect(try await decision(a, docker) == "needs an operator")
        #expect(try await decision(a, docker) { $0.isAttended = true } == "needs an operator")
        for served in [nil, 30] {
            #expect(try await decision(a, urgent(minor("1.31.0")), servedMinor: served) == "needs an operator")
            #expect(try await decision(a, minor("1.31.0"), servedMinor: served, Self.booting) == "needs an operator")
        }
        #expect(try await decision(a, urgent(minor("1.31.0")), servedMinor: 31) == "proceeds")
        #expect(try await decision(machine("c1"), urgent(minor("1.29.0"))) == "needs an operator")
        #expect(try await decision(machine("c1"), urgent(minor("1.32.0"))) == "needs an operator")
        #expect(try await decision(machine("c1"), minor("1.32.0"), Self.booting) == "needs an operator")
        #expect(try await decision(machine("c1"), urgent(minor("1.31.0"))) == "proceeds")
    }

    @Test(arguments: [true, false]) func controlPlanesThatServeTakeAnUrgentChangeInOrder(passes: Bool) async throws {
        api.fail(with: FakeTurnAPI.outage)
        let second = try await machine("c2")
        let third = try await machine("c3")
        for _ in 0..<5 {
            for gate in [second, third] { #expect(try await decision(gate, urgent(new)).hasPrefix("c1 has neither")) }
            clock.advance(by: .seconds(60))
        }
        #expect(try await decision(third, urgent(new)).hasPrefix("c2 has neither"))
        #expect(try await decision(second, urgent(new)) == "proceeds")
        #expect(try await decision(machine("c1"), urgent(new)).hasPrefix("c2 has neither"), "it is back too late")
        #expect(try await !second.endUrgentTrial(settings: .passed, pods: .pending))
        #expect(try await second.endUrgentTrial(settings: .passed, pods: passes ? .passed : .failed))
        clock.advance(by: .seconds(300))
        _ = try await decision(third, urgent(new))
        clock.advance(by: .seconds(300))
        #expect(try await decision(third, urgent(new)) == (passes ? "proceeds" : "the change has failed on c2"))
    }

    @Test func aControlPlaneThatDoesNotServeWaitsForNoPredecessor() async throws {
        #expect(try await decision(machine("c3", serves: false), urgent(new)) == "proceeds")
    }

    @Test func aReportWithoutTheControlPlanesCodeIsNoPass() async throws {
        let forged =
            #"{"machine": "c1", "generation": 50, "phase": "passed", "wasAnswered": false, "served": true, "heartbeat": 0}"#
        let place = try ClusterLayout(clusterName: "demo.example.com").trialReport(of: "c1")
        try await store.write(Array(forged.utf8), to: place, when: .always)
        #expect(try await decision(machine("c2"), urgent(new)).hasPrefix("c1 has neither"))
    }
}

extension ChangeGate {
    init(
        of machine: String,
        role: InstanceRole = .node,
        at site: MachineGateSite,
        api: any TurnAPI,
        clock: SimulatedClock
    ) {
        let turn = ControlPlaneTurn(api: api) { Fixture.now + Double(clock.now.offset.components.seconds) }
        self.init(admission: TrialAdmission(of: machine, at: machine, role: role, turn: turn), site: site)
    }
}
