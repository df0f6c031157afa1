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

@testable import Protokube

/// When kubelet has which static pod, and in which order API servers restart.
@Suite struct StaticPodTests {
    /// An API server whose readiness a test decides.
    private final class Server: ControlPlaneAPI {
        private let failure = Mutex<Failure?>(nil)
        let others = SharedValue<Int>()
        let mirror = SharedValue<JSONValue>()
        let registered: [String]

        init(_ registered: [String]) { self.registered = registered }

        func answer(_ failure: Failure?) { self.failure.withLock { $0 = failure } }
        func ready() throws { if let failure = failure.withLock({ $0 }) { throw failure } }
        func find(_ object: ObjectReference) -> JSONValue? { .none }
        func write(_ object: JSONValue, isDryRun: Bool) -> JSONValue { object }
        func remove(_ object: ObjectReference) {}
        func objects(matching rule: PruneRule) -> [JSONValue] { [] }
        func amend(_ object: ObjectReference, by patch: JSONValue) throws -> JSONValue {
            throw AddonError.permanent("no object here has an installer")
        }
        func hasNodes() -> Bool { false }
        func servers() -> Int { 1 + (others.value ?? 2) }
        func nodes() -> [JSONValue] { registered.map { ["metadata": ["name": .string($0)]] } }
        func systemPod(_ name: String) -> JSONValue? { mirror.value }
        func change(node name: String, by patch: JSONValue) {}
    }

    private struct Machine {
        let node = FakeNode()
        let server = Server(["a", "b", "other"])
        let clock = SimulatedClock()
        let runs = SharedValue<Int>()
        /// Units of a fake node start at time zero.
        let uptime = SharedValue<Duration>()
        let step: APIServerStep
        let restart: APIServerRestartStep
        let pods: StaticPods

        init(_ name: String, _ leases: SharedLease, sandboxImage: String? = nil) {
            let stamp = SharedValue<Int>()
            pods = StaticPods(
                node: node,
                now: {
                    stamp.value = (stamp.value ?? 0) + 1
                    return Date(timeIntervalSince1970: Double(stamp.value ?? 0))
                },
                uptime: { [uptime] in uptime.value ?? .seconds(3600) }
            )
            let state = APIServerRestart(now: Stopwatch(clock).elapsed)
            let image = SandboxImage(pods: pods) { sandboxImage }
            step = APIServerStep(api: server, pods: pods, restart: state, sandboxImage: image)
            restart = APIServerRestartStep(
                api: server,
                pods: pods,
                restart: state,
                turn: RestartTurn(leases: leases, identity: name, api: server, machines: { 3 }),
                recess: AddressSuspension(),
                runs: { [runs] in runs.value = $0 }
            )
        }

        func declare(_ flag: String, _ name: String = "kube-apiserver") async {
            await node.change {
                $0.putDirectory(NodePaths.manifests)
                $0.put(
                    #"{"metadata":{"annotations":{}},"spec":{"flag":"\#(flag)"}}"#,
                    at: NodePaths.deferredManifests.appending(name + ".json")
                )
            }
        }

        func handed(_ name: String = "kube-apiserver") async -> JSONValue? {
            let bytes = try? await node.read(NodePaths.manifests.appending(name + ".json"))
            return bytes.flatMap { try? JSONValue(parsing: $0) }
        }
        var flag: String? { get async { await handed()?["spec"]?["flag"]?.string } }
    }

    private static let silent = Failure(.waiting, code: "api-server-not-ready", "503")
    private static let down = Failure(
        .waiting,
        code: "api-server-not-ready",
        "down",
        cause: FetchError(.transient, code: "connection-refused", "refused")
    )

