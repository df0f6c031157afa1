// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting

/// The ranges of pods and Services on bare metal, where a spec names none.
struct DefaultRangeTests {
    private let name = "demo.example.com"
    private let update = "update cluster demo.example.com --yes"
    private let create = "\(Bench.createMetal) --file-repository \(RepositoryHTTP.url)"

    /// Has the file `silent`, which names no range.
    private func makeBench() async throws -> Bench {
        var bench = Bench()
        let shown = try await bench.succeed("\(create) --dry-run -o yaml")
        bench.files["silent"] = shown.replacing("  nonMasqueradeCIDR: 10.176.0.0/13\n", with: "")
        try #require(bench.files["silent"] != shown)
        return bench
    }

    private func pods(in bench: Bench) async throws -> String {
        try await bench.repository.resolved(name).network.podCIDR
    }

    @Test(arguments: [
        ("10.0.0.0/24", "10.180.0.0/14"), ("10.177.3.0/24", "10.188.0.0/14"), ("10.0.0.0/8", "172.28.0.0/14"),
        ("100.64.1.0/24", "10.180.0.0/14"), ("10.0.0.0/24 --set spec.nonMasqueradeCIDR=10.8.0.0/16", "10.8.128.0/17"),
        ("10.0.0.0/24 --set spec.podCIDR=100.112.0.0/12", "100.112.0.0/12"),
        ("10.0.0.0/24 --set spec.kubelet.clusterDNS=100.64.0.10", "100.96.0.0/11"),
    ])
    func aNewClusterAvoidsTheSharedRangeAndItsMachines(options: String, expected: String) async throws {
        let bench = Bench()
        try await bench.succeed("create cluster \(name) --cloud metal --network-cidr \(options)")
        #expect(try await pods(in: bench) == expected)
    }

    @Test(arguments: ["create", "replace --force"])
    func aSilentFileGetsItAndKeepsIt(command: String) async throws {
        let bench = try await makeBench()
        try await bench.succeed("\(command) -f silent", update)
        let network = try await bench.repository.resolved(name).network
        #expect(network.serviceCIDR == "10.176.0.0/16" && network.dnsAddress == "10.176.0.10")
        for line in ["replace -f silent", "replace --force -f silent", "unset cluster \(name) spec.nonMasqueradeCIDR"] {
            try await bench.succeed(line)
            #expect(try await pods(in: bench) == "10.180.0.0/14", "\(line)")
        }
    }

    @Test(arguments: [("100.64.0.0/10", "100.96.0.0/11"), ("10.184.0.0/13", "10.188.0.0/14")])
    func aRunningClusterKeepsItsOwnEvenIfItsSpecIsLost(range: String, expected: String) async throws {
        let bench = try await makeBench()
        try await bench.succeed("\(create) --set spec.nonMasqueradeCIDR=\(range) --yes")
        // The second time, the stored spec of the first cluster is silent too.
        try await bench.succeed("replace --force -f silent", "replace --force -f silent")
        #expect(try await pods(in: bench) == expected)
        try await bench.store.remove(ClusterLayout(clusterName: name).cluster(), when: .always)
        try await bench.succeed("replace --force -f silent")
        #expect(try await pods(in: bench) == expected)
    }
}
