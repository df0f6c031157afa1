// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import Machines
@testable import Update
@testable import Validation

private let update = UpgradeScene.update
private let revert = "revert 1 --name \(UpgradeScene.cluster) --yes"

@Suite("version rules") struct VersionRuleTests {
    /// The minors of each component that the published skew policy supports beside an API server.
    private static let policy: [(apiServer: Int, node: [Int], controller: [Int], peer: [Int])] = [
        (22, [20, 21, 22], [21, 22], [21, 22, 23]),
        (23, [21, 22, 23], [22, 23], [22, 23, 24]),
        (26, [24, 25, 26], [25, 26], [25, 26, 27]),
        (27, [25, 26, 27], [26, 27], [26, 27, 28]),
        (28, [25, 26, 27, 28], [27, 28], [27, 28, 29]),
        (36, [33, 34, 35, 36], [35, 36], [35, 36, 37]),
        (37, [34, 35, 36, 37], [36, 37], [36, 37, 38]),
        (38, [35, 36, 37, 38], [37, 38], [37, 38]),
    ]

    @Test("the skew is that of the published policy") func skew() {
        for row in Self.policy {
            let expected: [Component: [Int]] = [
                .kubelet: row.node, .proxy: row.node, .controllerManager: row.controller, .scheduler: row.controller,
                .apiServer: row.peer,
            ]
            for component in Component.allCases {
                let allowed = KubernetesVersion.supportedMinors.filter {
                    VersionPolicy.apiServers(for: component, minor: $0).contains(row.apiServer)
                }
                #expect(allowed == expected[component], "\(component) beside 1.\(row.apiServer)")
            }
        }
    }

    @Test(arguments: [
        (20, "3.4.23", true), (30, "3.4.23", true), (31, "3.4.23", false), (31, "3.5.10", false), (33, "3.5.11", true),
        (34, "3.5.23", false), (36, "3.5.24", true), (36, "3.6.4", true),
    ])
    func etcd(minor: Int, etcd: String, isAccepted: Bool) {
        #expect(VersionPolicy.of(minor: minor).accepts(etcd: etcd) == isAccepted)
    }

    @Test("every path between two minors keeps every rule, and changes one thing at a time") func paths() throws {
        let minors = KubernetesVersion.supportedMinors
        for first in minors {
            let release = KubernetesVersion(major: 1, minor: first, patch: 0)
            var path = UpgradePath(
                from: ClusterVersions(kubernetes: release, etcd: "3.4.23", runtime: release.standardRuntime)
            )
            for minor in minors where minor > first {
                // The channel ends with the default.
                let unlisted =
                    minor > KubernetesVersion.standard.minor ? KubernetesVersion(major: 1, minor: minor, patch: 0) : nil
                path.go(to: try #require(Channel.stable.release(ofMinor: minor) ?? unlisted))
                #expect(path.end.kubernetes.minor == minor && (path.end.emulated != nil) == (minor >= 32))
            }
            for step in path.steps {
                let (old, new) = (step.old, step.new)
                let changes = [
                    old.kubernetes != new.kubernetes, old.etcd != new.etcd, old.runtime != new.runtime,
                    old.emulated != nil && new.emulated == nil,
                ]
                #expect(changes.filter(\.self).count == 1, "\(step.summary)")
                #expect((0...1).contains(new.served.minor - old.served.minor))
                #expect(new.runtime == .containerd || new.kubernetes.minor < 24)
                #expect(new.kubernetes == old.kubernetes || new.policy.accepts(etcd: old.etcd))
                let (before, after) = (try #require(EtcdVersion(old.etcd)), try #require(EtcdVersion(new.etcd)))
                #expect(after.refusal(after: before) == nil)
            }
        }
    }

    @Test("a jump is refused, and the printed path starts from what is published") func jump() async throws {
        var scene = try await UpgradeScene("1.20.2")
        try await scene.declare("1.22.3")
        let notes = await scene.refused(update, saying: "cannot go from Kubernetes 1.20.2 to 1.22.3 at once")
        #expect(Remedy.commands(in: notes) == ["\(UpgradeScene.upgrade) --to 1.22.3 --yes", revert])
        #expect(
            try await scene.walk(to: "1.22.3").steps.map(\.summary) == [
                "Kubernetes 1.20.2 to 1.21.14", "Kubernetes 1.21.14 to 1.22.3",
            ]
        )
    }

    @Test("the next minor waits for the control plane, and for kubelets beyond the skew", .tier(.integration))
    func laggards() async throws {
        var scene = try await UpgradeScene("1.20.2")
        try await scene.declare("1.21.0")
        #expect(
            await scene.bench.run("update cluster demo.example.com").exited(0).output.contains(
                "1.21 cannot emulate 1.20"
            )
        )
        try await scene.bench.succeed(update)
        try await scene.declare("1.22.0")
        let notes = await scene.refused(update, saying: "\(UpgradeScene.controlPlane) still runs Kubernetes 1.20.2")
        #expect(!notes.contains("nodes-1"))
        try await scene.follow([UpgradeScene.controlPlane])
        try await scene.bench.succeed(update)
        try await scene.follow([UpgradeScene.controlPlane])
        let lagging = "nodes-1 still runs Kubernetes 1.20.2, which is too old for 1.23"
        await scene.refused("\(UpgradeScene.upgrade) --yes", saying: lagging)
        try await scene.declare("1.23.0")
        await scene.refused(update, saying: lagging)
        // Its report names the generation, but its kubelet has not been replaced.
        try await scene.follow()
        scene.bench.kube.nodes = [Self.node("nodes-1", "v1.20.2")]
        await scene.refused(update, saying: lagging)
        scene.bench.kube.nodes = [Self.node("nodes-1", "v1.22.0")]
        try await scene.bench.succeed(update)
    }

