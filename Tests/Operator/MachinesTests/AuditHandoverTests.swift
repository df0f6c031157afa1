// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import EtcdRecords
import Foundation
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Machines

@Suite(.tier(.integration)) struct AuditHandoverTests {
    private static let server = "control-plane-local-a-1"

    private static func bench(withEventsAt times: [String]) async throws -> Bench {
        let bench = try await Bench.withGeneration()
        let key = try await bench.repository.currentKeyring(of: "demo.example.com").key(of: .controlPlane)
        let lines = Array(times.map { #"{"stageTimestamp":"\#($0).5Z"}\#n"# }.joined().utf8)
        _ = try await AuditArchive(of: "demo.example.com", in: bench.store).add(
            lines,
            of: "f",
            endingAt: lines.count,
            on: server,
            with: key
        )
        return bench
    }

    @Test func oneCommandPrintsASpan() async throws {
        let bench = try await Self.bench(withEventsAt: [
            "2023-11-01T10:00:00", "2023-11-02T10:00:00", "2023-11-14T10:00:00",
        ])
        let span = try await bench.succeed("get audit-log demo.example.com --since 2023-11-02 --until 7d")
        #expect(span == #"{"stageTimestamp":"2023-11-02T10:00:00.5Z"}\#n"#)
        #expect(
            await bench.run("get audit-log demo.example.com --since 1h").notes.contains("last event is from 2023-11-14")
        )
    }

    @Test(arguments: [true, false]) func aDeletionWaitsForAMinuteAtMost(answers: Bool) async throws {
        var bench = try await Self.bench(withEventsAt: ["2023-11-14T10:00:00"])
        let archive = AuditArchive(of: "demo.example.com", in: bench.store)
        let status = AgentStatus(
            agent: "protokube",
            instance: Self.server,
            instanceGroup: "a",
            phase: .converged,
            started: bench.now,
            updated: bench.now
        )
        try await bench.report(status, with: bench.machineKey(Self.server))
        bench.clock = TestClock { if answers, $0 == 5 { try? await archive.setRequested(false, of: Self.server) } }
        let elapsed = bench.stopwatch()
        var said = ""
        try await AuditHandover(of: "demo.example.com", in: bench.repository, bench).run(for: [Self.server, "new"]) {
            said += $0
        }
        #expect((answers ? Duration.seconds(4)...(.seconds(7)) : .seconds(50)...(.seconds(60))).contains(elapsed()))
        #expect(said.contains("warning") != answers)
        #expect(try await archive.requested().isEmpty)
    }
}
