// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

@Suite("patch releases") struct PatchReleaseTests {
    private let upgrade = UpgradeScene.upgrade
    private let newest = KubernetesVersion.standard.description

    /// A cluster with an early release of each program, and a group with a runc of its own.
    private func outdated(_ kubernetes: String) async throws -> UpgradeScene {
        let options = [
            "--etcd-version 3.5.26", "--set spec.containerd.version=2.2.0", "--set spec.containerd.runc.version=v1.2.0",
            "--set metadata.annotations.\(Cluster.cniPluginsAnnotation)=1.9.0",
        ]
        let scene = try await UpgradeScene(kubernetes, options.joined(separator: " "))
        try await scene.bench.succeed("set ig nodes --name \(UpgradeScene.cluster) spec.containerd.runc.version=1.3.0")
        return scene
    }

    /// The programs' releases in the specs, with the group's last.
    private func releases(in scene: UpgradeScene) async throws -> [String?] {
        let cluster = try await scene.bench.repository.resolved(UpgradeScene.cluster)
        let runtime = cluster.cluster.spec.containerd
        let own = cluster.groups.first { $0.metadata.name == "nodes" }?.spec.containerd
        return [
            runtime?.release?.number, runtime?.runc?.number, cluster.cluster.cniPlugins, cluster.etcd.version,
            own?.runc?.number,
        ]
    }

    private let early: [String?] = ["2.2.0", "1.2.0", "1.9.0", "3.5.26", "1.3.0"]
    private var patched: [String?] {
        let programs: [CurrentRelease] = [.containerd, .runc, .cniPlugins, .etcd, .runc]
        return zip(programs, early).map { $0.patch(after: $1 ?? "") }
    }

    @Test(arguments: CurrentRelease.allCases)
    func aPatchIsTheLastOfItsMinorAndNeverOlder(program: CurrentRelease) {
        for major in 1...3 {
            for minor in 0...12 {
                let first = KubernetesVersion(major: major, minor: minor, patch: 0)
                #expect(program.patch(after: "\(major).\(minor).999") == nil)
                guard let patch = program.patch(after: first.description) else { continue }
                #expect(patch.hasPrefix("\(major).\(minor).") && program.patch(after: patch) == nil)
            }
        }
        #expect(program.patch(after: program.version + "-rc.1") == program.version)
    }

    @Test func onlyAConfirmedUpgradeDeclaresThemAndOnlyOnce() async throws {
        let scene = try await outdated(newest)
        let table = try await scene.bench.succeed(upgrade)
        #expect(table.contains("InstanceGroup/nodes") && table.contains("no way back to etcd 3.5.26"), "\(table)")
        #expect(await scene.bench.run(upgrade, "--to", newest).exited(0).notes.contains("only without --to"))
        try await scene.bench.succeed(UpgradeScene.update)
        #expect(try await releases(in: scene) == early)

        try await scene.bench.succeed("\(upgrade) --yes", UpgradeScene.update)
        #expect(try await releases(in: scene) == patched)
        #expect(await scene.bench.run(upgrade).exited(0).notes.hasSuffix("No upgrade required\n"))
    }

    @Test func aMissingOneHoldsUpNoOtherAndIsNamed() async throws {
        var scene = try await outdated(newest)
        var expected = patched
        let missing = try #require(CurrentRelease.containerd.patch(after: "2.2.0"))
        expected[0] = early[0]
        scene.bench.fileRepository.lacking = ["/containerd/v\(missing)/"]
        try await scene.bench.succeed("\(upgrade) --yes")
        #expect(try await releases(in: scene) == expected)
        let notes = await scene.bench.run(upgrade).exited(0).notes
        #expect(notes.hasSuffix("Cannot upgrade until the files of containerd \(missing) can be had\n"), "\(notes)")
    }

    @Test(arguments: ["--channel none", "--kubernetes-version 1.34.4", "--finish"])
    func whoeverNamesReleasesGetsNoOthers(options: String) async throws {
        let scene = try await outdated("1.34.3")
        try await scene.bench.succeed("\(upgrade) \(options) --yes")
        #expect(try await releases(in: scene) == early)
    }

    @Test(arguments: [("--yes", true), ("--kubernetes-version 1.34 --yes", false)])
    func etcdWaitsForTheEndOfAnEmulation(options: String, emulates: Bool) async throws {
        let scene = try await outdated("1.34.3")
        var expected = patched
        if emulates { expected[3] = early[3] }
        try await scene.bench.succeed("\(upgrade) \(options)")
        #expect(try await releases(in: scene) == expected)
    }

    @Test func aFileOfTheOperatorsOwnStays() async throws {
        let file = "--set spec.containerd.packages"
        let scene = try await UpgradeScene(
            newest,
            "--set spec.containerd.version=2.2.0 \(file).urlAmd64=https://example.com/c.tar.gz"
                + " \(file).hashAmd64=\(String(repeating: "a", count: 64))"
        )
        try await scene.bench.succeed("\(upgrade) --yes")
        let found = try await releases(in: scene)
        #expect(found[0] == "2.2.0")
    }

    @Test(arguments: [("2.3.99", false), ("1.7.0", false), ("2.4.0", true), ("3.0.0", true)])
    func anUnknownContainerdGetsAWarning(version: String, warns: Bool) async {
        let result = await Bench().run(
            "create cluster \(UpgradeScene.cluster) --kubernetes-version 1.34.3 --file-repository \(RepositoryHTTP.url)"
                + " --set spec.containerd.version=\(version) --yes"
        )
        #expect(result.code == 0 && result.notes.contains("newer than this kopslite knows") == warns, "\(result.text)")
    }
}
