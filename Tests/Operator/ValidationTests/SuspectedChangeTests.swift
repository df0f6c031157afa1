// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Validation

/// When `validate` suspects the last change of being behind a machine's problem.
struct SuspectedChangeTests {
    @Test(arguments: [
        (2, [1], "unit-failed", true), (2, [1], AgentFailure.lostAddressCode, false),
        // These two have gone silent, after and before they took the change.
        (2, [1, 2], "", false), (1, [1], "", false),
    ])
    func onlyAMachineThatHasTriedItAndFailedCounts(
        generation: Int,
        working: [Int],
        fault: String,
        isSuspected: Bool
    ) async throws {
        let bench = try await Bench.withCluster()
        var observation = ClusterObservation(taken: bench.now)
        (observation.generation, observation.lastChange) = ((2, bench.now - 60), "cluster: kubelet.maxPods")
        var report = AgentStatus.sample("nodes-1", .converged)
        (report.generation, report.workingGenerations) = (generation, working)
        if !fault.isEmpty { report.health = HealthReport(.failed, reasons: [AgentFailure(code: fault, message: "m")]) }
        observation.board.reports = [report]
        let validation = ClusterValidation(
            cluster: try await bench.repository.resolved("demo.example.com"),
            observation: observation
        )
        let pod = ValidationReport.Problem(kind: "Pod", name: "kube-system/dns", message: "")
        let node = ValidationReport.Problem(kind: "Node", name: "nodes-1", message: "")
        #expect(validation.suspectedChange(behind: [pod, node]).isEmpty != isSuspected)
        #expect(validation.suspectedChange(behind: [pod]).first?.revertTo == 1)
    }
}
