// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Validation

/// What `validate` reads and decodes for each machine.
@Suite struct ValidationCostTests {
    private let name = "demo.example.com"

    @Test func eachReportIsReadOnce() async throws {
        let bench = try await Bench.withGeneration()
        try await bench.report(.sample("nodes-1", .converged))
        _ = await bench.store.takeRequests()
        let result = await bench.run("validate cluster \(name)")
        let requests = await bench.store.takeRequests()
        #expect(requests["\(name)/status/nodes-1/nodeup.json"] == 1, "\(result.text)")
    }

    @Test(arguments: [0, 1, 32, 33, 100])
    func aBoardOfAnySizeHasEachReportInOrder(count: Int) async throws {
        let store = MemoryStore()
        let layout = ClusterLayout(clusterName: name)
        var sound: [String] = []
        var damaged: [String] = []
        for number in 0..<count {
            let machine = "nodes-\(1000 + number)"
            let key = try layout.status(of: "nodeup", on: machine)
            var bytes = try AgentStatus.sample(machine, .converged).encoded()
            if number % 7 == 3 {
                bytes.removeLast()
                damaged.append(key.description)
            } else {
                sound.append(machine)
            }
            _ = try await store.write(bytes, to: key, when: .always)
        }
        let board = try await StatusBoard.read(of: name, in: store)
        let machines: [String] = board.reports.map(\.instance)
        #expect(machines == sound)
        #expect(board.damaged == damaged)
    }

    @Test func aNodesImagesAndManagedFieldsAreNotKept() async throws {
        let node: JSONValue = [
            "metadata": ["name": "nodes-1", "managedFields": [["manager": "kubelet"]]],
            "status": ["images": [["sizeBytes": 1]], "nodeInfo": ["kubeletVersion": "v1.20.2"]],
        ]
        let kept: JSONValue = ["metadata": ["name": "nodes-1"], "status": ["nodeInfo": ["kubeletVersion": "v1.20.2"]]]
        let bench = try await Bench.withCluster()
        bench.kube.nodes = [node]
        let cluster = try await bench.repository.resolved(name)
        let observation = try await ClusterObservation.take(of: cluster, repository: bench.repository, world: bench)
        let nodes: [JSONValue] = observation.nodes ?? []
        #expect(nodes == [kept])
    }
}
