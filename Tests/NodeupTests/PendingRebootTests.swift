// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import Nodeup

struct PendingRebootTests {
    private let node: FakeNode

    init() async throws { node = try await Fixture().node }

    private func reason(_ verdict: HealthReport.Verdict = .passed) async throws -> String? {
        var status = AgentStatus.run(.converged)
        status.health = HealthReport(verdict)
        return try await PendingReboot.reason(on: node, isContainer: false, status: status)
    }

    @Test(arguments: [
        ("6.12.9+deb13-amd64", false), ("6.12.48+deb13-amd64", false), ("6.12.101+deb13-amd64", true),
        ("6.12.101+deb13-rt-amd64", false),
    ])
    func aNewerKernelOfTheSameFlavourNeedsOneButOnlyOnce(installed: String, isNewer: Bool) async throws {
        await node.change {
            $0.put("6.12.48+deb13-amd64\n", at: "/proc/sys/kernel/osrelease")
            $0.put("", at: FilePath("/boot/vmlinuz-\(installed)"))
        }
        #expect(try await (reason() != nil) == isNewer)
        await node.change { $0.put(installed, at: PendingReboot.triedKernel) }
        #expect(try await reason() == nil)
    }

    @Test func anOrderedOneIsOverWhenTheMachineWorks() async throws {
        await node.change {
            $0.put("an earlier boot", at: "/var/lib/kopslite/converged")
            $0.put("", at: PendingReboot.ordered)
        }
        #expect(try await NodeStage(on: node) == .rebooted)
        #expect(try await reason() != nil)
        try await NodeStage.noteConverged(on: node)
        #expect(try await reason(.unknown) != nil)
        #expect(try await reason() == nil)
        await node.change { $0.put("", at: PendingReboot.signal) }
        #expect(try await reason() != nil)
    }
}
