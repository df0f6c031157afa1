// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import NodeAPI
import StateStore

@testable import EtcdRecords

/// Five chunks that stand for a snapshot of etcd.
enum SampleBackup {
    static let snapshot = (0..<5000).map { UInt8(truncatingIfNeeded: $0 * $0 / 7) }

    static func upload(
        taken: Date,
        identity: String = "0123",
        epoch: Int = 1,
        revision: Int64 = 7,
        to store: any StateStore,
        sealedTo recipients: [RecipientKey]
    ) async throws {
        let name = "demo.example.com"
        let record = BackupRecord(
            name: BackupName(taken: taken, revision: revision),
            source: BackupSource(clusterName: name, etcdCluster: "main", identity: identity, epoch: epoch),
            member: "a",
            etcdRelease: "3.4.23",
            reason: .scheduled,
            taken: taken.formatted(.iso8601),
            snapshot: SnapshotFacts(
                size: 5000,
                sha256: snapshot.sha256,
                hash: 1,
                revision: revision,
                keys: 3,
                records: 3,
                hashKV: nil
            ),
            chunks: []
        )
        _ = try await BackupStore(store: store, layout: ClusterLayout(clusterName: name), etcdCluster: "main")
            .upload("a sample", in: 5, as: record, sealedTo: recipients) { take in
                for start in stride(from: 0, to: 5000, by: 1024) {
                    try await take(Array(snapshot[start...].prefix(1024)))
                }
            }
    }
}
