// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import HTTP
import NodeTesting
import ObjectStores
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import EtcdRecords
@testable import Protokube

/// What a control plane's own code brings into a second store, and what is recovered from there.
@Suite(.tier(.integration)) struct SecondStoreTests {
    private static let name = KeyedCluster.name
    private static let layout = KeyedCluster.layout

    /// A cluster with a `backupStore`, and the control plane that leads etcd.
    private struct Scene {
        let cluster: KeyedCluster
        var bench: Bench
        let leader: KeyedCluster.Machine
        let bucket: any StateStore
        private let clock = SimulatedClock()
        private let date = SharedValue<Date>()
        private let copier: BackupCopier

        init(_ cluster: KeyedCluster, copyingTo bucket: any StateStore) async throws {
            self.cluster = cluster
            self.bucket = bucket
            bench = cluster.bench
            bench.secondBucket = bucket
            leader = try #require(cluster.machines[cluster.controlPlanes[0]])
            copier = leader.copier(to: bucket, clock: clock) { [date] in date.value ?? .distantPast }
            let founder = try await bench.repository.resolved(name).etcd.etcdMembers[0].name
            let record = ClusterRecord(clusterName: name, etcdCluster: "main", id: "0123", founder: founder)
            try await EtcdPlace(name, "main", in: bench.authenticated).registers.write(
                record,
                to: .record,
                replacing: nil
            )
            try await publish("set cluster spec.etcdClusters[0].backups.backupStore=file:///second")
        }

        func publish(_ line: String) async throws {
            try await bench.succeed(line, "update cluster --yes")
            for machine in cluster.machines.keys { try await cluster.follow(machine) }
        }

        /// A quarter of an hour passes, with its backup.
        mutating func backUp() async throws {
            bench.now += 900
            try await clock.sleep(for: .seconds(900))
            try await SampleBackup.upload(
                taken: bench.now,
                to: leader.store,
                sealedTo: cluster.keyring.backupRecipients()
            )
            try await copy()
        }

        func copy() async throws {
            date.value = bench.now
            try await leader.exchangeRecoveryCopy()
            try await copier.copy()
        }

        var backups: BackupStore { BackupStore(store: leader.store, layout: layout, etcdCluster: "main") }
        var copies: BackupStore { SecondStoreView(SecondStore(in: bucket), of: name).backups(of: "main", with: nil) }

        /// The second store, and the copy on the leader's disk.
        var kept: [String: [UInt8]] {
            get async throws {
                let objects = try await bucket.read(bucket.list(StoreKey(SecondStore.folder)))
                var all = Dictionary(uniqueKeysWithValues: objects.map { ("\($0.key)", $0.value.bytes) })
                let disk = KeptRecoveryCopy(node: leader.node)
                let name = try #require(try await disk.newest())
                all["\(name)"] = try await disk.read(name)
                return all
            }
        }

        /// Recovers the cluster from the second store alone, and returns its objects.
        mutating func recover() async throws -> [String: String] {
            bench.store = TestStore()
            bench.cloud = TestCloud(isReal: true)
            try await bench.succeed("recover cluster --from file:///second --yes")
            return try await published
        }

        var published: [String: String] {
            get async throws { try await bench.repository.generations(of: name).current().manifest.objects }
        }
    }

    @Test(arguments: Seeded.seeds(20, sample: 2)) func nothingWithoutAKeyReachesTheSecondStore(
        seed: UInt64
    ) async throws {
        try await KeyedCluster.run { cluster in
            var random = Seeded(seed)
            var scene = try await Scene(cluster, copyingTo: cluster.bench.secondStore)
            try await scene.backUp()
            let old = await scene.bench.store.objects.filter { $0.key.parts.dropFirst(2).first == "recovery" }
            try await scene.publish("create secret later -f secret")
            try await scene.backUp()
            let kept = try await scene.kept
            let published = try await scene.published
            let current = try #require(try await RecoveryCopyName.all(of: Self.layout, in: scene.bench.store).last)
            let places =
                try [current.time, current.time + 5, RecoveryCopyName.limit].map {
                    try Self.layout.recoveryCopy("\(current.generation)-\($0)")
                } + [Self.layout.recoveryCopy("99-1"), Self.layout.recoveryReceipt()] + old.keys.sorted()
            let forged = RecoveryReceipt(for: [], named: .init(generation: current.generation, time: current.time + 5))
            let contents =
                try old.sorted { $0.key < $1.key }.map(\.value.bytes) + [[], Array("junk".utf8), forged.encoded()]
            for _ in 0..<60 {
                let place = try #require(places.randomElement(using: &random))
                if let bytes = (contents + [nil]).randomElement(using: &random) ?? nil {
                    try await scene.bench.store.write(bytes, to: place, when: .always)
                } else {
                    try await scene.bench.store.remove(place, when: .always)
                }
                try await scene.copy()
                try #require(try await scene.kept == kept, "seed \(seed): \(place)")
            }
            await scene.bench.store.restore([:])
            try await scene.bench.store.write([1], to: Self.layout.recoveryCopy("\(current)"), when: .always)
            try await scene.copy()
            #expect(try await scene.kept == kept)
            #expect(try await RecoveryCopy(of: Self.name, in: scene.bench.repository).newest()?.name == current)
            #expect(try await scene.recover() == published)
        }
    }

    @Test func aLaterCopyThatDoesNotOpenIsNamed() async throws {
        try await KeyedCluster.run { cluster in
            var scene = try await Scene(cluster, copyingTo: cluster.bench.secondStore)
            try await scene.backUp()
            #expect(try await scene.bench.succeed("etcd backups").contains("\tyes\n"))
            let junk = try StoreKey("\(Self.layout.recoveryCopy("9-\(RecoveryCopyName.limit)"))/0123")
            try await SecondStore(in: scene.bucket).write([1], to: junk, when: .absent)
            try await scene.publish("create secret later -f secret")
            await #expect(throws: Failure.self) { try await scene.backUp() }
            #expect(try await scene.copies.list().count == 2)
            scene.bench.store = TestStore()
            let refused = await scene.bench.run("recover cluster --from file:///second --yes")
            #expect(refused.code == 1 && refused.output.contains("later specs and keys"), "\(refused.text)")
        }
    }

    @Test(arguments: ["moto", "gcs"]) func aLockedBucketGetsThreeHoursOfCopies(server: String) async throws {
        try await ServerProcess.run(TestPaths.server(server)) { process in
            let bucket = try await server == "gcs" ? lockedOnGCS(process) : lockedOnS3(process)
            try await KeyedCluster.run { cluster in
                var scene = try await Scene(cluster, copyingTo: bucket)
                // A copy that was interrupted after its first chunk.
                try await SampleBackup.upload(taken: scene.bench.now, to: scene.leader.store, sealedTo: [])
                let chunk = try scene.backups.key(BackupName(taken: scene.bench.now, revision: 7), "0")
                let bytes = try #require(await scene.bench.store.read(chunk)).bytes
                try await SecondStore(in: bucket).write(bytes, to: chunk, when: .absent)
                for quarter in 1...12 {
                    if quarter == 6 { try await scene.publish("create secret later -f secret") }
                    if quarter == 7 { try await scene.publish("create keypair kubernetes-ca") }
                    try await scene.backUp()
                    let originals = try await scene.backups.list()
                    let arrived = try await scene.copies.listCheckingChunks().filter { $0.flaw == nil }.map(\.name)
                    #expect(Set(arrived).isSuperset(of: originals.map(\.name)), "in quarter \(quarter)")
                    for name in Retention.standard.expired(originals, now: scene.bench.now, needed: []) {
                        try await scene.backups.delete(name)
                    }
                }
                #expect(try await scene.backups.list().count < 12)
                let published = try await scene.published
                #expect(try await scene.recover() == published)
                #expect(try await scene.bench.succeed("get secrets").contains("later"))
            }
        }
    }

    private func lockedOnGCS(_ server: ServerProcess) async throws -> any StateStore {
        let environment = ["STORAGE_EMULATOR_HOST": "127.0.0.1:\(try server.port)"]
        let bucket = try GCSStore(
            url: "gs://locked",
            context: StoreContext(http: CurlClient(), environment: environment)
        )
        let key = try StoreKey("probe")
        try await bucket.write([1], to: key, when: .absent)
        await #expect(throws: StoreError.self) { try await bucket.write([2], to: key, when: .always) }
        await #expect(throws: StoreError.self) { try await bucket.remove(key, when: .always) }
        return bucket
    }

    /// With Object Lock, S3 demands a checksum, keeps every version, and hides a deleted object behind a marker.
    private func lockedOnS3(_ server: ServerProcess) async throws -> any StateStore {
        func put(_ path: String, _ body: String, _ headers: [(String, String)] = []) async throws -> Int {
            let all = headers + [("Content-Type", "application/xml"), ("Content-Length", "\(body.utf8.count)")]
            let request = HTTPRequest(
                method: "PUT",
                url: "\(try server.url)/\(path)",
                headers: all,
                body: Array(body.utf8)
            )
            return try await CurlClient().send(request).status
        }
        let rule =
            "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>"
            + "<Mode>COMPLIANCE</Mode><Days>30</Days></DefaultRetention></Rule></ObjectLockConfiguration>"
        try #require(try await put("locked", "", [("x-amz-bucket-object-lock-enabled", "true")]) == 200)
        try #require(try await put("locked?object-lock", rule) == 200)
        #expect(try await put("locked/probe", "without a checksum") == 400)
        let environment = ["AWS_ACCESS_KEY_ID": "a", "AWS_SECRET_ACCESS_KEY": "b", "AWS_ENDPOINT_URL": try server.url]
        return try S3Store(url: "s3://locked", context: StoreContext(http: CurlClient(), environment: environment))
    }
}
