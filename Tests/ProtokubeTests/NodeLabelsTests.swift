// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Testing

@testable import Protokube

/// The labels and taints that registered nodes get from their instance groups.
@Suite struct NodeLabelsTests {
    private let fixture = Fixture()
    private let api = FakeAPI()

    private func step(decides: Bool = true) -> NodeLabelsStep {
        NodeLabelsStep(nodeState: fixture.nodeState, api: api, decides: { decides }, membership: { [:] })
    }

    private static let role = "node-role.kubernetes.io"
    private static let unschedulable: JSONValue = ["key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"]

    /// Makes the control plane follow a generation with these labels and taints for the workers.
    private func declare(_ labels: [String: String], _ taints: [String] = [], generation: Int = 1) async throws {
        var config = Fixture.config()
        config.controlPlane?.nodeMarks = [
            Bench.boot.instanceGroup: NodeAttributes(
                labels: ["\(Self.role)/control-plane": ""],
                taints: ["\(Self.role)/control-plane=:NoSchedule"]
            ),
            "nodes": NodeAttributes(labels: labels, taints: taints),
        ]
        try await fixture.seal(config, generation: generation)
        try await step().converge(SilentObserver())
    }

    private func registered() async {
        await api.register(Bench.boot.instance, ["\(Self.role)/master": ""])
        await api.register("nodes-1", ["theirs": "1"], taints: [Self.unschedulable])
    }

    @Test func everyNodeCarriesWhatItsGroupDeclares() async throws {
        await registered()
        await api.register("others-1")
        try await declare(["kops.k8s.io/instancegroup": "nodes", "team": "blue"], ["gpu=yes:NoExecute"])
        #expect(
            await api.labels("nodes-1") == ["theirs": "1", "kops.k8s.io/instancegroup": "nodes", "team": "blue"]
        )
        #expect(await api.taints("nodes-1") == ["gpu=yes:NoExecute", "node.kubernetes.io/unschedulable:NoSchedule"])
        #expect(
            await api.labels(Bench.boot.instance) == ["\(Self.role)/control-plane": ""],
            "the upgrade removed the old label"
        )
        #expect(await api.taints(Bench.boot.instance) == ["\(Self.role)/control-plane:NoSchedule"])
        #expect(await api.labels("others-1").isEmpty)
        let changes = await api.changes
        try await step().converge(SilentObserver())
        #expect(await api.changes == changes)
    }

    @Test func whatAGroupNoLongerDeclaresGoesAndWhatOthersSetStays() async throws {
        await registered()
        try await declare(["a": "1", "b": "2"], ["x=1:NoSchedule", "y:NoSchedule"], generation: 1)
        try await declare(["b": "3"], ["x=2:NoSchedule"], generation: 2)
        #expect(await api.labels("nodes-1") == ["theirs": "1", "b": "3"])
        #expect(await api.taints("nodes-1") == ["node.kubernetes.io/unschedulable:NoSchedule", "x=2:NoSchedule"])
    }

    @Test func whoFollowsAnOlderGenerationChangesNothing() async throws {
        await registered()
        try await declare(["a": "new"], generation: 7)
        try await declare(["a": "old"], generation: 6)
        #expect(await api.labels("nodes-1")["a"] == "new")
    }

    @Test func oneOfSeveralMachinesDecides() async throws {
        await registered()
        try await fixture.seal()
        try await step(decides: false).converge(SilentObserver())
        #expect(await api.changes == 0)
    }

    /// As in generations from older releases, which list only each machine's own group.
    @Test func aGenerationThatNamesNoGroupsIsOfThisMachine() async throws {
        try await fixture.seal()
        let failure = await #expect(throws: Failure.self) { try await step().converge(SilentObserver()) }
        #expect(failure?.code == "node-not-registered")
        await registered()
        try await step().converge(SilentObserver())
        #expect(
            await api.labels(Bench.boot.instance) == [
                "team": "blue", "\(Self.role)/extra": "yes", "\(Self.role)/control-plane": "",
                "\(Self.role)/master": "",
            ]
        )
        #expect(await api.labels("nodes-1") == ["theirs": "1"])
    }
}
