// SPDX-License-Identifier: Apache-2.0
import Foundation
import Testing

@testable import EtcdRecords

struct BlankBackupTests {
    private let start = Date(timeIntervalSince1970: 1_700_000_000)

    private func backup(keys: Int64, after seconds: Double, isProven: Bool) -> StoredBackup {
        let name = BackupName(taken: start + seconds, revision: keys + 1)
        let record = BackupRecord(
            name: name,
            source: BackupSource(clusterName: "a.example.com", etcdCluster: "main", identity: "0123", epoch: 1),
            member: "a",
            etcdRelease: "3.5.30",
            reason: .scheduled,
            taken: name.taken.formatted(.iso8601),
            snapshot: SnapshotFacts(
                size: 1,
                sha256: "",
                hash: 1,
                revision: keys + 1,
                keys: keys,
                records: keys,
                hashKV: nil
            ),
            chunks: []
        )
        let proof = BackupProof(tried: name.taken, etcdRelease: "3.5.30", record: "", comparedHash: true, damage: nil)
        return StoredBackup(name: name, record: record, proof: isProven ? proof : nil)
    }

    @Test func theTestOfABlankBackupCountsOnlyUntilSomethingIsWritten() {
        let blank = backup(keys: 0, after: 0, isProven: true)
        #expect(!BackupPolicy.standard.isProofDue([blank], now: start + 1000))
        let both = [blank, backup(keys: 300, after: 900, isProven: false)]
        #expect(BackupPolicy.standard.isProofDue(both, now: start + 1000))
        #expect(BackupSummary(of: both).newestProven == nil)
    }
}
