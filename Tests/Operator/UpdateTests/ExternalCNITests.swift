// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// Clusters whose operator installs the pod network.
@Suite struct ExternalCNITests {
    private static let update = "update cluster demo.example.com --yes"

    private func running(_ networking: String) async throws -> Bench {
        var bench = try await Bench.withCluster(
            "--zones local-a --node-count 1 --networking \(networking) --file-repository \(RepositoryHTTP.url)"
        )
        bench.cloud = TestCloud(isReal: true)
        try await bench.succeed(Self.update)
        return bench
    }

    @Test("nothing of the built-in network is published", arguments: ["kubenet", "cni"])
    func published(networking: String) async throws {
        let bench = try await running(networking)
        let nodes = try #require(try await CurrentConfiguration(of: "demo.example.com", in: bench.repository)).nodes
            .values
        let isExternal = networking == "cni"
        #expect(nodes.map(\.network.hasExternalCNI) == (isExternal ? [true, true] : [nil, nil]))
        #expect(nodes.contains { $0.controlPlane?.addons.contains("pod-network") == true } != isExternal)
        #expect(
            nodes.allSatisfy { $0.assets["cni-plugins"] != nil && (!isExternal || $0.assets["pod-network"] == nil) }
        )
    }

    @Test("validate says that nodes wait for the operator only if they do", arguments: ["kubenet", "cni"])
    func validate(networking: String) async throws {
        let bench = try await running(networking)
        let message = "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady"
        let condition: JSONValue = ["type": "Ready", "status": "False", "message": .string(message)]
        bench.kube.nodes = [["metadata": ["name": "nodes-1"], "status": ["conditions": [condition]]]]
        let result = await bench.run("validate cluster demo.example.com")
        let reason = networking == "cni" ? "it waits for a pod network" : message
        #expect(result.code == 2 && result.output.contains("\"nodes-1\" is not ready: \(reason)"), "\(result.text)")
    }

    @Test("only a cluster that has never run can switch", arguments: [("kubenet", "cni"), ("cni", "kubenet")])
    func switching(from old: String, to new: String) async throws {
        var bench = try await running(old)
        try await bench.edit("all", "    \(old): {}", "    \(new): {}")
        let refused = await bench.run(Self.update)
        #expect(refused.code == 1 && refused.notes.contains("cannot be changed from \(old)"), "\(refused.text)")
        bench.cloud = TestCloud()
        try await bench.succeed(Self.update)
    }

    @Test func twoNetworksAreRefused() async throws {
        let result = try await Bench.withCluster().run("set cluster demo.example.com spec.networking.cni={}")
        #expect(result.code == 1 && result.notes.contains("spec.networking: selects two"), "\(result.text)")
    }
}
