// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import FoundationEssentials
import HTTP
import KubeAPI
import NodeBuilders
import NodeOS
import NodeTesting
import Synchronization
import SystemPackage
import Turns

@testable import Protokube
@testable import TurnTesting

/// An API server whose readiness a test decides.
final class ScriptedServer: ControlPlaneAPI {
    private let failure = Mutex<Failure?>(nil)
    let others = SharedValue<Int>()
    let mirror = SharedValue<JSONValue>()
    /// The controller manager's Lease.
    let lease = SharedValue<JSONValue>()

    func answer(_ failure: Failure?) { self.failure.withLock { $0 = failure } }
    func ready() throws { if let failure = failure.withLock({ $0 }) { throw failure } }
    func find(_ object: ObjectReference) -> JSONValue? { lease.value }
    func write(_ object: JSONValue, isDryRun: Bool) -> JSONValue { object }
    func remove(_ object: ObjectReference) {}
    func objects(matching rule: PruneRule) -> [JSONValue] { [] }
    func amend(_ object: ObjectReference, by patch: JSONValue) throws -> JSONValue {
        lease.value = lease.value?.merged(with: patch)
        return lease.value ?? .null
    }
    func hasNodes() -> Bool { false }
    func servers() -> Int { 1 + (others.value ?? 2) }
    func nodes() -> [JSONValue] { [] }
    func systemPod(_ name: String) -> JSONValue? { mirror.value }
    func change(node name: String, by patch: JSONValue) {}
}

/// A control plane with the steps for static pods, whose kubelet is the test.
struct PodMachine {
    static let silent = Failure(.waiting, code: "api-server-not-ready", "503")
    static let down = Failure(
        .waiting,
        code: "api-server-not-ready",
        "down",
        cause: FetchError(.transient, code: "connection-refused", "refused")
    )

    let node = FakeNode()
    let server = ScriptedServer()
    let clock = SimulatedClock()
    let runs = SharedValue<Int>()
    /// Units of a fake node start at time zero.
    let uptime = SharedValue<Duration>()
    let etcdServes = SharedValue<Bool>()
    /// The flags with which its API server refuses writes.
    let refusing = SharedValue<[String]>()
    let step: APIServerStep
    let restart: APIServerRestartStep
    let pods: StaticPods
    let recovery: PodRecovery

    init(_ name: String, _ leases: FakeTurnAPI, sandboxImage: String? = nil, machines: Int = 3) {
        let stamp = SharedValue<Int>()
        pods = StaticPods(
            node: node,
            now: {
                stamp.value = (stamp.value ?? 0) + 1
                return Date(timeIntervalSince1970: Double(stamp.value ?? 0))
            },
            uptime: { [uptime] in uptime.value ?? .seconds(3600) }
        )
        var boot = Bench.boot
        boot.instance = name
        let elapsed = clock.stopwatch()
        recovery = PodRecovery(
            pods: pods,
            logs: PodLogs(node: node),
            boot: boot,
            now: elapsed,
            isAlone: { machines == 1 },
            writes: { [pods, refusing] in
                let flag = try? await pods.handed(NodePaths.apiServerManifest)?.manifest["spec"]?["flag"]?.string
                return refusing.value?.contains(flag ?? "") == true ? .refused : .work
            },
            reachesAPI: { await leases.answers(about: name) }
        )
        let state = APIServerRestart(now: elapsed)
        step = APIServerStep(
            api: server,
            pods: pods,
            restart: state,
            sandboxImage: SandboxImage(pods: pods) { sandboxImage },
            recovery: recovery,
            etcdServes: { [etcdServes] in etcdServes.value != false }
        )
        restart = APIServerRestartStep(
            api: server,
            pods: pods,
            restart: state,
            turn: RestartTurn(turn: leases.turn, identity: name, api: server, machines: { machines }),
            recess: AddressSuspension(),
            recovery: recovery,
            runs: { [runs] in runs.value = $0 }
        )
    }

    func controllers(_ turn: RestartTurn) -> ControllerRestartStep {
        let leadership = LeadershipTrial(
            api: server,
            hostname: { turn.identity },
            date: { Date(timeIntervalSince1970: 1000) },
            now: clock.stopwatch()
        )
        return ControllerRestartStep(api: server, pods: pods, turn: turn, recovery: recovery, leadership: leadership) {
            _ in
        }
    }

    func declare(_ flag: String, _ name: String = "kube-apiserver") async {
        await declare(["metadata": ["annotations": [:]], "spec": ["flag": .string(flag)]], as: name)
    }

    func declare(_ manifest: JSONValue, as name: String) async {
        let text = String(decoding: (try? manifest.encoded()) ?? [], as: UTF8.self)
        await node.change {
            $0.putDirectory(NodePaths.manifests)
            $0.put(text, at: NodePaths.deferredManifests.appending(name + ".json"))
        }
    }

    func handed(_ name: String = "kube-apiserver") async -> JSONValue? {
        let bytes = try? await node.read(NodePaths.manifests.appending(name + ".json"))
        return bytes.flatMap { try? JSONValue(parsing: $0) }
    }

    var flag: String? { get async { await handed()?["spec"]?["flag"]?.string } }

    /// What a container of the pod that kubelet has would read at a path if it started at this moment.
    func reads(_ path: String, in name: String = "kube-apiserver") async -> String? {
        let pod = await handed(name)
        let mounts = pod?.container?["volumeMounts"]?.array ?? []
        let file = mounts.first { $0["mountPath"]?.string == path }
        let directory = mounts.first { path.hasPrefix(($0["mountPath"]?.string ?? "") + "/") }
        let machine = await node.machine
        // A read-only directory has to have the mount point.
        if directory != nil, machine.text(at: FilePath(path)) == nil { return nil }
        guard let mount = file ?? directory,
            let volume = pod?["spec"]?["volumes"]?.array?.first(where: { $0["name"] == mount["name"] }),
            let source = volume["hostPath"]?["path"]?.string, let target = mount["mountPath"]?.string
        else { return nil }
        return machine.text(at: FilePath(source + path.dropFirst(target.count)))
    }

    /// Leaves the logs of the pod that was handed over last, and shows its mirror as ready.
    func run(_ name: String = "kube-apiserver", restarts: Int = 0, error: String = "") async {
        guard var mirror = await handed(name) else { return }
        let uid = mirror["metadata"]?["uid"]?.string ?? ""
        let log = "2027-01-01T00:00:00Z stderr F \(error)\n2027-01-01T00:00:00Z stderr F goodbye\n"
        await node.change {
            $0.put(log, at: FilePath("/var/log/pods/kube-system_\(name)_\(uid)/\(name)/\(restarts).log"))
        }
        mirror["status"] = ["conditions": [["type": "Ready", "status": "True"]]]
        server.mirror.value = mirror
    }
}

/// The code of the failure with which a step ends; `nil` if it converges.
func code(_ step: any Step) async -> String? { await failure(step)?.code }

func failure(_ step: any Step) async -> Failure? {
    do {
        try await step.converge(SilentObserver())
        return nil
    } catch {
        return Failure(error, during: step.name)
    }
}

extension FakeTurnAPI {
    /// With the Nodes of the tests' control planes.
    static func controlPlanes() -> FakeTurnAPI { FakeTurnAPI(controlPlanes: ["a", "b", "other"]) }

    var turn: ControlPlaneTurn { ControlPlaneTurn(api: self) { Date(timeIntervalSince1970: 0) } }
}
