// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore
import Synchronization
import Testing

@testable import EtcdManager
@testable import EtcdRecords

@Suite struct DelayedRestoreTests {
    private final class Backups: BackupVault {
        let obstacle = Mutex<(any Error)?>(nil)

        func isEmpty() -> Bool { false }
        func take(before step: String, from endpoint: String) {}
        func fault(of backup: String) throws -> Failure? {
            if let error = obstacle.withLock({ $0 }) { throw error }
            return nil
        }

        func taken(before step: String) -> String? { nil }
        func digest(of backup: String) -> String? { nil }
    }

    @Test func theLeaderWarnsFromAFailedTestUntilOnePasses() async throws {
        let scene = try await AgentScene(data: "3.4.23", cluster: "3.4.23", process: .running(isCurrent: true))
        try await scene.change { $0.fence = 1 }
        try await scene.registers.write(OperatorCommand(id: "1", restore: "b"), to: .command, replacing: nil)
        let backups = Backups()
        var agent = scene.agent(backups: backups)
        let underWay = Failure(.waiting, code: PendingBackup.underWay, "it is being tested")
        let passes: [(obstacle: (any Error)?, warning: String?)] = [
            (underWay, nil),
            (Failure(.transient, code: "no-room", "the disk is full"), "no-room"),
            (underWay, "no-room"),
            (StoreError.unavailable(url: "memory://", reason: "unplugged"), "etcd-restore-delayed"),
            (nil, nil),
        ]
        for pass in passes {
            backups.obstacle.withLock { $0 = pass.obstacle }
            _ = try await agent.tick(AgentScene.spec("3.4.23", ["a"]))
            #expect(agent.warning?.code == pass.warning)
            #expect(try await scene.registers.read(.record)?.value.isRestoring == (pass.obstacle == nil))
        }
    }
}
