// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import NodeBuilders
import NodeTesting
import SystemPackage
import Testing

@testable import Protokube

/// protokube hands out a pod CIDR only while nobody else can.
@Suite struct FirstNodeTests {
    private let fixture = Fixture()
    private let api = FakeAPI()
    private let own = Bench.boot.instance

    private var pods: StaticPods { StaticPods(node: fixture.node, now: { .distantPast }) }

    /// The CIDR that the step gives the node, which has to be that of the runtime's configuration.
    private func given(
        isRegistered: Bool = true,
        controllersRun: Bool = false,
        _ change: (inout NodeConfig) -> Void = { _ in }
    ) async throws -> String? {
        if isRegistered, await api.labels(own).isEmpty { await api.register(own) }
        var config = Fixture.config()
        change(&config)
        try await fixture.seal(config)
        let manifest = NodePaths.controllerManagerManifest
        await fixture.node.change {
            $0.put("{}", at: NodePaths.deferredManifests.appending(manifest), mode: 0o600)
            if controllersRun { $0.put("{}", at: NodePaths.manifests.appending(manifest), mode: 0o600) }
        }
        let changes = await api.changes
        try await FirstNodeStep(nodeState: fixture.nodeState, api: api, pods: pods).converge(SilentObserver())
        let podCIDR = await api.changes == changes ? nil : api.nodes().first?["spec"]?["podCIDR"]?.string
        let file = await fixture.node.machine.text(at: CNIConfiguration.path)
        #expect(podCIDR.map { file?.contains($0) == true } ?? (file == nil))
        return podCIDR
    }

    @Test func theFirstNodeGetsTheFirstCIDR() async throws { #expect(try await given() == "100.96.0.0/24") }

    @Test func onlyKubeletCreatesItsNode() async throws {
        #expect(try await given(isRegistered: false) == nil)
        #expect(await api.applied.isEmpty)
    }

    @Test func theCIDRHasTheDeclaredSize() async throws {
        let podCIDR = try await given { $0.flags["kube-controller-manager"] = ["node-cidr-mask-size": "26"] }
        #expect(podCIDR == "100.96.0.0/26")
    }

    @Test func anotherNodeMayHaveIt() async throws {
        await api.register("nodes-1")
        #expect(try await given() == nil)
    }

    @Test func aNodeKeepsItsCIDR() async throws {
        await api.register(own, ["known": "yes"])
        try await api.change(node: own, by: ["spec": ["podCIDR": "100.96.7.0/24"]])
        #expect(try await given() == nil)
    }

    @Test func aControllerManagerMayBeHandingItOut() async throws {
        #expect(try await given { $0.controlPlane?.etcdClusters[0].members = ["a", "b", "c"] } == nil)
        #expect(try await given(controllersRun: true) == nil)
    }

    @Test func anotherPodNetworkIsLeftAlone() async throws {
        #expect(try await given { $0.network.hasExternalCNI = true } == nil)
        #expect(try await given { $0.cloud = "aws" } == nil)
        #expect(try await given { $0.flags["kube-controller-manager"] = ["controllers": "*,-nodeipam"] } == nil)
    }

    @Test func aRefusalLeavesNoConfiguration() async throws {
        await api.refuse([own])
        await #expect(throws: (any Error).self) { try await given() }
        #expect(try await fixture.node.status(of: CNIConfiguration.path) == nil)
    }
}
