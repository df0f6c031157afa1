// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import KubeAPI
import NodeBuilders
import NodeOS
import NodeTesting
import SystemPackage
import Testing
import Turns

@testable import Protokube
@testable import TurnTesting

/// A control plane keeps the manifests that have worked, and goes back to them.
@Suite struct PodRollbackTests {
    private let leases = FakeTurnAPI.controlPlanes()
    private static let rolledBack = "control-plane-rolled-back"

    private static func manifest(_ flag: String, image: String = "v1.34.3", policy: String? = nil) -> JSONValue {
        let container: JSONValue = [
            "image": .string("registry:5000/kube-apiserver:\(image)"), "command": [.string(flag)],
            "volumeMounts": policy == nil ? [] : [["name": "policy", "mountPath": "/srv/policy"]],
        ]
        let volume: JSONValue = ["name": "policy", "hostPath": ["path": "/srv/policy", "type": "File"]]
        let startedWith = policy.map { "policy \(Array($0.utf8).sha256.prefix(12))" } ?? ""
        return [
            "metadata": ["annotations": ["kopslite.io/started-with": .string(startedWith)]],
            "spec": ["flag": .string(flag), "containers": [container], "volumes": policy == nil ? [] : [volume]],
        ]
    }

    /// A machine whose API server works with the flag `old`.
    private func working(_ name: String, machines: Int = 3, policy: String? = nil) async -> PodMachine {
        let machine = PodMachine(name, leases, machines: machines)
        if let policy { await machine.node.change { $0.put(policy, at: "/srv/policy") } }
        await machine.declare(Self.manifest("old", policy: policy), as: "kube-apiserver")
        _ = await code(machine.step)
        await machine.run()
        #expect(await code(machine.restart) == nil)
        return machine
    }

    /// Lets the API server that kubelet has exit twice, and returns what the machine reports.
    private func crash(_ machine: PodMachine, _ error: String = "Error: unknown flag") async -> Failure? {
        machine.server.answer(PodMachine.down)
        _ = await code(machine.step)
        await machine.run(restarts: 2, error: error)
        return await failure(machine.step)
    }

    private func fail(_ machine: PodMachine, with manifest: JSONValue = manifest("fatal")) async -> Failure? {
        await machine.declare(manifest, as: "kube-apiserver")
        #expect(await code(machine.restart) == "api-server-restarts")
        return await crash(machine)
    }

    @Test(arguments: [1, 3]) func aFatalFlagIsTakenBackAndNamed(machines: Int) async throws {
        let machine = await working("a", machines: machines)
        #expect(await fail(machine)?.message.contains("Error: unknown flag; the machine has gone back") == true)
        #expect(await machine.flag == "old")
        machine.server.answer(nil)
        await machine.run()
        #expect(await code(machine.restart) == Self.rolledBack)
        #expect(await machine.flag == "old")
        #expect(!machine.restart.recess.isUnderWay && leases.holder ?? "" == "", "other purposes may have the turn")
        #expect(try await leases.turn.state().failures.map(\.machine) == (machines > 1 ? ["a"] : []))
        await machine.declare(Self.manifest("old"), as: "kube-apiserver")
        #expect(await code(machine.restart) == nil)
        #expect(try await leases.turn.state().failures.isEmpty)
    }

    @Test(arguments: ["v1.34.3", "v1.35.0"]) func aMachineBootsWithWhatHasWorked(image: String) async throws {
        let machine = await working("a")
        await machine.declare(Self.manifest("fatal", image: image), as: "kube-apiserver")
        try await machine.pods.take(NodePaths.apiServerManifest)
        machine.server.answer(PodMachine.down)
        for _ in 0..<3 { _ = await code(machine.step) }
        #expect(await machine.flag == "old")
    }

