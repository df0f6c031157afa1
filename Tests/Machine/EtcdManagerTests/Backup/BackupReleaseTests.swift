// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import NodeOS
import Processes
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import EtcdManager
@testable import EtcdRecords

/// Data of one minor of etcd is served by that minor and by the next, and refused by name otherwise.
@Suite(.serialized, .timeLimit(.minutes(5)))
struct BackupReleaseTests {
    private static let releases = FilePath(#filePath).appending("../../../../releases").lexicallyNormalized()
    /// The archives of earlier releases of kopslite; those with the backups of Kubernetes' etcd have a keyring.
    private static func archives(in folder: String) -> [String] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: releases.appending(folder).string)) ?? []
        return names.isEmpty ? ["missing"] : names.sorted().map { "\(folder)/\($0)" }
    }
    private static let fixtures = archives(in: "fixtures") + archives(in: "recovery")

    @Test(.tier(.etcd), arguments: fixtures)
    func theBackupsOfAFixtureComeBack(archive: String) async throws { try await restore(archive, under: [4, 5]) }

    @Test(.tier(.etcd), .enabled(if: EtcdBinaries.hasNewer, EtcdBinaries.newerRemedy), arguments: fixtures)
    func theBackupsOfAFixtureComeBackUnderANewerEtcd(archive: String) async throws {
        try await restore(archive, under: [6, 7])
    }

    @Test(.tier(.integration), arguments: [(4, 5), (5, 4)])
    func aSnapshotIsKnownByItsMinor(taken: Int, serving: Int) async throws { try await offer(taken, to: serving) }

    @Test(
        .tier(.integration),
        .enabled(if: EtcdBinaries.hasNewer, EtcdBinaries.newerRemedy),
        arguments: [(5, 6), (6, 6), (6, 7), (6, 5), (7, 5), (5, 7)]
    )
    func aSnapshotIsKnownByItsMinorUnderANewerEtcd(taken: Int, serving: Int) async throws {
        try await offer(taken, to: serving)
    }

    @Test(arguments: [0, 30, 9000]) func aFileWithoutADatabaseIsDamaged(size: Int) async throws {
        try await BackupScene.run { scene in
            let file = try await scene.snapshot(size).file
            let snapshot = ForeignSnapshot(file, tools: ScriptedEtcd.tools, runner: ScriptedEtcd())
            let failure = await #expect(throws: Failure.self) { try await snapshot.examine() }
            #expect(failure?.code == "backup-snapshot-unreadable")
        }
    }

    /// Offers the data of one minor to another, as a backup and as a plain snapshot.
    private func offer(_ taken: Int, to serving: Int) async throws {
        let tools = try EtcdBinaries(minor: serving).tools
        try await RealBackup.run(EtcdBinaries(minor: taken).tools) { it in
            let record = try await it.take()
            let file = it.scene.directory.appending("plain")
            try await it.backups.fetch(record, into: file, with: nil)
            let snapshot = ForeignSnapshot(file, tools: tools, runner: SubprocessRunner())
            guard (0...1).contains(serving - taken) else {
                let failure = await #expect(throws: Failure.self) { try await snapshot.examine() }
                #expect(
                    failure?.code == "snapshot-release" && failure?.message.contains("from etcd 3.\(taken),") == true
                )
                return
            }
            let facts = try await snapshot.examine()
            let imported = try snapshot.record(with: facts, as: record.source, before: "test", at: BackupScene.now)
            #expect(try EtcdRelease(imported.etcdRelease).minor == taken && facts.keys == 12)
            let proof = try await it.prover(tools: tools).prove(StoredBackup(name: record.name, record: record))
            #expect(proof.damage == nil)
        }
    }

    private func restore(_ archive: String, under minors: [Int]) async throws {
        try await BackupScene.run { scene in
            let (records, key) = try await unpack(archive, in: scene)
            try #require(!records.isEmpty)
            for record in records {
                let taken = try EtcdRelease(record.etcdRelease).minor
                for minor in minors {
                    guard (0...1).contains(minor - taken) else {
                        let failure = await #expect(throws: Failure.self) {
                            try await restore(record, with: key, under: minor, in: scene)
                        }
                        #expect(failure?.code == (minor < taken ? "backup-newer" : "backup-older"))
                        #expect(failure?.message.contains("etcd \(record.etcdRelease)") == true)
                        continue
                    }
                    try await restore(record, with: key, under: minor, in: scene)
                }
            }
        }
    }

    /// Restores a backup as a machine does, and asks etcd what it serves.
    private func restore(
        _ record: BackupRecord,
        with key: ReaderKey?,
        under minor: Int,
        in scene: BackupScene
    ) async throws {
        let (tools, backups) = (try EtcdBinaries(minor: minor).tools, store(of: record, in: scene))
        let (node, runner, space) = (LiveNode(), SubprocessRunner(), FreeSpace(reserve: 0))
        let prover = BackupProver(
            backups: backups,
            node: node,
            runner: runner,
            tools: tools,
            key: key,
            directory: scene.directory,
            space: space
        )
        #expect(try await prover.prove(backups.named(record.name.description)).damage == nil)
        let target = scene.directory.appending("\(record.name)-\(minor)")
        let etcd = try SourceEtcd(tools, in: target)
        let member = RestoredMember(
            name: "a",
            peerURL: etcd.peerURL,
            peers: [EtcdPeer(name: "a", url: etcd.peerURL)],
            token: "t"
        )
        let restorer = try EtcdBinaries(minor: max(minor, 5)).tools
        try await SnapshotRestore(
            backups: backups,
            node: node,
            runner: runner,
            tools: tools,
            restorer: restorer,
            key: key,
            space: space
        )
        .restore(record.name, of: record.source, as: member, into: target)
        let keys = try await etcd.running(token: "t") { try await $0.commands.data(at: 0).keys }
        #expect(keys == record.snapshot.keys)
    }

    private func store(of record: BackupRecord, in scene: BackupScene) -> BackupStore {
        let layout = ClusterLayout(clusterName: record.source.clusterName)
        return BackupStore(store: scene.memory, layout: layout, etcdCluster: record.source.etcdCluster)
    }

    /// Copies the backups of an archive into the scene's store, without their authentication codes.
    private func unpack(_ archive: String, in scene: BackupScene) async throws -> ([BackupRecord], ReaderKey?) {
        struct Envelope: Decodable { let record: BackupRecord }
        let (node, folder) = (LiveNode(), scene.directory)
        let words = ["--extract", "--no-same-owner", "--file=\(Self.releases)/\(archive)", "--directory=\(folder)"]
        try await SubprocessRunner().run(
            Command("tar", words, environment: ["PATH": TestPaths.searchPath]),
            failing: "archive-unreadable",
            .permanent
        )
        var records: [BackupRecord] = []
        for path in try FileManager.default.subpathsOfDirectory(atPath: folder.string).map({ folder.appending($0) })
        where path.lastComponent?.string == BackupStore.recordName && path.string.contains("/etcd/main/backups/") {
            let record = try JSONDecoder().decode(Envelope.self, from: Data(await node.read(path))).record
            let backups = store(of: record, in: scene)
            for chunk in record.chunks {
                let bytes = try await node.read(path.removingLastComponent().appending(chunk.name))
                try await scene.memory.write(bytes, to: backups.key(record.name, chunk.name), when: .always)
            }
            try await scene.memory.write(
                record.encoded(),
                to: backups.key(record.name, BackupStore.recordName),
                when: .always
            )
            records.append(record)
        }
        let keyring = try await node.readIfPresent(folder.appending("recovery-keyring"))
        return (records, try keyring.map { try Keyring(decoding: $0, for: "fixture.kopslite.local").key(of: .admin) })
    }
}
