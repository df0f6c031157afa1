// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import FoundationEssentials
import HTTP
import KubeAPI
import NodeBuilders
import NodeTesting
import Synchronization
import SystemPackage
import Testing
import Turns

@testable import Protokube
@testable import TurnTesting

/// When kubelet has which static pod, and in which order API servers restart.
@Suite struct StaticPodTests {
    private typealias Machine = PodMachine

    private static let silent = PodMachine.silent
    private static let down = PodMachine.down

    @Test(arguments: [false, true]) func theControllersStartOnceWhenTheAPIServerFirstAnswers(
        overlaps: Bool
    ) async throws {
        let machine = Machine("a", FakeTurnAPI.controlPlanes())
        var step = machine.step
        step.overlaps = { overlaps }
        for name in ["kube-apiserver", "kube-scheduler"] { await machine.declare("one", name) }
        machine.server.answer(Self.down)
        _ = await code(step)
        #expect(await machine.handed("kube-scheduler")?.object == nil)
        let starting = KubeError(code: 500, reason: "InternalError", message: "a hook has not finished")
        machine.server.answer(Failure(.waiting, code: "api-server-not-ready", "starting", cause: starting))
        _ = await code(step)
        #expect(await (machine.handed("kube-scheduler")?.object != nil) == overlaps)
        try await machine.pods.take("kube-scheduler.json")
        _ = await code(step)
        #expect(await machine.handed("kube-scheduler")?.object == nil)
    }

    @Test(arguments: [
        ("registry.k8s.io/pause:3.10", "registry.k8s.io/pause:3.10"), ("pause", "docker.io/library/pause:latest"),
        ("example.com/pause:3@sha256:ab", "example.com/pause@sha256:ab"),
    ])
    func aSandboxImageThatDoesNotComeIsNamed(name: String, reference: String) async {
        let machine = Machine("a", FakeTurnAPI.controlPlanes(), sandboxImage: name)
        await machine.declare("old")
        await machine.node.change { $0.images["containerd"] = ["registry.k8s.io/pause:3.9"] }
        machine.server.answer(Self.down)
        machine.uptime.value = .seconds(5)
        #expect(await code(machine.step) == "api-server-not-ready")
        machine.uptime.value = .seconds(60)
        #expect(await code(machine.step) == "sandbox-image-missing")
        await machine.node.change { $0.images["containerd"] = [reference] }
        #expect(await code(machine.step) == "api-server-not-ready")
    }

    @Test func oneAPIServerAfterTheOtherStartsAnew() async throws {
        let leases = FakeTurnAPI.controlPlanes()
        let (first, second) = (Machine("a", leases), Machine("b", leases))
        for machine in [first, second] {
            await machine.declare("old")
            #expect(await code(machine.step) == nil)
            #expect(await code(machine.restart) == nil)
            await machine.declare("new")
            #expect(await code(machine.step) == nil)
            #expect(await machine.flag == "old", "an API server that serves waits for its turn")
        }
        #expect(await code(first.restart) == "api-server-restarts")
        #expect(await first.flag == "new")
        let waiting = await #expect(throws: Failure.self) { try await second.restart.converge(SilentObserver()) }
        #expect(waiting?.message.contains("a has had the turn for a restart of its API server") == true)

        first.server.answer(Self.down)
        #expect(await code(first.step) == "api-server-not-ready")
        #expect(await code(second.restart) == "api-server-turn")
        #expect(await second.flag == "old", "a change that breaks the first must not reach the second")
        first.server.answer(nil)
        #expect(await code(first.step) == nil)
        #expect(await code(first.restart) == "api-server-on-trial")
        #expect(await code(second.restart) == "api-server-turn", "it may yet exit")
        first.clock.advance(by: .seconds(20))
        #expect(await code(first.restart) == nil)
        #expect(leases.holder == "")
        #expect(await code(second.restart) == "api-server-restarts")
        #expect(await second.flag == "new")
    }

    @Test func theAddressLeavesForEveryRestartAndMayThenComeBack() async {
        let machine = Machine("a", FakeTurnAPI.controlPlanes())
        await machine.declare("old")
        #expect(await code(machine.step) == nil)
        for flag in ["second", "third"] {
            await machine.declare(flag)
            #expect(await code(machine.restart) == "api-server-restarts")
            #expect(machine.restart.recess.isUnderWay)
            machine.server.answer(Self.down)
            #expect(await code(machine.step) == "api-server-not-ready")
            machine.server.answer(nil)
            #expect(await code(machine.restart) == "api-server-on-trial")
            #expect(!machine.restart.recess.isUnderWay)
        }
    }

