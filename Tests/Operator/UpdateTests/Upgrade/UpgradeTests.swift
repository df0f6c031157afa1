// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import LocalProvider
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import EtcdManager
@testable import EtcdRecords
@testable import KopsLite
@testable import Machines
@testable import Specs
@testable import Update

private let upgrade = UpgradeScene.upgrade
private let update = UpgradeScene.update
private func silent(_: String) {}

@Suite("upgrade cluster", .tier(.integration)) struct UpgradeTests {
    @Test("only the spec changes, with what the next minor needs, and only once") func declaration() async throws {
        let scene = try await UpgradeScene("1.23.5")
        let text = await scene.transcript(upgrade, "\(upgrade) --yes", "\(upgrade) --yes")
        try expectGolden(text, "upgrade.txt")
        #expect(try await scene.published().number == 1)
        let declared = try await scene.declared()
        #expect(declared.kubernetes.description == "1.24.17" && declared.runtime == .containerd)
    }

    @Test("a file repository with one release allows no upgrade") func singleRelease() async throws {
        var scene = try await UpgradeScene("1.20.2")
        scene.bench.fileRepository.lacking = ["v1.21."]
        #expect(try await scene.bench.succeed(upgrade).contains("1.20.2\t1.20.15"))
        scene.bench.fileRepository.lacking.append("v1.20.15")
        let result = await scene.bench.run(upgrade, "--yes")
        #expect(result.code == 0 && result.output.isEmpty && !result.notes.contains("No upgrade required"))
        #expect(result.notes.hasSuffix("the file repository has the files of Kubernetes 1.21.14 or 1.20.15\n"))
        #expect(result.notes.contains("recommends Kubernetes 1.21.14, but the file repository lacks"))
        #expect(try await scene.bench.succeed(update) == "No changes need to be applied\n")
    }

    @Test("a pre-release has its own files, and leads to the releases of its minor") func prerelease() async throws {
        let scene = try await UpgradeScene("1.36.0-rc.1")
        let published = try await scene.published()
        let versions = try #require(ClusterVersions(published))
        #expect(versions.kubernetes.description == "1.36.0-rc.1" && versions.emulated == nil)
        let sources: [String] = published.nodes.values.flatMap { $0.assets["kubelet"]?.sources ?? [] }
        #expect(!sources.isEmpty && sources.allSatisfy { $0.hasSuffix("/v1.36.0-rc.1/bin/linux/amd64/kubelet") })
        await scene.refused("\(upgrade) --to 1.36.0-beta.2", saying: "is older than 1.36.0-rc.1")
        await scene.refused("\(upgrade) --to 1.36.0-rc", saying: "is not a release")
        try await scene.bench.succeed("\(upgrade) --kubernetes-version 1.36 --yes")
        #expect(try await scene.declared().kubernetes == Channel.stable.release(ofMinor: 36))
    }

    @Test("a declared jump is refused as by update, and its steps start from what is published")
    func declaredJump() async throws {
        var scene = try await UpgradeScene("1.30.1")
        try await scene.declare("1.33.13")
        for line in [upgrade, "\(upgrade) --yes", update] {
            await scene.refused(line, saying: "step by step: kopslite \(upgrade) --to 1.33.13 --yes")
        }
        #expect(try await scene.walk(to: "1.33.13").steps.first?.old.kubernetes.description == "1.30.1")
    }

    @Test func thePathFromTheFirstMinorToTheLast() async throws {
        let scene = try await UpgradeScene("1.20.2")
        let writes = await scene.bench.store.count
        try expectGolden(await scene.transcript("\(upgrade) --to 1.36"), "upgrade-path.txt")
        #expect(await scene.bench.store.count == writes)
    }

    @Test("a walk that is interrupted before and after every publication takes each step once")
    func interruptions() async throws {
        struct Interruption: Error {}
        let scene = try await UpgradeScene("1.30.1")
        let planned = try await scene.walk(to: "1.33").steps.map(\.new)
        var (declared, published, followed) = ([ClusterVersions](), [ClusterVersions](), [try await scene.declared()])
        var isDone = false
        for _ in 0...(2 * planned.count) {
            do {
                try await scene.walk(to: "1.33").run(progress: silent) { cluster in
                    let versions = ClusterVersions(cluster)
                    guard versions != followed.last else { return }
                    if declared.last != versions {
                        declared.append(versions)
                        throw Interruption()
                    }
                    if published.last != versions {
                        try await scene.bench.succeed(update)
                        published.append(versions)
                        throw Interruption()
                    }
                    try await scene.follow()
                    followed.append(versions)
                }
                isDone = true
            } catch is Interruption {}
        }
        #expect(isDone && planned.count == 5 && declared == planned && Array(followed.dropFirst()) == planned)
        #expect(try await ClusterVersions(scene.published()) == planned.last)
    }

    @Test("a walk stops when somebody else changes the versions") func twoOperators() async throws {
        var scene = try await UpgradeScene("1.20.2")
        let walk = try await scene.walk(to: "1.22")
        try await scene.declare("1.20.3")
        await #expect(throws: CommandFailure.self) { try await walk.run(progress: silent) { _ in } }
        #expect(try await scene.declared().kubernetes.description == "1.20.3")
    }

    @Test("a minor is not declared before etcd's members run the release that it needs") func slowEtcd() async throws {
        var scene = try await UpgradeScene("1.30.1")
        let place = EtcdPlace(UpgradeScene.cluster, "main", in: scene.bench.authenticated)
        var record = ClusterRecord(
            clusterName: UpgradeScene.cluster,
            etcdCluster: "main",
            id: "0123",
            founder: "a",
            begun: "2023-11-14T22:00:00Z"
        )
        record.release = "3.4.23"
        try await place.registers.write(record, to: .record, replacing: nil)
        let events = Bench.Recorder()
        scene.bench.clock = TestClock { _ in
            events.add("etcd is done")
            _ = try? await place.registers.change(.record) { $0?.release = "3.5.26" }
        }
        try await scene.walk(to: "1.31").run(progress: silent) { events.add($0.kubernetesVersion.description) }
        #expect(events.all == ["1.30.1", "1.30.1", "etcd is done", "1.31.14"])
    }

    @Test("the command rolls every step out before it takes the next") func command() async throws {
        let world = try await FleetWorld(workers: 2)
        try await world.succeed("\(upgrade) --to 1.24 --yes")
        let worker = await world.fleet.log.filter { $0.hasSuffix("nodes-2") }.map { $0.prefix { $0 != " " } }
        #expect(worker.count { $0 == "apply" } == 4 && worker.count { $0 == "launch" } == 1, "\(worker)")
        #expect(await world.fleet.machines.values.allSatisfy { $0.config?.kubernetesVersion.hasPrefix("1.24") == true })
        try await world.expectTidy(workers: 2)
    }

    @Test("only the control plane is new until the upgrade is finished, which ends the way back")
    func emulation() async throws {
        let scene = try await UpgradeScene("1.32.4")
        let before = try await scene.published().nodes
        let revert = "revert 1 --name \(UpgradeScene.cluster) --yes"
        try await scene.bench.succeed("\(upgrade) --yes", update)
        try await scene.follow()
        let during = try await scene.published().nodes
        let control = try #require(during["control-plane-local-a"])
        #expect(during["nodes"] == before["nodes"])
        #expect(
            control.kubernetesVersion == "1.32.4" && control.assets["kubelet"] == before["nodes"]?.assets["kubelet"]
        )
        for name in ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] {
            #expect(control.flags[name]?["emulated-version"] == "1.32")
            #expect(control.assets[name]?.image == "registry.k8s.io/\(name)-amd64:v1.33.13")
        }
        #expect(control.flags.values.count { $0["emulated-version"] != nil } == 3)
        #expect(
            await scene.bench.run("validate cluster \(UpgradeScene.cluster)").exited(2).text.contains(
                "still emulates 1.32"
            )
        )
        #expect(await scene.bench.run(upgrade).exited(0).notes.contains("No upgrade required"))
        await scene.refused("\(upgrade) --kubernetes-version 1.34.3 --yes", saying: "cannot skip a minor release")

        try await scene.bench.succeed(revert)
        #expect(try await scene.published().nodes == before)

        try await scene.bench.succeed("\(upgrade) --yes", update)
        let finished = try await scene.bench.succeed("\(upgrade) --finish --yes")
        #expect(finished.contains("There is no way back to Kubernetes 1.32.4"))
        try await scene.bench.succeed(update)
        try await scene.follow()
        for config in try await scene.published().nodes.values {
            #expect(config.kubernetesVersion == "1.33.13" && config.flags["kube-apiserver"]?["emulated-version"] == nil)
        }
        await scene.refused(revert, saying: "cannot go back")
        await scene.refused("revert 2 --name \(UpgradeScene.cluster) --yes", saying: "cannot go back")
        await scene.refused("\(upgrade) --to 1.32.4 --yes", saying: "is older than 1.33.13")
    }

    @Test(arguments: [("1.31.2", "1.30.1"), ("1.33.0", "1.31.2"), ("1.33.0", "1.33.0"), ("1.33.0", "1.32")])
    func impossibleEmulation(version: String, emulated: String) throws {
        var draft = ClusterDraft(name: UpgradeScene.cluster, cloud: LocalProvider())
        draft.kubernetesVersion = try #require(KubernetesVersion(version))
        var cluster = draft.cluster
        cluster.metadata.annotations[Cluster.emulatedVersionAnnotation] = emulated
        let errors = ClusterCheck(cluster: cluster, groups: draft.groups, store: nil).all()
        #expect("\(errors)".contains("Kubernetes \(version) cannot emulate"))
    }

    @Test("a spec without etcd clusters gets them with their release") func impliedEtcd() async throws {
        var draft = ClusterDraft(name: UpgradeScene.cluster, cloud: LocalProvider())
        draft.kubernetesVersion = KubernetesVersion(major: 1, minor: 30, patch: 1)
        draft.fileRepository = RepositoryHTTP.url
        var cluster = draft.cluster
        cluster.spec.etcdClusters = []
        let bench = Bench()
        let objects = [APIObject.cluster(cluster)] + draft.groups.map(APIObject.instanceGroup)
        _ = try await Declaration(clusterName: UpgradeScene.cluster, objects: objects)
            .create(in: bench.authenticated, now: bench.now)
        try await bench.succeed("\(upgrade) --kubernetes-version 1.36.1 --yes")
        let resolved = try await bench.repository.resolved(UpgradeScene.cluster)
        #expect(resolved.etcdClusters.map(\.version) == ["3.5.26"] && resolved.servedVersion.description == "1.36.1")
    }

    private static let kopsChannel = """
        spec:
          images:
          - {name: example/debian, providerID: aws, kubernetesVersion: ">=1.20.0"}
          cluster: {kubernetesVersion: v1.5.8, networking: {kubenet: {}}}
          kubernetesVersions:
          - {range: ">=1.22.0-alpha.1", recommendedVersion: 1.22.0-beta.1}
          - {range: ">=1.21.0", recommendedVersion: 1.21.7, requiredVersion: 1.21.0}
          - {range: "<1.21.0", recommendedVersion: 1.20.9, requiredVersion: 1.20.5}
          kopsVersions:
          - {range: ">=1.21.0-alpha.1", recommendedVersion: "1.21.4", kubernetesVersion: 1.21.7}
        """

    @Test("kops' channel files are read from anywhere") func channels() async throws {
        var scene = try await UpgradeScene("1.20.2")
        scene.bench.files["/srv/c.yaml"] = Self.kopsChannel
        for url in ["https://example.com/c", ChannelReader.kopsChannels + "alpha"] {
            scene.bench.fileRepository.elsewhere[url] = Self.kopsChannel
        }
        for location in ["/srv/c.yaml", "file:///srv/c.yaml", "https://example.com/c", "alpha"] {
            let result = await scene.bench.run("\(upgrade) --channel \(location) --yes").exited(0)
            #expect(result.output.contains(location) && result.notes.contains("requires Kubernetes 1.20.5"))
            #expect(try await scene.declared().kubernetes.description == "1.21.7")
        }
        await scene.refused(
            "\(upgrade) --to 1.22",
            saying: "the channel alpha recommends no release of Kubernetes 1.22"
        )
    }

    @Test(arguments: [
        (">=1.20.0", true), (">1.20.2", false), (">1.20.2-rc.1", true), ("<=1.20.2-rc.1", false), ("1.20.2", true),
        (">= 1.19.0 <1.20.2", false), ("<1.20.0 || =1.20.2", true), ("!=1.20.2", false), ("", true),
    ])
    func ranges(text: String, isInside: Bool) throws {
        let release = try #require(KubernetesVersion("1.20.2"))
        #expect(VersionRange(text)?.contains(release) == isInside)
    }

    @Test func badInput() async throws {
        var scene = try await UpgradeScene("1.21.5")
        scene.bench.fileRepository.lacking = ["v1.22.99", "v1.23."]
        scene.bench.files = [
            "./cluster": "kind: Cluster", "./broken": "a: [",
            "./range": "spec: {kubernetesVersions: [{range: '~1.2'}]}",
            "./version": "spec: {kubernetesVersions: [{recommendedVersion: 1.21}]}",
        ]
        let writes = await scene.bench.store.count
        var text = ""
        for options in [
            "--to latest", "--to 1.99", "--to 1.20", "--to 1.21.4", "--to 1.25",
            "--to 1.22 --kubernetes-version 1.22.1",
            "--kubernetes-version 1.20.2", "--kubernetes-version 1.22.99", "--kubernetes-version 1.24.1",
            "--channel none --to 1.22", "--channel beta", "--channel s3://a/b", "--channel ./missing",
            "--channel ./cluster", "--channel ./broken", "--channel ./range", "--channel ./version",
        ] {
            text += await scene.transcript("\(upgrade) \(options) --yes")
        }
        try expectGolden(text, "upgrade-bad-input.txt")
        #expect(await scene.bench.store.count == writes)
    }
}