    @Test func aFailedChangeStaysBlockedWhenItsMachineIsDeleted() async {
        let first = await working("a")
        let second = await working("b")
        _ = await fail(first)
        await second.declare(Self.manifest("fatal"), as: "kube-apiserver")
        #expect(await code(second.restart) == "api-server-turn")
        leases.remove("a")
        #expect(await code(second.restart) == "control-plane-change-blocked")
        await second.declare(Self.manifest("corrected"), as: "kube-apiserver")
        #expect(await code(second.restart) == "api-server-restarts")
    }

    @Test func theOperatorsFilesGoBackWithTheManifest() async throws {
        let machine = await working("a", policy: "good")
        await machine.node.change { $0.put("bad", at: "/srv/policy") }
        _ = await fail(machine, with: Self.manifest("old", policy: "bad"))
        let path = try #require(await machine.handed()?["spec"]?["volumes"]?.array?.first?["hostPath"]?["path"]?.string)
        #expect(await machine.node.machine.text(at: FilePath(path)) == "good")
    }

    @Test(arguments: [
        (manifest("fatal", image: "v1.35.0"), "another minor release"),
        (manifest("--encryption-provider-config=/srv/keys"), "another --encryption-provider-config"),
    ])
    func nothingGoesBackAcrossAStepOfStoredData(manifest: JSONValue, step: String) async {
        let machine = await working("a")
        let failure = await fail(machine, with: manifest)
        #expect(failure?.code == "static-pod-failed" && failure?.message.contains(step) == true)
        #expect(await machine.flag != "old")
    }

    @Test func aPatchReleaseGoesBack() async {
        let machine = await working("a")
        #expect(await fail(machine, with: Self.manifest("fatal", image: "v1.34.4"))?.code == Self.rolledBack)
    }

    @Test func ifTheWayBackFailsTooBothErrorsAreReportedAndNothingMoreIsTried() async {
        let machine = await working("a")
        _ = await fail(machine)
        let handed = await machine.handed()
        let message = await crash(machine, "Error: no such file")?.message ?? ""
        #expect(["unknown flag", "stopped trying", "no such file"].allSatisfy(message.contains), "\(message)")
        _ = await code(machine.step)
        #expect(await machine.handed() == handed)
    }

    @Test func aManifestThatHasStoppedWorkingGivesWayToTheDeclaredOne() async {
        let machine = await working("a")
        await machine.declare(Self.manifest("remedy"), as: "kube-apiserver")
        _ = await crash(machine)
        #expect(await machine.flag == "remedy")
    }

    @Test func exitsWithoutEtcdAreNotBlamedOnTheManifest() async {
        let machine = await working("a")
        machine.etcdServes.value = false
        _ = await fail(machine)
        let handed = await machine.handed()
        machine.etcdServes.value = true
        _ = await code(machine.step)
        #expect(await machine.flag == "fatal")
        #expect(await machine.handed() != handed, "its back-off ends")
    }

    @Test(arguments: [true, false]) func onlyATrialHasADeadline(isOnTrial: Bool) async {
        let machine = await working("a")
        if isOnTrial {
            await machine.declare(Self.manifest("new"), as: "kube-apiserver")
            _ = await code(machine.restart)
        }
        await machine.run()
        let handed = await machine.handed()
        machine.server.answer(PodMachine.silent)
        for _ in 0..<40 {
            _ = await code(machine.step)
            machine.clock.advance(by: .seconds(10))
        }
        #expect(await machine.flag == "old")
        #expect(await (machine.handed() == handed) != isOnTrial)
    }

    /// Lets time pass in which kubelet runs whatever it is handed, and returns the last failure of the restart.
    @discardableResult
    private func serve(_ machine: PodMachine, for seconds: Int) async -> Failure? {
        var last: Failure?
        for _ in 0..<seconds / 5 {
            await machine.run()
            last = await failure(machine.restart)
            machine.clock.advance(by: .seconds(5))
        }
        return last
    }

