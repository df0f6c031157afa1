// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import Testing

@testable import CommandTesting

/// A simulated cluster of many workers in several groups.
struct ManyWorkersTests {
    @Test func everyWorkerIsSeen() async throws {
        let count = 10
        var bench = try await Bench.withCluster(
            "--zones local-a --node-count 0 --network-cidr 10.64.0.0/16 --file-repository \(RepositoryHTTP.url)"
        )
        let groups = (1...5).map { "g\($0)" }
        for group in groups {
            try await bench.succeed(
                "create ig \(group) --name demo.example.com --edit=false --set spec.minSize=\(count / 5) --set spec.maxSize=\(count / 5)"
            )
        }
        try await bench.succeed("update cluster demo.example.com --target store --yes")
        let names = [("control-plane-local-a", 1)] + groups.flatMap { group in (1...count / 5).map { (group, $0) } }
        let machines = names.enumerated().map { number, name in
            CloudInventory.Machine(
                name: "\(name.0)-\(name.1)",
                instanceGroup: name.0,
                role: number == 0 ? .controlPlane : .node,
                zone: "local-a",
                address: "10.64.\(number / 200).\(number % 200 + 2)",
                state: "running"
            )
        }
        bench.cloud = TestCloud(machines: machines)
        bench.kube.nodes = machines.map { TestKube.readyNode($0.name) }
        try await bench.report(.sample(machines[0].name, .converged, agent: "protokube"))
        for machine in machines {
            var report = AgentStatus.sample(machine.name, .converged)
            report.instanceGroup = machine.instanceGroup
            try await bench.report(report)
        }
        for command in ["validate cluster", "get instances"] {
            let output = try await bench.succeed("\(command) demo.example.com")
            #expect(
                Set(output.split(whereSeparator: \.isWhitespace).map(String.init)).isSuperset(of: machines.map(\.name))
            )
        }
    }
}