    @Test("a minor can be reverted until the control plane has taken it, and then only on purpose", .tier(.integration))
    func downgrade() async throws {
        var scene = try await UpgradeScene("1.20.2")
        try await scene.declare("1.21.0")
        try await scene.bench.succeed(update, revert, "revert 2 --name \(UpgradeScene.cluster) --yes")
        try await scene.follow([UpgradeScene.controlPlane])
        let words = "cannot go back from Kubernetes 1.21.0 to 1.20.2"
        let notes = await scene.refused(revert, saying: words)
        try await scene.declare("1.20.2")
        await scene.refused(update, saying: words)
        try await scene.bench.succeed(PrintedHint.command("revert", in: notes))
        #expect(try await ClusterVersions(scene.published())?.kubernetes.description == "1.20.2")
    }

    @Test("a control plane that has not reported may have taken what is published") func silence() async throws {
        var bench = try await Bench.withGeneration()
        try await bench.edit("all", "1.20.2", "1.21.0")
        try await bench.succeed(update)
        await bench.refuse(revert, saying: "cannot go back from Kubernetes 1.21.0")
    }

    @Test("a minor needs its etcd, which a new cluster gets by itself") func oldEtcd() async throws {
        var scene = try await UpgradeScene("1.30.1")
        try await scene.declare("1.31.0")
        await scene.refused(update, saying: "needs etcd 3.5.11 or later, but demo.example.com has 3.4.23")
        let bench = try await Bench.withCluster("--kubernetes-version 1.36.1")
        #expect(try await bench.repository.resolved(UpgradeScene.cluster).etcd.version == CurrentRelease.etcd.version)
    }

    @Test("validate names components outside the skew, by the emulated version") func validation() async throws {
        let bench = try await Bench.withCluster()
        bench.kube.nodes = [
            Self.node("a", "v1.29.3"), Self.node("b", "v1.28.3+dirty"), Self.node("c", "v1.33.0"), Self.node("d", "?"),
        ]
        bench.kube.pods = [
            Self.pod("kube-apiserver", "v1.33.0", "--emulated-version=1.32"), Self.pod("kube-proxy", "v1.28.3"),
            Self.pod("kube-scheduler", "v1.33.0", "--emulated-version=1.32"),
        ]
        let cluster = try await bench.repository.resolved(UpgradeScene.cluster)
        let report = try await ValidationReport.validating(cluster, in: bench.repository, world: bench)
        let found = report.problems.filter { $0.kind == "Version" }.map {
            "\($0.name): \($0.message.prefix { $0 != ";" })"
        }
        #expect(
            found == [
                "b: kubelet 1.28 is too old for API server 1.32", "c: kubelet 1.33 is too new for API server 1.32",
                "a: kube-proxy 1.28 is too old for API server 1.32",
            ]
        )
    }

    private static func node(_ name: String, _ version: String) -> JSONValue {
        let ready: JSONValue = ["type": "Ready", "status": "True"]
        return [
            "metadata": ["name": .string(name)],
            "status": ["conditions": [ready], "nodeInfo": ["kubeletVersion": .string(version)]],
        ]
    }

    private static func pod(_ name: String, _ tag: String, _ argument: String = "--v=2") -> JSONValue {
        let container: JSONValue = [
            "name": .string(name), "image": .string("registry.k8s.io/\(name)-amd64:\(tag)"),
            "command": [.string(name), .string(argument)],
        ]
        return ["metadata": ["namespace": "kube-system"], "spec": ["nodeName": "a", "containers": [container]]]
    }
}
