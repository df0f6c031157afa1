// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import Testing

@testable import CommandTesting

struct RevertAdviceTests {
    /// There is no generation 9 to go back to.
    @Test(arguments: [
        (FeatureLevel.current, "return to the ninth", 9, true),
        (FeatureLevel.current, "see revert 9 --name", nil, false),
        (FeatureLevel.predecessor, "run kopslite revert 9 --name demo.example.com --yes", nil, true),
    ])
    func theGenerationIsReadFromWordsOnlyInThePredecessorsReports(
        level: Int,
        hint: String,
        revertTo: Int?,
        isCorrected: Bool
    ) async throws {
        let bench = try await UpgradeScene("1.34.3").bench
        var status = AgentStatus.sample(
            "nodes-1",
            .failed,
            failure: AgentFailure(code: "unit-failed", message: "it fails", hint: hint)
        )
        status.featureLevel = level
        status.failure?.revertTo = revertTo
        try await bench.report(status)
        let text = await bench.run("validate cluster demo.example.com").exited(2).text
        #expect(text.contains("there is no way back to generation 9") == isCorrected, "\(text)")
        #expect(!text.contains("kopslite revert 9"))
    }
}
