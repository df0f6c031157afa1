// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

struct GossipNameTests {
    private let release = "--kubernetes-version 1.20.2 --file-repository \(RepositoryHTTP.url)"

    private func gossips(_ bench: Bench, _ name: String) async throws -> Bool {
        try await bench.succeed("update cluster \(name) --yes")
        let nodes = try #require(try await CurrentConfiguration(of: name, in: ClusterRepository(store: bench.store)))
            .nodes
            .values
        #expect(nodes.allSatisfy { $0.secrets.contains("gossip-key") || $0.usesGossip != true })
        #expect(await bench.run("update cluster \(name)").exited(0).output == "No changes need to be applied\n")
        return nodes.allSatisfy { $0.usesGossip == true }
    }

    @Test(
        .tier(.integration),
        arguments: [
            ("a.k8s.local", true), ("a.k8s.local --dns none", false), ("a.k8s.local --no-gossip", false),
            ("a.example.com", false), ("a.example.com --gossip", true),
        ]
    )
    func theNameOrAnOptionChooses(options: String, expected: Bool) async throws {
        let bench = Bench()
        try await bench.succeed("create cluster \(options) \(release)")
        #expect(try await gossips(bench, String(options.prefix { $0 != " " })) == expected)
    }

    @Test func aClusterThatWasBuiltWithoutStaysSoUntilAsked() async throws {
        let (bench, name) = (Bench(), "a.k8s.local")
        try await bench.succeed(
            "create cluster \(name) --no-gossip --yes \(release)",
            "unset cluster \(name) metadata.annotations.kopslite.io/gossip"
        )
        #expect(try await !gossips(bench, name))
        try await bench.succeed("set cluster \(name) metadata.annotations.kopslite.io/gossip=true")
        #expect(try await gossips(bench, name))
    }

    @Test("only a name below k8s.local is private without a hosted zone") func privateWithoutZone() async throws {
        let bench = AWSBench(endpoint: "http://127.0.0.1:1")
        try await bench.succeed("create cluster --name demo.k8s.local --zones us-east-1a --dns private")
        let other = await bench.run("create cluster --name demo.local --zones us-east-1a --dns private").exited(0)
        #expect(other.notes.contains("spec.dnsZone: is missing"))
    }
}
