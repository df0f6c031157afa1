// SPDX-License-Identifier: Apache-2.0
import Convergence
import FoundationEssentials
import Glibc
import NodeOS
import NodeTasks
import NodeTesting
import SystemPackage
import TestSupport
import Testing

/// Injects faults into a real tree and checks the class, code and remedy that a run reports.
///
/// NodeOSTests has the tables for systemd, packages, images and mounts, HTTPTests the one for downloads.
@Suite(.tier(.tasks))
struct FaultTableTests {
    static let rows = disks + obstacles + links + sources + contents + kernel + accounts

    @Test("each fault has its class, code and remedy, and leaves the tree unchanged", arguments: rows)
    func fault(_ row: Fault<FaultBench>) async throws {
        try await FaultBench.using { try await row.check(on: $0) }
    }

    @Test func thereAreEnough() {
        #expect(Self.rows.count >= 55 && Set(Self.rows.map(\.description)).count == Self.rows.count)
    }

    /// ETXTBSY concerns writes to a program's own file; here a new file gets its name.
    @Test func replacingARunningProgramIsNoFault() async throws {
        try await FaultBench.using { bench in
            try await SubprocessRunner().run(Command("cp", ["/bin/sleep", bench.host("/sleep").string]))
            let program = Command(bench.host("/sleep").string, ["600"])
            let running = Task { try await SubprocessRunner().result(of: program) }
            try await until { isRunning(bench.host("/sleep")) }
            let graph = try NodeTaskGraph([FileTask("/sleep", contents: "new", mode: 0o755)])
            let report = await graph.converge(on: bench.node, reader: bench.node)
            #expect(report.changedCount == 1, "\(report.text)")
            running.cancel()
            _ = try? await running.value
        }
    }

    /// Whether a process is running the file; opening it for writing to find out could keep the program from starting.
    private func isRunning(_ path: FilePath) -> Bool {
        let files = FileManager.default
        return ((try? files.contentsOfDirectory(atPath: "/proc")) ?? []).contains {
            (try? files.destinationOfSymbolicLink(atPath: "/proc/\($0)/exe")) == path.string
        }
    }
}
