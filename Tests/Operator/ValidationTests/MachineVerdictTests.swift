// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Testing

@testable import CommandTesting

/// What `validate` makes of the reports of a machine whose Node says that it is ready.
struct MachineVerdictTests {
    @Test(arguments: [HealthReport.Verdict.passed, .unknown, .failed])
    func onlyAFaultIsAnAlarm(verdict: HealthReport.Verdict) async throws {
        let bench = try await ValidateTests().healthy()
        var status = AgentStatus.sample("nodes-1", .converged)
        status.health = HealthReport(verdict, reasons: [AgentFailure(code: "a", message: "b", hint: "c")])
        try await bench.report(status)
        let result = await bench.run("validate cluster demo.example.com")
        #expect(result.code == (verdict == .failed ? 2 : 0))
        #expect(result.output.contains("does not work: [a] b; c") == (verdict == .failed))
    }

    @Test func twoMachinesThatDoNotReachEachOtherFailTheCluster() async throws {
        let bench = try await ValidateTests().healthy()
        var status = AgentStatus.sample("nodes-1", .converged)
        status.health = HealthReport(.passed, warnings: [AgentFailure(code: AgentFailure.pairCode, message: "a and b")])
        try await bench.report(status)
        let text = await bench.run("validate cluster demo.example.com").exited(2).text
        #expect(text.contains("[path-broken-between] a and b") && !text.contains("does not work"))
    }

    @Test func theOriginalIsNotBlamedForItsCopy() async throws {
        let bench = try await ValidateTests().healthy()
        var status = AgentStatus.sample("nodes-1", .failed, failure: AgentFailure(code: "of-the-copy", message: ""))
        status.health = HealthReport(.passed, warnings: [AgentFailure(code: "two-machines", message: "")])
        try await bench.report(status)
        let text = await bench.run("validate cluster demo.example.com").exited(2).text
        #expect(text.contains("two machines run as \"nodes-1\"; keep the original, which has the address 10.64.0.3"))
        #expect(!text.contains("of-the-copy") && !text.contains("delete instance"))
    }

    @Test func aMachineThatWaitsForTheCanaryHasNotFailed() async throws {
        let bench = try await ValidateTests().healthy()
        try await bench.report(
            .sample("nodes-1", .converging, failure: AgentFailure(code: "waits-for-canary", message: ""))
        )
        #expect(await !bench.run("validate cluster demo.example.com").exited(0).text.contains("nodeup failed"))
    }
}