    @Test(arguments: [1, 3]) func aServerThatRefusesWritesGoesBack(machines: Int) async throws {
        let machine = await working("a", machines: machines)
        machine.refusing.value = ["deny"]
        await machine.declare(Self.manifest("deny"), as: "kube-apiserver")
        #expect(await serve(machine, for: 60)?.message.contains("takes no writes; the machine has gone back") == true)
        #expect(await machine.flag == "old")
    }

    @Test(arguments: [true, false]) func writesThatFailWithoutTheChangeBlameNothing(failedBefore: Bool) async throws {
        let machine = await working("a", machines: 1)
        machine.refusing.value = failedBefore ? ["old", "new"] : ["new"]
        await machine.declare(Self.manifest("new"), as: "kube-apiserver")
        await serve(machine, for: 10)
        machine.refusing.value = ["old", "new"]
        #expect(await serve(machine, for: 90) == nil)
        #expect(await machine.flag == "new")
        #expect(try await machine.pods.working.read(NodePaths.apiServerManifest)?.manifest == Self.manifest("old"))
        #expect(try await StaticPodRecords(node: machine.node).hasPassed(NodePaths.apiServerManifest))
    }

    @Test(arguments: [true, false]) func whileNoServerTakesWritesOnlyALaterManifestNeedsNoTurn(
        wasWaiting: Bool
    ) async throws {
        let machine = await working("a")
        await machine.declare(Self.manifest("new"), as: "kube-apiserver")
        if wasWaiting {
            _ = try await leases.turn.take(for: .etcd, on: "b", at: "")
            await serve(machine, for: 5)
            try await leases.turn.giveBack(.etcd, on: "b")
        }
        machine.refusing.value = ["old"]
        leases.failWrites(with: KubeError(code: 403, reason: "Forbidden", message: "denied"))
        await serve(machine, for: 50)
        #expect(await machine.flag == "old")
        await serve(machine, for: 20)
        #expect(await machine.flag == (wasWaiting ? "old" : "new"))
        await machine.node.change { $0.put("", at: NodePaths.urgentTrial) }
        await serve(machine, for: 5)
        #expect(await machine.flag == "new")
    }

    @Test func aServerThatNeverGetsReadyTakesACorrection() async {
        let machine = await working("a")
        await machine.declare(Self.manifest("remedy"), as: "kube-apiserver")
        machine.server.answer(PodMachine.silent)
        machine.clock.advance(by: .seconds(60))
        for _ in 0..<32 {
            _ = await code(machine.step)
            machine.clock.advance(by: .seconds(10))
        }
        #expect(await machine.flag == "remedy")
    }

    @Test func aPortThatTheFormerContainerHoldsIsNoFaultAtFirst() async throws {
        let machine = await working("a")
        let error = "Error: listen tcp :443: bind: address already in use"
        await machine.declare(Self.manifest("new"), as: "kube-apiserver")
        _ = await code(machine.restart)
        #expect(await crash(machine, error)?.code != Self.rolledBack)
        await machine.run(restarts: 5, error: error)
        #expect(await code(machine.step) == Self.rolledBack)
    }

    @Test func aDamagedWayBackIsReportedAndWrittenAnew() async throws {
        let machine = await working("a")
        let path = NodePaths.workingManifests.appending(NodePaths.apiServerManifest)
        await machine.node.change { $0.put("{", at: path) }
        await machine.declare(Self.manifest("fatal"), as: "kube-apiserver")
        #expect(await serve(machine, for: 15)?.code == "way-back-damaged")
        #expect(await machine.flag == "old", "no trial begins without a way back")
        await serve(machine, for: 15)
        #expect(await crash(machine)?.code == Self.rolledBack)
        await machine.node.change { $0.put("{", at: path) }
        _ = await code(machine.step)
        #expect(await crash(machine)?.message.contains("is damaged") == true)
    }