    /// As in an upgrade, which changes kubelet and the manifests together.
    @Test func noPodIsReplacedWhileKubeletStarts() async throws {
        let (leases, pod) = (FakeTurnAPI.controlPlanes(), "kube-scheduler")
        let machine = Machine("a", leases)
        let turn = RestartTurn(subject: .controllers, turn: leases.turn, identity: "a", api: machine.server) { 1 }
        let controllers = machine.controllers(turn)
        machine.uptime.value = .seconds(2)
        for name in ["kube-apiserver", pod] { await machine.declare("old", name) }
        #expect(await code(machine.step) == nil)
        try await ManifestsStep(pods: machine.pods).converge(SilentObserver())
        for name in ["kube-apiserver", pod] { await machine.declare("new", name) }
        #expect(await code(machine.restart) == "kubelet-starts")
        #expect(await code(controllers) == "kubelet-starts")
        #expect(await machine.flag == "old")
        #expect(await machine.handed(pod)?["spec"]?["flag"]?.string == "old")
        #expect(leases.holder == nil)

        machine.uptime.value = .seconds(11)
        #expect(await code(machine.restart) == "api-server-restarts")
        #expect(await code(controllers) == "controller-restarts")
        #expect(await machine.flag == "new")
    }

    @Test(arguments: [false, true]) func anAPIServerThatKeepsItsOldManifestKeepsTheTurn(stops: Bool) async throws {
        let leases = FakeTurnAPI.controlPlanes()
        let machine = Machine("a", leases)
        await machine.declare("old")
        _ = await code(machine.step)
        machine.server.mirror.value = await machine.handed()
        await machine.declare("new")
        _ = await code(machine.restart)
        machine.server.answer(stops ? Self.down : nil)
        _ = await code(machine.step)
        machine.server.answer(nil)
        machine.clock.advance(by: .seconds(600))
        #expect(await code(machine.restart) == "api-server-restarts")
        #expect(leases.holder == "a")
    }

    @Test func aMachineThatIsGoneHoldsNobodyUp() async throws {
        let leases = FakeTurnAPI.controlPlanes()
        _ = try await leases.turn.take(for: .apiServer, on: "gone", at: "", change: "another")
        let machine = Machine("a", leases)
        await machine.declare("old")
        _ = await code(machine.step)
        await machine.declare("new")
        #expect(await code(machine.restart) == "api-server-restarts")
        #expect(leases.holder == "a")
    }

    /// So that the API stays available while a cluster grows.
    @Test func theOnlyAPIServerWaitsForAnotherButNotForEver() async throws {
        let machine = Machine("a", FakeTurnAPI.controlPlanes())
        await machine.declare("old")
        _ = await code(machine.step)
        await machine.declare("new")
        machine.server.others.value = 0
        #expect(await code(machine.restart) == "api-server-alone")
        machine.clock.advance(by: .seconds(299))
        #expect(await code(machine.restart) == "api-server-alone")
        machine.clock.advance(by: .seconds(1))
        #expect(await code(machine.restart) == "api-server-restarts")
    }

    @Test func anAPIServerThatDoesNotRunIsMendedAtOnce() async throws {
        let leases = FakeTurnAPI.controlPlanes()
        _ = try await leases.turn.take(for: .apiServer, on: "other", at: "", change: "another")
        let machine = Machine("a", leases)
        await machine.declare("wrong")
        _ = await code(machine.step)
        await machine.declare("right")
        machine.server.answer(Self.silent)
        _ = await code(machine.step)
        #expect(await machine.flag == "wrong", "it may be about to serve")
        machine.server.answer(Self.down)
        _ = await code(machine.step)
        #expect(await machine.flag == "right")
    }

    @Test func anAPIServerIsOfAGenerationOnceItRunsAsThatSays() async throws {
        let machine = Machine("a", FakeTurnAPI.controlPlanes())
        await machine.declare("old")
        let status = AgentStatus(
            agent: "nodeup",
            instance: "a",
            instanceGroup: "g",
            generation: 7,
            phase: .converged,
            started: Date(timeIntervalSince1970: 0),
            updated: Date(timeIntervalSince1970: 0)
        )
        let text = String(decoding: try status.encoded(), as: UTF8.self)
        await machine.node.change { $0.put(text, at: NodePaths.nodeupStatus) }
        _ = await code(machine.step)
        await machine.declare("new")
        _ = await code(machine.restart)
        #expect(machine.runs.value == nil)
        // The API server was never seen to be down, but kubelet reports the new one as ready.
        machine.server.mirror.value = await machine.handed()?.overlaid(with: [
            "status": ["conditions": [["type": "Ready", "status": "True"]]]
        ])
        #expect(await code(machine.restart) == "api-server-on-trial")
        machine.clock.advance(by: .seconds(20))
        #expect(await code(machine.restart) == nil)
        #expect(machine.runs.value == 7)
    }

