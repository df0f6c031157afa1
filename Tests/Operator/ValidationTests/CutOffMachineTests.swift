// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Testing

@testable import CommandTesting

/// What `watch` and `get instances` call a machine that the cloud calls running, and whose report says converged.
struct CutOffMachineTests {
    private static let watch = "watch cluster demo.example.com --until-converged --timeout 2s"

    @Test(arguments: [("Unknown", "unreachable"), ("False", "not-ready"), ("True", "unhealthy")])
    func itIsNeitherRunningNorConverged(ready: String, state: String) async throws {
        let bench = try await ValidateTests().healthy(Bench.withGeneration())
        bench.kube.nodes[0] = [
            "metadata": ["name": "nodes-1"], "status": ["conditions": [["type": "Ready", "status": .string(ready)]]],
        ]
        if state == "unhealthy" {
            var status = AgentStatus.sample("nodes-1", .converged)
            status.health = HealthReport(.failed, reasons: [AgentFailure(code: AgentFailure.pathCode, message: "lost")])
            try await bench.report(status)
        }
        #expect(await bench.run(Self.watch).exited(1).notes.contains("converged: nodes-1 (\(state): "))
        let rows = try await bench.succeed("get instances demo.example.com").split(separator: "\n").dropFirst()
        #expect(rows.map { String($0.split(separator: "\t")[3]) } == ["running", state])
    }

    @Test func withoutTheAPIWatchGoesByTheReportsAndSaysSo() async throws {
        var bench = try await ValidateTests().healthy()
        bench.kubeFailure = "connection refused"
        #expect(await bench.run(Self.watch).exited(0).notes.contains("the Nodes cannot be read"))
    }
}
