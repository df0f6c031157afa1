// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import NodeTesting
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import EtcdRecords

@Suite(.tier(.integration)) struct RecoveryTests {
    private static let name = "demo.example.com"
    private static let layout = ClusterLayout(clusterName: name)
    private static let snapshot = SampleBackup.snapshot

    /// A cluster with machines, a secret and a backup of five chunks, which has been exported.
    struct Scene {
        var bench: Bench
        let directory = NSTemporaryDirectory() + "recovery-\(UUID())"
        var file: String { "\(directory)/backup" }
        var recover: String { "recover cluster --from \(file)" }
        var place: EtcdPlace { EtcdPlace(name, "main", in: bench.authenticated) }
        var keyring: Keyring { get async throws { try await bench.repository.keyringPlace(of: name).existing() } }
        var keyringFile: String { get throws { try bench.repository.keyringPlace(of: name).description } }
        var recoveryFile: String {
            get async throws { "\(try keyringFile).recovery-\(try await keyring.recovery?.id.prefix(8) ?? "")" }
        }

        static func run(_ body: (inout Scene) async throws -> Void) async throws {
            var scene = Scene(bench: Bench(cloud: TestCloud(isReal: true), files: ["secret": "hush"]))
            defer { try? FileManager.default.removeItem(atPath: scene.directory) }
            scene.bench.keyringDirectory = scene.directory
            scene.bench.environment["KOPS_CLUSTER_NAME"] = name
            try await scene.bench.succeed(
                "create cluster --zones local-a --node-count 1 --kubernetes-version 1.20.2 --file-repository \(RepositoryHTTP.url)",
                "create secret login -f secret",
                "update cluster --yes"
            )
            let record = ClusterRecord(clusterName: name, etcdCluster: "main", id: "0123", founder: "a")
            try await scene.place.registers.write(record, to: .record, replacing: nil)
            try await scene.backUp(age: 60)
            try await scene.bench.succeed("etcd export --out \(scene.file)")
            try await body(&scene)
        }

        func backUp(age: Double, identity: String = "0123", in store: (any StateStore)? = nil) async throws {
            try await SampleBackup.upload(
                taken: bench.now - age,
                identity: identity,
                to: store ?? bench.authenticated,
                sealedTo: keyring.backupRecipients()
            )
        }

        mutating func loseEverything() {
            bench.store = TestStore()
            bench.cloud = TestCloud(isReal: true)
        }

        /// The second store as control planes use it.
        var second: any StateStore {
            AuthenticatedStore(SecondStore(in: bench.secondStore), keys: bench.repository.authenticated.keys)
        }

        func mirror(keeping retention: Retention = .standard) async throws {
            let target = BackupStore(store: second, layout: layout, etcdCluster: "main")
            let mirror = BackupMirror(from: place.backups, to: target)
            let (originals, epoch) = try await (place.backups.list(), place.record().epoch)
            while try await !mirror.pass(over: originals, of: "0123", epoch: epoch, retention, now: bench.now) {}
        }

        /// The control planes will start from the snapshot, and find every key and secret.
        func expectRecovered(with authorities: [String: String]?) async throws {
            guard case .restore(let restore)? = try await place.record().operation else {
                return #expect(Bool(false), "no restore is ordered")
            }
            let key = try await keyring.key(of: .controlPlane)
            var bytes: [UInt8] = []
            let record = try #require(try await place.backups.named(restore.backup).record)
            try await place.backups.read(record, with: key) { bytes += $0 }
            #expect(bytes == snapshot)
            let secrets = SecretStore(store: bench.authenticated, layout: layout)
            #expect(try await secrets.read("file-login", of: .controlPlane, with: key)?.bytes == Array("hush".utf8))
            #expect(try await self.authorities == authorities)
            #expect(await bench.cloud.machines.count == 2)
            #expect(try await bench.succeed("update cluster") == "No changes need to be applied\n")
        }

        var authorities: [String: String]? {
            get async throws {
                try await bench.repository.generations(of: name).current().controlPlaneNode()?.certificateAuthorities
            }
        }
    }

    @Test(arguments: [false, true]) func aFileAndAKeyringMakeTheClusterAnew(isRecoveryKeyring: Bool) async throws {
        try await Scene.run { scene in
            let authorities = try await scene.authorities
            if isRecoveryKeyring {
                let bytes = try await Data(contentsOf: URL(fileURLWithPath: scene.recoveryFile))
                scene.bench.keyringDirectory = "\(scene.directory)/other"
                #expect(await scene.bench.run(scene.recover).code == 1)
                scene.bench.repository.keyringPlace(of: Self.name).own?.prepare()
                try bytes.write(to: URL(fileURLWithPath: scene.keyringFile))
            }
            scene.loseEverything()
            let plan = try await scene.bench.succeed(scene.recover)
            #expect(plan.contains("etcd starts from backup") && plan.contains("machine/nodes-1"), "\(plan)")
            #expect(await scene.bench.store.keys == [])
            try await scene.bench.succeed("\(scene.recover) --yes")
            try await scene.expectRecovered(with: authorities)
            await scene.bench.refuse("\(scene.recover) --yes", saying: "already has a cluster")
        }
    }

    @Test func anInterruptedRecoveryCanBeFinished() async throws {
        try await Scene.run { scene in
            let authorities = try await scene.authorities
            for writes in stride(from: 1, to: .max, by: Seeded.isThorough ? 1 : 12) {
                scene.loseEverything()
                await scene.bench.store.failAfter(writes: writes)
                let isDone = await scene.bench.run("\(scene.recover) --yes").code == 0
                await scene.bench.store.failAfter(writes: .max)
                if await scene.bench.run("\(scene.recover) --yes").code != 0 {
                    try await scene.bench.succeed("update cluster --yes")
                }
                try await scene.expectRecovered(with: authorities)
                if isDone { return #expect(writes > 20) }
            }
        }
    }

    @Test func aFileFromBeforeEveryReaderKeyWasChangedStillOpens() async throws {
        try await Scene.run { scene in
            let authorities = try await scene.authorities
            let recovery = try await scene.recoveryFile
            let former = try await scene.keyring.key(of: .admin).id
            try await scene.bench.succeed(
                "create keypair admin-reader --force --recovery \(recovery)",
                "update cluster --yes",
                "distrust keypair admin-reader \(former) --force --recovery \(recovery)",
                "update cluster --yes",
                "create keypair control-plane-reader --force",
                "update cluster --yes"
            )
            let restore = await scene.bench.run("etcd restore --from \(scene.file) --yes")
            #expect(restore.code == 1 && restore.notes.contains("add --accept-differences"), "\(restore.text)")
            #expect(try await scene.place.registers.read(.command) == nil)
            try await scene.bench.succeed("etcd restore --from \(scene.file) --yes --accept-differences")
            scene.loseEverything()
            let refused = await scene.bench.run("\(scene.recover) --yes")
            #expect(refused.code == 1 && refused.output.contains("\(former), which has been distrusted"))
            #expect(refused.output.contains("will have these secrets: login"), "\(refused.text)")
            try await scene.bench.succeed("\(scene.recover) --yes --accept-differences")
            try await scene.expectRecovered(with: authorities)
        }
    }

    @Test func noDamagedFileWritesAnything() async throws {
        try await Scene.run { scene in
            let whole = try [UInt8](Data(contentsOf: URL(fileURLWithPath: scene.file)))
            func replacing(_ old: String, _ new: String) -> [UInt8] {
                whole.replacing(Array(old.utf8), with: Array(new.utf8))
            }
            var files = [
                (whole + [0], "appended"), (replacing(#""format":1"#, #""format":2"#), "format 2"),
                (replacing(Self.name, "demo.example.org"), "not of \(Self.name)"),
                (replacing(#""key":""#, #""key":"0"#), "this keyring does not have"),
            ]
            // The last chunk has 904 bytes, a tag and a length.
            for place in [0, 30, 200, whole.count / 2, whole.count - 925, whole.count - 924, whole.count - 1] {
                var altered = whole
                altered[place] ^= 1
                files += [(altered, scene.file), (Array(whole.prefix(place)), scene.file)]
            }
            var empty = scene.bench
            empty.store = TestStore()
            empty.cloud = TestCloud(isReal: true)
            let before = await scene.bench.store.objects
            for (bytes, words) in files {
                try Data(bytes).write(to: URL(fileURLWithPath: scene.file))
                let result = await empty.run("\(scene.recover) --yes")
                #expect(result.code == 1 && result.notes.contains(words), "\(result.text)")
                #expect(await scene.bench.run("etcd restore --from \(scene.file) --yes").code == 1)
            }
            #expect(await empty.store.keys == [])
            #expect(await scene.bench.store.objects == before)
        }
    }

    @Test func aFileIsRestoredAndWrittenPlain() async throws {
        try await Scene.run { scene in
            try await scene.bench.succeed("etcd export --plain --out \(scene.directory)/plain")
            #expect(try [UInt8](Data(contentsOf: URL(fileURLWithPath: "\(scene.directory)/plain"))) == Self.snapshot)
            await scene.bench.refuse("etcd export --out \(try scene.keyringFile)", saying: "is a keyring")
            scene.bench.now += 9 * 86400
            let before = await scene.bench.store.objects
            #expect(try await scene.bench.succeed("etcd restore --from \(scene.file)").contains("9d ago"))
            #expect(await scene.bench.store.objects == before)
            try await scene.bench.succeed("etcd restore --from \(scene.file) --yes")
            let command = try #require(await scene.place.registers.read(.command)?.value)
            #expect(command.restore == "\(BackupName(taken: scene.bench.now, revision: 7))")
        }
    }

    @Test func controlPlanesBringBackWhatIsNewerThanTheFile() async throws {
        try await KeyedCluster.run { cluster in
            var bench = cluster.bench
            bench.cloud = TestCloud(isReal: true)
            let file = "\(try cluster.keyringFile).backup"
            var bytes = Data()
            try await BackupFile(file, with: cluster.keyring)
                .write(
                    SavedState(of: Self.name, in: bench.repository, now: bench.now),
                    pieces: { _ in },
                    to: { bytes += $0 }
                )
            try bytes.write(to: URL(fileURLWithPath: file))
            try await bench.succeed(
                "set cluster spec.kubelet.maxPods=77",
                "create keypair kubernetes-ca",
                "update cluster --yes"
            )
            for machine in cluster.machines.keys { try await cluster.follow(machine) }
            let current = try await bench.repository.generations(of: Self.name).current()
            let machine = try #require(cluster.machines[cluster.controlPlanes[0]])
            try await machine.exchangeRecoveryCopy()
            let reports = await bench.store.objects.filter { $0.key.parts.count < 2 || $0.key.parts[1] == "status" }

            await bench.store.restore(reports)
            let blind = await bench.run("recover cluster --from \(file) --yes")
            #expect(blind.code == 1 && blind.output.contains("of which there is no copy"), "\(blind.text)")

            try await machine.exchangeRecoveryCopy()
            let before = await bench.store.objects
            let refused = await bench.run("recover cluster --from \(file) --yes")
            #expect(refused.code == 1 && refused.output.contains("maxPods"), "\(refused.text)")
            #expect(await bench.store.objects == before)
            try await bench.succeed("recover cluster --from \(file) --yes --accept-differences")
            let recovered = try await bench.repository.generations(of: Self.name).history().map(\.manifest)
            #expect(recovered.map(\.objects) == [current.manifest.objects] && recovered[0].generation > current.number)
            #expect(await !bench.store.keys.contains { $0.contains("/etcd/main/") })
            for machine in cluster.machines.keys { try await cluster.follow(machine) }
        }
    }

    @Test func stoppedControlPlanesKeepTheirDataAndMayHaveNewerKeys() async throws {
        try await Scene.run { scene in
            let backups = try await scene.place.backups.list().map(\.name)
            for machine in await scene.bench.cloud.machines {
                await scene.bench.cloud.stop(machine: machine.name, of: Self.name)
            }
            scene.bench.store = TestStore()
            #expect(await scene.bench.run("\(scene.recover) --yes").code == 1)
            try await scene.bench.succeed("\(scene.recover) --yes --accept-differences")
            #expect(try await scene.place.backups.list().map(\.name) == backups)
            #expect(try await scene.place.registers.read(.record) == nil)
        }
    }

    @Test(arguments: [false, true]) func aDrillCanLeaveTheSecondStoreAlone(isDrill: Bool) async throws {
        try await Scene.run { scene in
            try await scene.bench.succeed(
                "set cluster spec.etcdClusters[0].backups.backupStore=file:///second",
                "update cluster --yes",
                "etcd export --out \(scene.file)"
            )
            scene.loseEverything()
            try await scene.bench.succeed("\(scene.recover) --yes" + (isDrill ? " --without-backup-store" : ""))
            let config = try await scene.bench.repository.generations(of: Self.name).current().controlPlane()
            #expect(config?.etcd("main")?.backupStore == (isDrill ? nil : "file:///second"))
        }
    }

    @Test func machinesThatStillRunKeepTheirStore() async throws {
        try await Scene.run { scene in
            let keyring = try scene.keyringFile
            scene.bench.store = TestStore(url: "memory://other")
            let result = await scene.bench.run("\(scene.recover) --yes --state memory://other --keyring \(keyring)")
            #expect(result.code == 1 && result.notes.contains("--state memory://store"), "\(result.text)")
        }
    }

    @Test func aSecondStoreOutlivesTheFirstAndLosesOnlyItsOwn() async throws {
        try await Scene.run { scene in
            let authorities = try await scene.authorities
            try await scene.backUp(age: 99 * 86400, identity: "earlier", in: scene.second)
            for hours in 1...12 { try await scene.backUp(age: Double(hours) * 3600) }
            let copies = BackupStore(store: scene.second, layout: Self.layout, etcdCluster: "main")
            let originals = try await scene.place.backups.list()

            await scene.bench.secondStore.failAfter(writes: 20)
            await #expect(throws: StoreError.self) { try await scene.mirror() }
            await scene.bench.secondStore.failAfter(writes: .max)
            let few = Retention(hourly: 0, daily: 0, monthly: 0)
            try await scene.mirror(keeping: few)
            #expect(try await scene.place.backups.list() == originals)
            #expect(try await copies.listCheckingChunks().dropFirst() == originals[...])

            for backup in originals { try await scene.place.backups.delete(backup.name) }
            try await scene.mirror(keeping: few)
            #expect(
                try await copies.list().map { $0.record?.source.identity } == ["earlier"]
                    + Array(repeating: "0123", count: 4)
            )

            let name = try #require(await RecoveryCopyName.all(of: Self.layout, in: scene.bench.store).last)
            let state = try #require(await scene.bench.store.read(Self.layout.recoveryCopy("\(name)")))
            try await scene.second.write(state.bytes, to: Self.layout.recoveryCopy("0123"), when: .absent)
            scene.loseEverything()
            try await scene.bench.succeed("recover cluster --from file:///second --yes")
            try await scene.expectRecovered(with: authorities)
        }
    }

    @Test func aDeletionSaysWhatIsLostAndCanBeForbidden() async throws {
        try await Scene.run { scene in
            try await scene.bench.succeed("set cluster spec.etcdClusters[0].backups.backupStore=file:///second")
            let preview = try await scene.bench.succeed("delete cluster")
            #expect(
                preview.contains("1 backup of etcd main will be deleted") && preview.contains("is 60s old"),
                "\(preview)"
            )
            #expect(preview.contains("No copy of a backup was found") && !preview.contains("not be deleted"))
            let second = SecondStore(in: scene.bench.secondStore)
            for (key, object) in await scene.bench.store.objects where key.parts.contains("backups") {
                try await second.write(object.bytes, to: key, when: .always)
            }
            let copies = "1 backup of etcd main in file:///second"
            #expect(try await scene.bench.succeed("delete cluster").contains("Will not be deleted: \(copies)"))
            try await scene.bench.succeed("set cluster spec.deletionProtection=true")
            for option in ["", "--unregister", "--external", "--without-keyring"] {
                let result = await scene.bench.run("delete cluster --yes \(option)")
                #expect(result.code == 1 && result.notes.contains("deletionProtection"), "\(result.text)")
            }
            #expect(await scene.bench.cloud.deleted == [])
            let kept = await scene.bench.secondStore.keys
            try await scene.bench.succeed("unset cluster \(Self.name) spec.deletionProtection")
            // Where a second store is if its path leads through a link to the state store.
            let linked = try StoreKey("\(Self.name)/copies/\(SecondStore.folder)/\(Self.name)/etcd/main/backups/a")
            try await scene.bench.store.write([1], to: linked, when: .always)
            #expect(try await scene.bench.succeed("delete cluster --yes").contains("Not deleted: \(copies)"))
            #expect(await scene.bench.secondStore.keys == kept)
            #expect(await scene.bench.store.objects[linked] != nil)
        }
    }
}