    @Test func aStandbyThatWasDownNeedNotLead() async throws {
        let pod = "kube-controller-manager"
        let machine = PodMachine("a", leases)
        let step = machine.controllers(
            RestartTurn(subject: .controllers, turn: leases.turn, identity: "a", api: machine.server) { 3 }
        )
        await machine.declare("wrong", pod)
        try await machine.pods.start(pod + ".json")
        await machine.declare("corrected", pod)
        #expect(await code(step) == "controller-restarts")
        await machine.run(pod)
        machine.server.lease.value = ["spec": ["holderIdentity": "b_1"]]
        #expect(await code(step) == nil)
    }

    @Test(arguments: [true, false]) func kubeletIsRestartedOnceIfItIgnoresAManifest(ignores: Bool) async {
        let machine = await working("a")
        await machine.node.change {
            $0.put("[Service]", at: "/etc/systemd/system/kubelet.service")
            $0.units["kubelet.service", default: .init()].isActive = true
        }
        _ = await fail(machine)
        if !ignores { await machine.run() }
        for _ in 0..<10 {
            _ = await code(machine.step)
            machine.clock.advance(by: .seconds(10))
        }
        #expect(await machine.node.effects.count { $0.contains("kubelet.service") } == (ignores ? 1 : 0))
    }

    @Test(arguments: [true, false]) func aControllerManagerHasToLeadBeforeOthersFollow(failsAsLeader: Bool) async throws
    {
        let pod = "kube-controller-manager"
        let machine = PodMachine("a", leases)
        let step = machine.controllers(
            RestartTurn(subject: .controllers, turn: leases.turn, identity: "a", api: machine.server) { 3 }
        )
        func lead(_ holder: String, for seconds: Int) {
            let spec: JSONValue = [
                "holderIdentity": .string(holder), "acquireTime": "2027-01-01T00:00:10.000000Z",
                "renewTime": .string("2027-01-01T00:00:\(10 + seconds).000000Z"),
            ]
            machine.server.lease.value = ["spec": spec]
        }
        await machine.declare("old", pod)
        try await machine.pods.start(pod + ".json")
        await machine.run(pod)
        await machine.declare("new", pod)
        lead("b_1", for: 40)
        #expect(await code(step) == "controller-restarts")
        await machine.run(pod)
        #expect(await code(step) == "controller-on-trial")
        #expect(machine.server.lease.value?["spec"]?["holderIdentity"] == "kopslite-handover")
        lead("a_2", for: 2)
        #expect(await code(step) == "controller-on-trial")
        if failsAsLeader {
            await machine.run(pod, restarts: 1, error: "Error starting controllers")
        } else {
            lead("a_2", for: 14)
        }
        #expect(await code(step) == (failsAsLeader ? Self.rolledBack : nil))
        #expect(try await leases.turn.state().isUnfinished(.controllers, on: "a") == failsAsLeader)
        #expect(await machine.handed(pod)?["spec"]?["flag"]?.string == (failsAsLeader ? "old" : "new"))
    }

    @Test func aSuccessorHasToLeadBeforeItUnblocksAChange() async throws {
        let pod = "kube-controller-manager"
        let machine = PodMachine("a", leases)
        let step = machine.controllers(
            RestartTurn(subject: .controllers, turn: leases.turn, identity: "a", api: machine.server) { 3 }
        )
        await machine.declare("new", pod)
        try await machine.pods.start(pod + ".json")
        await machine.run(pod)
        #expect(await code(step) == nil)
        let change = try await machine.recovery.change(of: [pod + ".json"])
        _ = try await leases.turn.take(for: .controllers, on: "gone", at: "", change: change)
        var codes: Set<String?> = []
        for _ in 0..<13 {
            machine.server.lease.value = ["spec": ["holderIdentity": "b_1"]]
            codes.insert(await code(step))
            machine.clock.advance(by: .seconds(30))
        }
        #expect(codes == ["controller-on-trial", "static-pod-failed"] && leases.holder == "gone")
    }
}
