// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import EtcdManager
@testable import EtcdRecords
@testable import KopsLite
@testable import Update

/// Changes that existing machines cannot apply in place.
@Suite struct InPlaceTests {
    private func bench() async throws -> Bench {
        var bench = Bench()
        bench.cloud = TestCloud(isReal: true)
        for line in [
            "create cluster demo.example.com --zones local-a --node-count 1 --kubernetes-version 1.23.17 --file-repository"
                + " \(RepositoryHTTP.url)", "update cluster demo.example.com --yes",
        ] {
            let result = await bench.run(line)
            try #require(result.code == 0, "\(result.text)")
        }
        return bench
    }

    @Test("the networks of pods and Services cannot change while machines use them, and the change can be undone")
    func networks() async throws {
        var bench = try await bench()
        try await bench.edit("all", "nonMasqueradeCIDR: 100.64.0.0/10", "nonMasqueradeCIDR: 10.128.0.0/10")
        let refused = await bench.run("update cluster demo.example.com --yes").exited(1)
        #expect(
            refused.notes.contains(
                "spec.podCIDR of demo.example.com cannot be changed from 100.96.0.0/11 to"
                    + " 10.160.0.0/11 while machines use it"
            )
        )
        #expect(refused.notes.contains("kopslite revert 1 --name demo.example.com --yes"), "\(refused.text)")
        #expect(await bench.run("revert 1 --name demo.example.com --yes").code == 0)
        #expect(
            await bench.run("update cluster demo.example.com").exited(0).output == "No changes need to be applied\n"
        )
    }

    @Test("without machines, the networks can change only if etcd has never had data")
    func networksOfData() async throws {
        var used = try await EtcdScene().bench
        var unused = try await bench()
        used.cloud = TestCloud()
        unused.cloud = TestCloud()
        let change = "set cluster demo.example.com spec.serviceClusterIPRange=100.72.0.0/16"
        try await unused.succeed(change, "update cluster demo.example.com --yes")
        try await used.succeed(change)
        let refused = await used.run("update cluster demo.example.com --yes")
        #expect(refused.code == 1 && refused.notes.contains("in etcd keep their addresses"), "\(refused.text)")
    }

    @Test("without machines, a member that has data cannot be renamed", arguments: [false, true])
    func renamedMember(isRecordLost: Bool) async throws {
        var bench = try await EtcdScene().bench
        bench.cloud = TestCloud()
        try await bench.edit("all", "      name: c\n", "      name: d\n")
        for name in EtcdClusterConfig.names where isRecordLost {
            let key = try ClusterLayout(clusterName: EtcdScene.cluster).etcdRegister(name, Slot.record.path)
            try await bench.store.remove(key, when: .always)
        }
        let refused = await bench.run("update cluster demo.example.com --yes")
        let reason = isRecordLost ? "has lost the list of members" : "but d is declared for it"
        #expect(refused.code == 1 && refused.notes.contains(reason), "\(refused.text)")
    }

    @Test("a machine cannot change its role")
    func roles() async throws {
        let bench = try await bench()
        let cluster = try await ClusterRepository(store: bench.store).resolved("demo.example.com")
        let inForce = try #require(
            try await CurrentConfiguration(of: "demo.example.com", in: ClusterRepository(store: bench.store))
        )
        var nodes = inForce.nodes
        nodes["nodes"]?.role = .controlPlane
        func check(_ machines: [String: [String]]) throws {
            try InPlaceCheck(
                cluster: cluster,
                inForce: CurrentConfiguration(number: 1, nodes: nodes),
                machines: machines,
                commands: UpdateCommands(clusterName: "demo.example.com")
            ).run()
        }
        #expect(throws: CommandFailure.self) { try check(["nodes": ["nodes-1"]]) }
        try check([:])
    }

    @Test("the shared address of API servers is kept even if only one is left")
    func address() async throws {
        var scene = try await EtcdScene()
        try await scene.shrink()
        scene.bench.clock = TestClock { [scene] _ in
            for name in EtcdClusterConfig.names { try? await EtcdScene.leave(scene.place(name)) }
        }
        #expect(await scene.bench.run("update cluster demo.example.com --yes").code == 0)
        let inForce = try await CurrentConfiguration(
            of: EtcdScene.cluster,
            in: ClusterRepository(store: scene.bench.store)
        )
        #expect(inForce?.number == 2 && inForce?.apiAddress == "10.64.0.254")
    }
}
