// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Testing

@testable import EtcdManager
@testable import EtcdRecords

/// Machines restore only the very backup that an operator has chosen; commands of older releases name no digest.
@Suite struct RestoreDigestTests {
    @Test(arguments: [nil, "stored", "another"])
    func theLeaderChecksBeforeAnyMemberStops(digest: String?) async throws {
        let scene = try await AgentScene(data: "3.4.23", cluster: "3.4.23", process: .running(isCurrent: true))
        try await scene.change { $0.fence = 1 }
        var command = OperatorCommand(id: "1", restore: "b")
        command.digest = digest
        try await scene.registers.write(command, to: .command, replacing: nil)
        _ = try? await scene.tick("3.4.23")
        let record = try await scene.registers.read(.record)?.value
        var restore = Operation.Restore(command: "1", backup: "b", lost: [], served: 1)
        restore.digest = digest
        if digest == "another" {
            #expect(record?.refusal?.reason.code == "backup-replaced")
            #expect(record?.operation == nil)
        } else {
            #expect(record?.operation == .restore(restore))
        }
    }

    @Test(arguments: [nil, "stored", "another"])
    func theFounderChecksBeforeItMovesItsData(digest: String?) async throws {
        let scene = try await AgentScene(data: "3.4.23", cluster: "3.4.23", process: .stopped)
        var restore = Operation.Restore(command: "1", backup: "b", lost: [], served: 1)
        restore.digest = digest
        try await scene.change {
            $0 = LeaderStep.startFromBackup(restore, founder: "a").record(after: $0, token: 1) ?? $0
        }
        _ = try? await scene.tick("3.4.23")
        #expect(digest == "another" ? scene.acts.isEmpty : scene.acts.contains("lay b"))
    }
}
