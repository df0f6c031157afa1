// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import Monitoring
import NodeTesting
import SystemPackage
import Testing

@testable import Nodeup

/// The metrics of a machine whose API server is down.
struct MachineMonitorTests {
    private let full = Failure(.transient, code: "disk-full", "no space")
    private let node: FakeNode

    init() async throws { node = try await Fixture().node }

    private func metrics(after seconds: Double) async throws -> String {
        var monitor = MachineMonitor(node: node, log: { _ in }, client: { _ in throw CancellationError() })
        await monitor.pass(at: Fixture.now + seconds, elapsed: .zero)
        return String(decoding: try await node.read(MetricsFile.directory.appending("nodeup.prom")), as: UTF8.self)
    }

    @Test func aFileThatCannotBeReplacedStaysWhole() async throws {
        let first = try await metrics(after: 0)
        await node.fail("write", with: [full])
        #expect(try await metrics(after: 10) == first)
        #expect(try await metrics(after: 20).contains(#"heartbeat_timestamp_seconds{machine="nodes-1"} 1700000020"#))
    }

    @Test func aFailureIsSeenAlthoughTheDiskIsFull() async throws {
        await node.change { $0.putDirectory(DriftNote.path.removingLastComponent()) }
        _ = await StatusReporter.note(.run(.converged), on: node)
        await node.fail("write", with: [full])
        _ = await StatusReporter.note(.run(.failed, AgentFailure(full), after: 10), on: node)
        #expect(try await metrics(after: 20).contains(#"kind="failure",code="disk-full""#))
        _ = await StatusReporter.note(.run(.converged, after: 30), on: node)
        #expect(try await !metrics(after: 40).contains("disk-full"))
    }
}