    @Test(arguments: [false, true]) func theControllersStartOnceWhenTheAPIServerFirstAnswers(
        overlaps: Bool
    ) async throws {
        let machine = Machine("a", SharedLease())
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

    private func code(_ step: any Step) async -> String? {
        do {
            try await step.converge(SilentObserver())
            return nil
        } catch {
            return (error as? Failure)?.code ?? "\(error)"
        }
    }

    @Test(arguments: [
        ("registry.k8s.io/pause:3.10", "registry.k8s.io/pause:3.10"), ("pause", "docker.io/library/pause:latest"),
        ("example.com/pause:3@sha256:ab", "example.com/pause@sha256:ab"),
    ])
    func aSandboxImageThatDoesNotComeIsNamed(name: String, reference: String) async {
        let machine = Machine("a", SharedLease(), sandboxImage: name)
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
        let leases = SharedLease()
        let (first, second) = (Machine("a", leases), Machine("b", leases))
        for machine in [first, second] {
            await machine.declare("old")
            #expect(await code(machine.step) == nil)
            await machine.declare("new")
            #expect(await code(machine.step) == nil)
            #expect(await machine.flag == "old", "an API server that serves waits for its turn")
        }
        #expect(await code(first.restart) == "api-server-restarts")
        #expect(await first.flag == "new")
        let waiting = await #expect(throws: Failure.self) { try await second.restart.converge(SilentObserver()) }
        #expect(waiting?.message == "the API server of b restarts once that of a is ready again")

        first.server.answer(Self.down)
        #expect(await code(first.step) == "api-server-not-ready")
        #expect(await code(second.restart) == "api-server-turn")
        #expect(await second.flag == "old", "a change that breaks the first must not reach the second")
        first.server.answer(nil)
        #expect(await code(first.step) == nil)
        #expect(await code(first.restart) == nil)
        #expect(leases.holder == "")
        #expect(await code(second.restart) == "api-server-restarts")
        #expect(await second.flag == "new")
    }

    @Test func theAddressLeavesForEveryRestartAndMayThenComeBack() async {
        let machine = Machine("a", SharedLease())
        await machine.declare("old")
        #expect(await code(machine.step) == nil)
        for flag in ["second", "third"] {
            await machine.declare(flag)
            #expect(await code(machine.restart) == "api-server-restarts")
            #expect(machine.restart.recess.isUnderWay)
            machine.server.answer(Self.down)
            #expect(await code(machine.step) == "api-server-not-ready")
            machine.server.answer(nil)
            #expect(await code(machine.restart) == nil)
            #expect(!machine.restart.recess.isUnderWay)
        }
    }

    /// As in an upgrade, which changes kubelet and the manifests together.
    @Test func noPodIsReplacedWhileKubeletStarts() async throws {
        let (leases, pod) = (SharedLease(), "kube-scheduler")
        let machine = Machine("a", leases)
        let turn = RestartTurn(subject: .controllers, leases: SharedLease(), identity: "a", api: machine.server) { 1 }
        let controllers = ControllerRestartStep(api: machine.server, pods: machine.pods, turn: turn) { _ in }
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
        let leases = SharedLease()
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
        let leases = SharedLease()
        _ = try leases.write(MachineLease(holder: "gone"))
        let machine = Machine("a", leases)
        await machine.declare("old")
        _ = await code(machine.step)
        await machine.declare("new")
        #expect(await code(machine.restart) == "api-server-restarts")
        #expect(leases.holder == "a")
    }

    /// So that the API stays available while a cluster grows.
    @Test func theOnlyAPIServerWaitsForAnotherButNotForEver() async throws {
        let machine = Machine("a", SharedLease())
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
        let leases = SharedLease()
        _ = try leases.write(MachineLease(holder: "other"))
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
        let machine = Machine("a", SharedLease())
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
        #expect(await code(machine.restart) == nil)
        #expect(await code(machine.restart) == nil)
        #expect(machine.runs.value == 7)
    }

    @Test func aSchedulerThatDoesNotStartKeepsTheOthersAsTheyAre() async throws {
        let (leases, pod) = (SharedLease(), "kube-scheduler")
        let machines = [Machine("a", leases), Machine("b", leases)]
        let steps = zip(machines, ["a", "b"]).map { machine, name in
            let turn = RestartTurn(subject: .controllers, leases: leases, identity: name, api: machine.server) { 2 }
            return ControllerRestartStep(api: machine.server, pods: machine.pods, turn: turn) { _ in }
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
        try await start(machines[0])
        #expect(await code(steps[0]) == nil)
        #expect(await code(steps[1]) == "controller-restarts")
        #expect(await machines[1].handed(pod)?["spec"]?["flag"]?.string == "good")
    }

    /// kubelet then takes it for another pod, without the back-off of earlier failures.
    @Test func whatIsHandedOverAgainIsAnotherPod() async throws {
        let machine = Machine("a", SharedLease())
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
        let machine = Machine("a", SharedLease())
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
            now: Stopwatch(machine.clock).elapsed
        )
        machine.server.answer(Self.silent)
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
