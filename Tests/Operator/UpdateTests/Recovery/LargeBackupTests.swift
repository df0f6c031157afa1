// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import StateStore
import Subprocess
import SystemPackage
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import EtcdRecords

@Suite(.tier(.etcd)) struct LargeBackupTests {
    private static let name = "demo.example.com"
    private static let size: Int64 = 2 << 30

    /// Runs the real program, and returns the most memory that it has had, in bytes.
    private func peakMemory(of line: String, in home: String) async throws -> Int {
        let program = try #require(Bundle.main.executableURL).deletingLastPathComponent().appending(path: "kopslite")
        let measure = """
            import resource, subprocess, sys
            subprocess.run(sys.argv[1:], check=True, stdout=sys.stderr)
            print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss * 1024, end='')
            """
        let result = try await Subprocess.run(
            .name("python3"),
            arguments: Arguments(["-c", measure, program.path] + line.split(separator: " ").map(String.init)),
            environment: .inherit.updating(["XDG_CONFIG_HOME": Optional(home)]),
            output: .string(limit: 100),
            error: .string(limit: 1 << 16)
        )
        return try #require(Int(result.standardOutput), "\(result.standardError)")
    }

    @Test func twoGibibytesAreExportedAndImportedInLittleMemory() async throws {
        try await Bench.withOwnKeyring { bench in
            let directory = try #require(bench.keyringDirectory)
            let location = bench.repository.keyringPlace(of: Self.name)
            let files = FileStore(directory: FilePath("\(directory)/store"))
            try files.createDirectory()
            for (key, object) in await bench.store.objects {
                try await files.write(object.bytes, to: key, when: .always)
            }
            let store = ClusterRepository(store: files, keyringFile: try location.description).store
            let place = EtcdPlace(Self.name, "main", in: store)
            let members = ClusterRecord(clusterName: Self.name, etcdCluster: "main", id: "0123", founder: "a")
            try await place.registers.write(members, to: .record, replacing: nil)

            let snapshot = FilePath("\(directory)/snapshot")
            try Data().write(to: URL(fileURLWithPath: snapshot.string))
            try #require(truncate(snapshot.string, Int(Self.size)) == 0)
            let digest = try SnapshotFile(path: snapshot).sha256()
            let record = BackupRecord(
                name: BackupName(taken: bench.now, revision: 7),
                source: BackupSource(clusterName: Self.name, etcdCluster: "main", identity: "0123", epoch: 1),
                member: "a",
                etcdRelease: "3.4.23",
                reason: .scheduled,
                taken: bench.now.formatted(.iso8601),
                snapshot: SnapshotFacts(
                    size: Self.size,
                    sha256: digest,
                    hash: 1,
                    revision: 7,
                    keys: 3,
                    records: 3,
                    hashKV: nil
                ),
                chunks: []
            )
            try await place.backups.upload(snapshot, as: record, sealedTo: location.existing().backupRecipients())

            let options = "\(Self.name) --state \(files.url) --keyring \(try location.description)"
            let exporting = try await peakMemory(of: "etcd export \(options) --out \(directory)/file", in: directory)
            try await place.backups.delete(record.name)
            let importing = try await peakMemory(
                of: "etcd restore \(options) --from \(directory)/file --yes",
                in: directory
            )
            print("measured: the export takes \(exporting / 1_000_000) MB, and the import \(importing / 1_000_000) MB")
            #expect(max(exporting, importing) < 200_000_000)
            #expect(try await place.backups.listCheckingChunks().map { $0.record?.snapshot.sha256 } == [digest])
        }
    }
}
