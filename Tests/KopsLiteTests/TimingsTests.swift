// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import Testing

@testable import CommandTesting

struct TimingsTests {
    @Test func aMachineThatNoCloudHasLaunchedIsShownFromItsFirstReport() async throws {
        let bench = try await Bench.withMetal()
        try await bench.exportJoin()
        #expect(try await bench.succeed("get timings demo.example.com") == "no machine has reported yet\n")
        var report = AgentStatus.sample("nodes-1", .converged)
        report.spans = [.init(name: "download", start: report.started, end: report.started + 12)]
        try await bench.report(report)
        let chart = try await bench.succeed("get timings demo.example.com")
        #expect(chart.contains("nodeup download") && chart.contains("12.0 s") && !chart.contains("boot"), "\(chart)")
    }
}
