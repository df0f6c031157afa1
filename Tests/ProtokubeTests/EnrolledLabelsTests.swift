// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Eviction
import NodeTesting
import StateStore
import SystemPackage
import Testing

@testable import Protokube

/// The labels and taints of machines whose names say nothing about their groups.
@Suite struct EnrolledLabelsTests {
    private let fixture = Fixture()
    private let api = FakeAPI()
    private let key = ReaderKey(reader: .controlPlane)

    private static let gpu = NodeAttributes(labels: ["group": "gpu", "card": "big"], taints: ["gpu=yes:NoSchedule"])

    private func converge() async throws {
        let (nodeState, clusterState) = (fixture.nodeState, fixture.clusterState)
        let step = NodeLabelsStep(
            nodeState: nodeState,
            api: api,
            decides: { true },
            membership: { try await clusterState.groups(nodeState) }
        )
        try await step.converge(SilentObserver())
    }

    /// Makes the control plane follow a generation in which the group `nodes` has these taints.
    private func follow(_ taints: [String] = [], generation: Int = 1, on cloud: String = "metal") async throws {
        var config = Fixture.config()
        config.cloud = cloud
        config.controlPlane?.nodeMarks = [
            Bench.boot.instanceGroup: NodeAttributes(labels: ["group": "own"], taints: []),
            "nodes": NodeAttributes(labels: ["group": "nodes"], taints: taints), "gpu": Self.gpu,
        ]
        try await fixture.seal(config, generation: generation)
        let text = String(decoding: try key.encoded(), as: UTF8.self)
        await fixture.node.change { $0.put(text, at: FilePath(ReaderKey.path), mode: 0o600) }
        await api.register(Bench.boot.instance)
    }

    private func enroll(_ name: String, in group: String = "nodes", at address: String = "10.3.0.7") async throws {
        let store = fixture.clusterState.authenticated(fixture.store, with: fixture.nodeState)
        try await MachineAddresses(store: store, layout: fixture.layout).changeHosts {
            $0 = [EnrolledHost(name: name, group: group, role: .node, login: SSHLogin(address: address))]
        }
    }

    /// Gives a node marks as an earlier release, or a rolling update, does.
    private func mark(_ name: String, with marks: NodeAttributes) async throws {
        let node = try #require(await api.nodes().first { $0["metadata"]?["name"]?.string == name })
        let patch = try #require(try NodeMarking(marks: marks, generation: 1).patch(of: node))
        try await api.change(node: name, by: patch)
    }

    @Test func theEnrollmentDecidesAndLaterChangesArriveAtAnyAddress() async throws {
        try await follow(["a=1:NoSchedule"])
        try await enroll("rack2")
        await api.register("rack2", ["group": "gpu"])
        try await converge()
        #expect(await api.labels("rack2") == ["group": "nodes"])
        #expect(await api.taints("rack2") == ["a=1:NoSchedule"])
        try await enroll("rack2", at: "10.3.0.8")
        try await follow(["b:PreferNoSchedule"], generation: 2)
        try await converge()
        #expect(await api.labels("rack2") == ["group": "nodes"])
        #expect(await api.taints("rack2") == ["b:PreferNoSchedule"])
    }

    @Test func marksThatANameHasBroughtAreTakenAway() async throws {
        try await follow()
        try await enroll("gpu-1")
        await api.register("gpu-1", ["theirs": "1"])
        try await mark("gpu-1", with: Self.gpu)
        try await converge()
        #expect(await api.labels("gpu-1") == ["theirs": "1", "group": "nodes"])
        #expect(await api.taints("gpu-1").isEmpty)
    }

    @Test(arguments: ["metal", "aws"]) func aNameAloneBringsNothing(cloud: String) async throws {
        try await follow(on: cloud)
        await api.register("gpu-1")
        try await converge()
        #expect(await api.labels("gpu-1").isEmpty)
    }

    @Test func aListWithoutTheClustersCodeChangesNothing() async throws {
        try await follow()
        try await enroll("rack2")
        await api.register("rack2")
        try await converge()
        try await MachineAddresses(store: fixture.store, layout: fixture.layout).changeHosts {
            $0 = [EnrolledHost(name: "rack2", group: "gpu", role: .node, login: SSHLogin(address: "10.3.0.7"))]
        }
        try await converge()
        #expect(await api.labels("rack2") == ["group": "nodes"])
    }

    @Test func withoutTheStoreOnlyThisMachineIsMarked() async throws {
        try await follow()
        try await enroll("gpu-1")
        fixture.outage.value = true
        // A single machine has nothing to ask.
        try await converge()
        await api.register(Bench.boot.instance)
        await api.register("gpu-1", ["group": "nodes"])
        let failure = await #expect(throws: Failure.self) { try await converge() }
        #expect(failure?.kind == .transient)
        #expect(await api.labels(Bench.boot.instance) == ["group": "own"])
        #expect(await api.labels("gpu-1") == ["group": "nodes"])
    }

    @Test(arguments: ["db=old:NoSchedule", "db=old:NoExecute"])
    func aTaintThatEvictsWaitsAndItsPredecessorStays(former: String) async throws {
        let declared = ["a:NoSchedule", "db=new:NoExecute"]
        try await follow(declared)
        try await enroll("rack2")
        await api.register("rack2")
        try await mark("rack2", with: NodeAttributes(labels: [:], taints: [former, "gone:NoExecute"]))
        try await converge()
        #expect(await api.taints("rack2") == ["a:NoSchedule", former])
        let changes = await api.changes
        try await converge()
        #expect(await api.changes == changes)

        try await mark("rack2", with: NodeAttributes(labels: ["group": "nodes"], taints: declared))
        try await converge()
        #expect(await api.taints("rack2") == declared)
    }

    @Test func aTaintFromTheRegistrationStaysUntilTheGroupDropsIt() async throws {
        try await follow(["db=:NoExecute"])
        try await enroll("rack2")
        await api.register("rack2", taints: [["key": "db", "effect": "NoExecute"]])
        try await converge()
        #expect(await api.taints("rack2") == ["db:NoExecute"])
        try await follow(generation: 2)
        try await converge()
        #expect(await api.taints("rack2").isEmpty)
    }
}
