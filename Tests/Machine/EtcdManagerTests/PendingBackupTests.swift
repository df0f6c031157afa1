// SPDX-License-Identifier: Apache-2.0
import Core
import Synchronization
import Testing

@testable import EtcdManager

/// Backups that take longer than a pass.
@Suite struct PendingBackupTests {
    private let lane = Lane()

    private func code(_ pendingBackup: PendingBackup, _ step: String, failing: (any Error)? = nil) async -> String? {
        do {
            try await pendingBackup.take(before: step, step) { if let failing { throw failing } }
            return nil
        } catch {
            return (error as? Failure)?.code ?? "\(error)"
        }
    }

    @Test func aStepComesAgainUntilItsBackupIsThere() async {
        let clock = SimulatedTime()
        let pendingBackup = PendingBackup(now: { clock.now }, inBackground: { [lane] in lane.add($0) })
        for _ in 0..<3 { #expect(await code(pendingBackup, "remove c") == "etcd-backup-under-way") }
        #expect(lane.count == 1, "one is enough")
        await lane.run()
        #expect(await code(pendingBackup, "remove c") == nil)
        #expect(await code(pendingBackup, "remove b") == "etcd-backup-under-way", "each step needs its own backup")
        clock.now = PendingBackup.fresh
        #expect(await code(pendingBackup, "remove c") == "etcd-backup-under-way", "the last one is too old")
    }

    @Test func whatMadeItFailIsToldOnceAndItIsTriedAgain() async {
        let pendingBackup = PendingBackup(now: { .zero }, inBackground: { [lane] in lane.add($0) })
        let full = Failure(.transient, code: "backup-disk-full", "the disk is full")
        _ = await code(pendingBackup, "restore b", failing: full)
        await lane.run()
        #expect(await code(pendingBackup, "restore b") == "backup-disk-full")
        #expect(await code(pendingBackup, "restore b") == "etcd-backup-under-way")
        await lane.run()
        #expect(await code(pendingBackup, "restore b") == nil)
    }
}

private final class SimulatedTime: Sendable {
    private let time = Mutex(Duration.zero)
    var now: Duration {
        get { time.withLock { $0 } }
        set { time.withLock { $0 = newValue } }
    }
}
