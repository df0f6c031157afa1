// SPDX-License-Identifier: Apache-2.0
import Core
import Crypto
import FoundationEssentials
import HTTP
import NodeTesting
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import EtcdManager
@testable import EtcdRecords
@testable import ObjectStores

@Suite(.tier(.integration)) struct LargeBackupTests {
    @Test func aSealedBackupComesBackFromS3() async throws {
        try await MotoServer.run { try await send(through: $0.store()) }
    }

    @Test func aSealedBackupComesBackFromGCS() async throws {
        try await TestEnvironment.serve("gcs") { port in
            let context = StoreContext(http: CurlClient(), environment: ["STORAGE_EMULATOR_HOST": "127.0.0.1:\(port)"])
            try await send(through: GCSStore(url: "gs://state", context: context))
        }
    }

    /// Sealing makes each chunk larger than the piece of the snapshot in it; `make soak` sends 1 GiB.
    private func send(through store: any StateStore) async throws {
        let path = "/var/tmp/large-backup-\(UInt64.random(in: .min ... .max))"
        defer { for file in [path, path + ".copy"] { try? FileManager.default.removeItem(atPath: file) } }
        let facts = try snapshot(at: FilePath(path), mebibytes: Seeded.isThorough ? 1024 : 17)
        let record = BackupRecord(
            name: BackupName(taken: Date(), revision: 1),
            source: BackupSource(clusterName: "a.test", etcdCluster: "main", identity: "0123", epoch: 1),
            member: "a",
            etcdRelease: "3.4.23",
            reason: .scheduled,
            taken: Date().formatted(.iso8601),
            snapshot: facts,
            chunks: [],
            encryption: nil
        )
        let backups = BackupStore(store: store, layout: ClusterLayout(clusterName: "a.test"), etcdCluster: "main")
        let key = ReaderKey(reader: .admin)
        try await backups.upload(FilePath(path), as: record, sealedTo: [key.recipient])
        let stored = try await backups.record(of: record.name)
        #expect(stored.chunks[0].size > SnapshotFile.chunkSize)
        // It compares the digest of the whole snapshot.
        try await backups.fetch(stored, into: FilePath(path + ".copy"), with: key)
    }

    private func snapshot(at path: FilePath, mebibytes: Int) throws -> SnapshotFacts {
        let file = try FileDescriptor.open(path, .writeOnly, options: .create, permissions: .ownerReadWrite)
        var hash = SHA256()
        try file.closeAfter {
            for number in 0..<mebibytes {
                let piece = [UInt8](repeating: UInt8(number % 251), count: 1 << 20)
                hash.update(data: piece)
                try file.writeAll(piece)
            }
        }
        return SnapshotFacts(
            size: Int64(mebibytes) << 20,
            sha256: hash.finalize().hex,
            hash: 1,
            revision: 1,
            keys: 1,
            records: 1,
            hashKV: KVHash(hash: 1, compactRevision: -1)
        )
    }
}