    @Test func aSchedulerThatDoesNotStartKeepsTheOthersAsTheyAre() async throws {
        let (leases, pod) = (FakeTurnAPI.controlPlanes(), "kube-scheduler")
        let machines = [Machine("a", leases), Machine("b", leases)]
        let steps = zip(machines, ["a", "b"]).map { machine, name in
            let turn = RestartTurn(subject: .controllers, turn: leases.turn, identity: name, api: machine.server) { 2 }
            return machine.controllers(turn)
        }
        func start(_ machine: Machine) async throws {
            var mirror = try #require(await machine.handed(pod))
            mirror["status"] = ["conditions": [["type": "Ready", "status": "True"]]]
            machine.server.mirror.value = mirror
        }
        for machine in machines {
            await machine.declare("old", pod)
            try await ManifestsStep(pods: machine.pods).converge(SilentObserver())
            try await start(machine)
            await machine.declare("bad", pod)
            try await ManifestsStep(pods: machine.pods).converge(SilentObserver())
        }
        // The mirror of the old pod is still ready.
        #expect(await code(steps[0]) == "controller-restarts")
        #expect(await code(steps[1]) == "controllers-turn")
        #expect(await machines[1].handed(pod)?["spec"]?["flag"]?.string == "old")

        for machine in machines { await machine.declare("good", pod) }
        #expect(await code(steps[0]) == "controller-restarts")
        #expect(await machines[0].handed(pod)?["spec"]?["flag"]?.string == "old", "what has worked comes first")
        try await start(machines[0])
        #expect(await code(steps[0]) == "controller-restarts")
        try await start(machines[0])
        #expect(await code(steps[0]) == nil)
        #expect(await code(steps[1]) == "controller-restarts")
        #expect(await machines[1].handed(pod)?["spec"]?["flag"]?.string == "good")
    }

    /// kubelet then takes it for another pod, without the back-off of earlier failures.
    @Test func whatIsHandedOverAgainIsAnotherPod() async throws {
        let machine = Machine("a", FakeTurnAPI.controlPlanes())
        await machine.declare("same", "kube-scheduler")
        let step = ManifestsStep(pods: machine.pods)
        try await step.converge(SilentObserver())
        let first = await machine.handed("kube-scheduler")
        await machine.node.forgetEffects()
        try await step.converge(SilentObserver())
        #expect(await machine.node.effects.isEmpty)
        try await machine.pods.take("kube-scheduler.json")
        #expect(await machine.handed("kube-scheduler") == nil)
        try await step.converge(SilentObserver())
        let second = await machine.handed("kube-scheduler")
        #expect(first != nil && first != second && first?["spec"] == second?["spec"])
    }

    @Test func onlyWhatCannotRunIsTakenBack() async throws {
        let machine = Machine("a", FakeTurnAPI.controlPlanes())
        for name in ["kube-apiserver", "kube-scheduler"] {
            await machine.declare("x", name)
            try await machine.pods.hand(name + ".json")
        }
        let serves = SharedValue<Bool>()
        serves.value = true
        let step = IdlePodsStep(
            api: machine.server,
            pods: machine.pods,
            etcdServes: { serves.value == true },
            now: machine.clock.stopwatch()
        )
        machine.server.answer(Self.silent)
        serves.value = false
        for _ in 0..<10 {
            try await step.converge(SilentObserver())
            machine.clock.advance(by: .seconds(60))
        }
        #expect(await machine.handed("kube-scheduler") != nil, "a server that runs keeps its controllers")
        #expect(await machine.handed() != nil)
        serves.value = true
        machine.server.answer(Self.down)
        try await step.converge(SilentObserver())
        machine.clock.advance(by: .seconds(59))
        try await step.converge(SilentObserver())
        #expect(await machine.handed("kube-scheduler") != nil)
        machine.clock.advance(by: .seconds(1))
        try await step.converge(SilentObserver())
        #expect(await machine.handed("kube-scheduler") == nil)
        #expect(await machine.handed() != nil, "etcd serves, so it may start")
        serves.value = false
        try await step.converge(SilentObserver())
        #expect(await machine.handed() == nil)
    }
}
