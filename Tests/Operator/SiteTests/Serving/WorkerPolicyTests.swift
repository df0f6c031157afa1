// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting

/// The groups whose objects a policy keeps from workers.
@Suite struct WorkerPolicyTests {
    private func bench(withFormer group: String) async throws -> Bench {
        var bench = try await Bench.withMetal()
        bench.environment["KOPS_CLUSTER_NAME"] = "demo.example.com"
        let layout = ClusterLayout(clusterName: "demo.example.com")
        let plane = try #require(await bench.store.read(layout.object("nodes/control-plane-a.json", in: 1)))
        let worker = try #require(await bench.store.read(layout.object("nodes/nodes.json", in: 1)))
        try await bench.store.write(plane.bytes, to: layout.object("nodes/\(group).json", in: 1), when: .always)
        try await bench.store.write(worker.bytes, to: layout.object("nodes/blue.json", in: 1), when: .always)
        return bench
    }

    @Test func aGroupThatIsGoneStaysClosed() async throws {
        let bench = try await bench(withFormer: "brain")
        let policy = try await bench.succeed("toolbox policy --role node")
        #expect(policy.contains("but not control-plane-* or master-* or brain.json\n"), "\(policy)")
        try await bench.succeed("create ig master-data")
        #expect(
            try await bench.succeed("toolbox policy --role node").contains("but not control-plane-* or brain.json\n")
        )
    }

    @Test func workersDoNotInheritItsName() async throws {
        let bench = try await bench(withFormer: "brain")
        try await bench.succeed("create ig brain")
        let refusal = await bench.run("update cluster --yes")
        #expect(refusal.code == 1 && refusal.notes.contains("has had control planes"), "\(refusal.text)")
    }
}
