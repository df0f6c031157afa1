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

/// When a machine takes a change that restarts something.
struct ChangeGateTests {
    private let api = FakeTurnAPI(controlPlanes: ["c"], workers: ["a", "b"])
    private let clock = SimulatedClock()
    private let old: NodeInputs
    private var new: NodeInputs { inputs(maxPods: 50) }

    init() async throws { old = try await Fixture().inputs }

    private func inputs(maxPods: Int) -> NodeInputs {
        var inputs = old
        inputs.config.flags["kubelet"] = ["max-pods": "\(maxPods)"]
        inputs.followed = .init(number: maxPods, manifest: "", trust: [])
        return inputs
    }

    private func machine(_ name: String) async -> ChangeGate {
        let node = FakeNode()
        await node.change { $0.putDirectory("/var/lib/kopslite") }
        var boot = old.boot
        boot.instance = name
        return ChangeGate(boot, role: name == "c" ? .controlPlane : .node, on: node, api: api, clock: clock)
    }

    /// Asks before and after a pass of protokube.
    private func decision(
        _ gate: ChangeGate,
        _ new: NodeInputs,
        after former: NodeInputs? = nil,
        _ situation: ChangeGate.Situation = .init()
    ) async throws -> String {
        var decision = try await gate.admit(new, after: (former ?? old).config, situation)
        if case .waits = decision, await gate.reachesAPI() {
            _ = try await WaveKeeper(turn: gate.admission.turn) { Set($0) }.pass { api.allNodes }
            decision = try await gate.admit(new, after: (former ?? old).config, situation)
        }
        switch decision {
        case .proceeds: return "proceeds"
        case .waits(let reason): return reason.message
        case .takesKeys: return "takes keys"
        }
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
        let (a, b) = await (machine("a"), machine("b"))
        #expect(try await decision(a, changed) == "proceeds")
        #expect(try await decision(b, changed).hasSuffix("a tries the change first"))
        #expect(try await a.finish(a.trial(.passed, of: changed)) == nil)
        #expect(try await decision(b, changed) == "proceeds")
    }

    @Test func otherChangesNeedNoKubernetes() async throws {
        var other = old
        other.config.packages = ["jq"]
        other.config.flags["kube-apiserver"] = ["audit-policy-file": "/srv/audit.yaml"]
        other.config.files = [NodeFile(path: "/srv/audit.yaml", mode: 0o644, contents: Data())]
        api.fail(with: FakeTurnAPI.outage)
        let a = await machine("a")
        #expect(try await decision(a, other) == "proceeds")
        #expect(await ChangeGate.isSettled(on: a.node))
    }

    @Test func aRequestThatIsNoLongerNeededIsWithdrawn() async throws {
        let (a, b) = await (machine("a"), machine("b"))
        #expect(try await decision(a, new) == "proceeds")
        #expect(try await decision(b, new) != "proceeds")
        #expect(try await b.settle() == nil)
        #expect(api.trial(of: "b")?.phase == .withdrawn)
    }

    @Test func aBrokenMachineHealsWithoutKubernetes() async throws {
        let (a, b) = await (machine("a"), machine("b"))
        #expect(try await decision(a, new) == "proceeds")
        api.fail(with: FakeTurnAPI.outage)
        #expect(try await decision(b, new).contains("does not say"))
        #expect(try await decision(b, new, .init(isUrged: true)) == "proceeds")
        #expect(try await decision(a, inputs(maxPods: 60), after: new, .init(isOnTrial: true)) == "proceeds")
        #expect(try await a.finish(a.trial(.passed, of: new))?.code == "waits-for-canary")
        api.fail(with: nil)
        #expect(try await a.settle() == nil)
        #expect(api.trial(of: "a")?.phase == .passed)
    }

    @Test func aChangeThatTakesTheAPIDownCanBeReverted() async throws {
        let a = await machine("a")
        #expect(try await decision(a, new) == "proceeds")
        #expect(try await a.finish(a.trial(.passed, of: new)) == nil)
        api.fail(with: FakeTurnAPI.outage)
        #expect(try await decision(a, inputs(maxPods: 60), after: new) != "proceeds")
        #expect(try await decision(a, old, after: new) == "proceeds")
    }

    @Test(arguments: ["a", "c"]) func aLongOutageKeepsNoKeysFromAMachine(name: String) async throws {
        let gate = await machine(name)
        var new = new
        new.config.role = name == "c" ? .controlPlane : .node
        var former = old
        former.config.role = new.config.role
        api.fail(with: FakeTurnAPI.outage)
        for stage in [NodeStage.serving, .booted] {
            #expect(try await decision(gate, new, after: former, .init(stage: stage)).contains("does not say"))
            clock.advance(by: .seconds(120))
        }
        #expect(try await decision(gate, new, after: former) == "takes keys")
    }
}

extension ChangeGate {
    init(_ boot: BootConfig, role: InstanceRole = .node, on node: FakeNode, api: any TurnAPI, clock: SimulatedClock) {
        let turn = ControlPlaneTurn(api: api) { Fixture.now + Double(clock.now.offset.components.seconds) }
        let admission = TrialAdmission(of: boot.instance, at: boot.address, role: role, turn: turn)
        self.init(boot: boot, node: node, admission: admission, clock: clock)
    }
}
