// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeAPI
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Machines
@testable import Update

/// What the CLI knows of an upgrade beforehand, and what it advises afterwards.
@Suite(.tier(.integration)) struct FatalSettingTests {
    private static let name = UpgradeScene.cluster
    private let upgrade = UpgradeScene.upgrade
    private let update = UpgradeScene.update

    private func report(in scene: UpgradeScene, _ edit: (inout AgentStatus) -> Void) async throws {
        let board = try await StatusBoard.read(of: Self.name, in: scene.bench.store)
        var status = try #require(board.report(of: "nodeup", on: UpgradeScene.controlPlane))
        edit(&status)
        try await scene.bench.report(status)
    }

    @Test(arguments: [
        ("cluster spec.kubeAPIServer.featureGates.ValidatingAdmissionPolicy=true", "1.31.4", "1.32.3"),
        (
            "cluster spec.kubeScheduler.extraArgs.feature-gates=KMSv2=true,PodHostIPs=true,AllBeta=true", "1.31.4",
            "1.32.3"
        ),
        ("cluster spec.kubelet.featureGates.StatefulSetAutoDeletePVC=false", "1.31.4", "1.32.3"),
        ("ig nodes spec.kubelet.extraConfig.featureGates.KMSv2=true", "1.31.4", "1.32.3"),
        (
            "cluster spec.kubeAPIServer.appendAdmissionPlugins=PersistentVolumeLabel,AlwaysPullImages", "1.30.1",
            "1.31.4"
        ),
        ("cluster spec.kubeAPIServer.runtimeConfig.storagemigration.k8s.io/v1alpha1=true", "1.34.3", "1.35.9"),
        ("ig nodes spec.kubelet.extraArgs.register-schedulable=true", "1.33.13", "1.34.3"),
    ])
    func aFatalChangeOfTheMinorIsRefusedWithACommandThatWorks(setting: String, old: String, new: String) async throws {
        var scene = try await UpgradeScene(old, "--etcd-version 3.5.26")
        try await scene.bench.succeed("set \(setting) --name \(Self.name)", update)
        try await scene.follow()
        await scene.refused("\(upgrade) --to \(new) --finish --yes", saying: "will not start")
        await scene.refused("\(upgrade) --kubernetes-version \(new) --finish --yes", saying: "--allow-removed-settings")
        try await scene.declare(new)
        let notes = await scene.refused(update, saying: "will not start")
        let overridden = await scene.bench.run("update cluster \(Self.name) --allow-removed-settings")
        #expect(overridden.code == 0 && overridden.notes.contains("will not start"))

        for command in notes.matches(of: /kopslite ((?:un)?set [^&\n]+)/) {
            try await scene.bench.succeed(String(command.1))
        }
        let result = await scene.bench.run(update)
        #expect(result.code == 0 && !result.notes.contains("will not start"), "\(result.text)")
    }

    @Test func aLockedGateOnlyWarnsWhileTheMinorIsEmulated() async throws {
        let scene = try await UpgradeScene("1.31.4")
        try await scene.bench.succeed(
            "set cluster \(Self.name) spec.kubeAPIServer.featureGates.StatefulSetAutoDeletePVC=false",
            update
        )
        let first = await scene.bench.run("\(upgrade) --kubernetes-version 1.32.3 --yes")
        #expect(first.code == 0 && first.notes.contains("has locked the feature gate StatefulSetAutoDeletePVC to true"))
        try await scene.bench.succeed(update)
        await scene.refused("\(upgrade) --finish --yes", saying: "StatefulSetAutoDeletePVC")
    }

    @Test func whatAMachineHasFoundKeepsTheUpgradeFromBeingFinished() async throws {
        let scene = try await UpgradeScene("1.32.4")
        try await scene.bench.succeed(
            "set cluster \(Self.name) spec.kubeAPIServer.featureGates.Own=false",
            "\(upgrade) --yes",
            update
        )
        try await scene.follow()
        try await report(in: scene) { $0.finishRefusals = ["kube-apiserver": "Own is locked"] }
        try await scene.bench.succeed("set cluster \(Self.name) spec.kubeAPIServer.extraArgs.v=3")
        await scene.refused("\(upgrade) --finish --yes", saying: "Own is locked")
        await scene.refused("\(upgrade) --to 1.33 --finish --yes", saying: "--skip-preflight")
        let advice = await scene.bench.run("validate cluster \(Self.name)").exited(2).text
        #expect(advice.contains("Own is locked") && !advice.contains("--finish"))
        try await scene.bench.succeed("\(upgrade) --finish --skip-preflight")
        try await scene.bench.succeed(
            "unset cluster \(Self.name) spec.kubeAPIServer.featureGates.Own",
            "\(upgrade) --finish --yes",
            update
        )
    }

    @Test(arguments: ["--finish", "--to 1.33.13 --finish"])
    func finishingNamesTheProgramsThatWereNotAsked(options: String) async throws {
        let scene = try await UpgradeScene("1.32.4")
        try await scene.bench.succeed("\(upgrade) --yes", update)
        try await scene.follow()
        func notes() async -> String { await scene.bench.run("\(upgrade) \(options)").exited(0).notes }
        // Such is the report of 0.5.0, whether or not its programs have run.
        let all = "kube-apiserver, kube-controller-manager, kube-scheduler on \(UpgradeScene.controlPlane)"
        #expect(await notes().contains("warning: \(all) were not asked"))
        try await report(in: scene) {
            $0.finishAcceptances = ["kube-controller-manager", "kube-scheduler"]
            $0.unaskedPrograms = ["kube-apiserver": "no loader"]
        }
        let one = await notes()
        #expect(
            one.contains("kube-apiserver on \(UpgradeScene.controlPlane) was not asked") && one.contains("no loader")
        )
        let advice = await scene.bench.run("validate cluster \(Self.name)").text
        #expect(advice.contains("kube-apiserver was not asked about its new settings: no loader"))
        try await report(in: scene) { $0.finishAcceptances?.append("kube-apiserver") }
        #expect(await !notes().contains("not asked"))
    }

    @Test func aWalkNamesThemBeforeItFinishesAnUpgrade() async throws {
        let scene = try await UpgradeScene("1.32.4")
        var lines: [String] = []
        func note(_ line: String) { lines.append(line) }
        try await scene.walk(to: "1.34.3").run(progress: note) { _ in
            try await scene.bench.succeed(update)
            try await scene.follow()
        }
        #expect(lines.count { $0.contains("were not asked") } == 1, "\(lines)")
    }

    @Test func onlyTheMarkedGenerationSkipsTheSettingsCheck() async throws {
        let scene = try await UpgradeScene("1.32.4")
        func mark() async throws -> Bool? {
            try await scene.bench.repository.generations(of: Self.name).current().manifest.skipsPreflight
        }
        try await scene.bench.succeed("\(update) --skip-preflight")
        #expect(try await mark() == true)
        #expect(try await scene.bench.repository.generations(of: Self.name).current().manifest.urgency == nil)
        try await scene.bench.succeed("set cluster \(Self.name) spec.kubelet.maxPods=50", update)
        #expect(try await mark() == nil)
    }

    /// A machine that has failed advises a revert without knowing whether there is a way back.
    @Test(arguments: [
        ["set cluster \(name) spec.kubelet.maxPods=50"], ["\(UpgradeScene.upgrade) --yes"],
        ["\(UpgradeScene.upgrade) --kubernetes-version 1.33.13 --finish --yes"],
    ])
    func whatValidateAdvisesCanBePlanned(changes: [String]) async throws {
        let scene = try await UpgradeScene("1.32.4")
        for line in changes + [update] { try await scene.bench.succeed(line) }
        try await scene.follow()
        try await report(in: scene) {
            $0.phase = .failed
            $0.failure = AgentFailure(
                code: "unit-failed",
                message: "it exits",
                hint: "run kopslite revert 1 --name \(Self.name) --yes"
            )
            $0.failure?.revertTo = 1
        }
        let text = await scene.bench.run("validate cluster \(Self.name)").exited(2).text
        #expect(!text.contains("--finish"), "nothing ends the way back while something fails")
        #expect(text.contains("kopslite revert 1") != changes[0].contains("--finish"), "\(text)")
        for command in Remedy.commands(in: text)
        where ["revert", "upgrade", "rolling-update"].contains(where: command.hasPrefix) {
            try await scene.bench.succeed(command.replacing(" --yes", with: ""))
        }
    }

    @Test func workersAreNotRolledBeforeTheControlPlanes() async throws {
        var world = try await FleetWorld(workers: 3)
        try await world.bench.edit("all", "kubernetesVersion: 1.20.2", "kubernetesVersion: 1.21.14")
        try await world.succeed("update cluster \(Fleet.cluster) --yes")
        let result = await world.run("rolling-update cluster \(Fleet.cluster) --instance-group nodes --yes")
        #expect(
            result.code == 1 && result.notes.contains("workers cannot take Kubernetes 1.21.14 before"),
            "\(result.text)"
        )
        for command in Remedy.commands(in: result.notes) { try await world.succeed(command) }
        try await world.succeed("rolling-update cluster \(Fleet.cluster) --instance-group nodes --yes")
    }

    @Test func aServerThatCannotBeReadIsNeverTakenForUnused() throws {
        let metrics = """
            # HELP apiserver_requested_deprecated_apis Gauge
            apiserver_requested_deprecated_apis{group="flow.k8s.io",removed_release="1.32",resource="schemas",subresource="",version="v1beta3"} 1
            apiserver_requested_deprecated_apis{group="later.k8s.io",removed_release="1.33",resource="others",subresource="",version="v1"} 1
            apiserver_requested_deprecated_apis{group="",removed_release="",resource="componentstatuses",subresource="",version="v1"} 1
            process_start_time_seconds 1.7e+09
            """
        #expect(RemovedAPIUse.Count(metrics: "<html>") == nil)
        let count = try #require(RemovedAPIUse.Count(metrics: metrics))
        let use = RemovedAPIUse(["a": .success(count), "b": .failure(CommandFailure("it is down"))], before: 32)
        #expect(
            use.warnings == [
                "it is not known whether b has served APIs that Kubernetes 1.32 removes: it is down",
                "Kubernetes 1.32 removes schemas of flow.k8s.io/v1beta3, which was requested from a since 2023-11-14T22:13:20Z;"
                    + " move its clients to a newer version",
            ]
        )
    }
}
