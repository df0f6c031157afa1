// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import NodeAPI
import Testing

@testable import CommandTesting

/// What scripts for kops read, and what a cluster keeps from the name under which it was created.
struct KopsResultsTests {
    private static let name = "demo.example.com"
    private static let create =
        "create cluster demo.example.com --zones local-a --kubernetes-version 1.20.2 --networking kubenet"

    private func hasConventions(in bench: Bench) async throws -> Bool {
        try await bench.repository.existing(Self.name).hasKopsConventions
    }

    @Test func onlyOneNamedClusterIsNoList() async throws {
        let bench = Bench().asKops
        try await bench.output(of: Self.create)
        #expect(try await bench.json(of: "get clusters").array?.count == 1)
        #expect(try await bench.json(of: "get clusters --list").array?.first?["kind"] == "Cluster")
        let cluster = try await bench.json(of: "get cluster \(Self.name)")
        #expect(cluster.member(at: "metadata.creationTimestamp") == "2023-11-14T22:13:20Z")
        let groups = try await bench.json(of: "get ig --name \(Self.name)").array ?? []
        #expect(groups.compactMap { $0.member(at: "spec.role")?.string } == ["Master", "Node"])
        #expect(try await bench.json(of: "get ig nodes-local-a --name \(Self.name)")["kind"] == "InstanceGroup")
        #expect(try await bench.json(of: "get all \(Self.name)").array?.count == 3)
        #expect(try await bench.output(of: "get sshpublickeys \(Self.name) -o json") == "null\n")
    }

    @Test func aDryRunHasNoBrackets() async throws {
        let text = try await Bench().asKops.output(of: "\(Self.create) --dry-run -o json")
        let objects = try JSONValue(parsing: Array("[\(text)]".utf8)).array ?? []
        #expect(objects.compactMap { $0["kind"]?.string } == ["Cluster", "InstanceGroup", "InstanceGroup"])
    }

    @Test(arguments: [KopsResultsTests.create, "create -f a", "replace --force -f a"], [true, false])
    func theConventionsAreThoseOfTheCreation(creation: String, isKops: Bool) async throws {
        var bench = Bench()
        let file = try await bench.asKops.output(of: "\(Self.create) --dry-run -o yaml")
        bench.files["a"] = file
        try await (isKops ? bench.asKops : bench).output(of: creation)
        #expect(try await hasConventions(in: bench) == isKops)
        for program in [bench, bench.asKops] {
            for line in [
                "replace --force -f a", "replace -f a", "edit cluster \(Self.name) --set spec.kubelet.maxPods=9",
            ] {
                try await program.output(of: line)
                #expect(try await hasConventions(in: bench) == isKops, "\(line)")
            }
        }
    }

    @Test(arguments: [
        ("", 2), ("AWSSingleNodesInstanceGroup", 1), ("Metal, +AWSSingleNodesInstanceGroup", 1),
        ("AWSSingleNodesInstanceGroup,-AWSSingleNodesInstanceGroup", 2),
    ])
    func aFlagPutsTheWorkersInOneGroup(flags: String, count: Int) async throws {
        var bench = Bench().asKops
        bench.environment["KOPS_FEATURE_FLAGS"] = flags
        let objects = try await bench.json(of: "create cluster \(Self.name) --zones us-east-1a,us-east-1b --dry-run")
        let workers = (objects.array ?? []).filter { $0.member(at: "spec.role") == "Node" }
        #expect(workers.count == count)
    }

    @Test(arguments: [("+Spotinst", true), ("Bogus", true), ("-Spotinst", false), ("Metal,,+", false)])
    func aFlagWithoutEffectGetsAWarning(flags: String, isWarned: Bool) async {
        var bench = Bench()
        bench.environment["KOPS_FEATURE_FLAGS"] = flags
        #expect(await bench.asKops.run("version").exited(0).notes.contains("KOPS_FEATURE_FLAGS") == isWarned)
        #expect(await bench.run("version").exited(0).notes.isEmpty)
    }
}
