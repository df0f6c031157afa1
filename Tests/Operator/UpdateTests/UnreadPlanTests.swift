// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import KubeAPI
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import EtcdRecords
@testable import Machines

/// What is decided while the store or the API server fails.
struct UnreadPlanTests {
    private func throttle(_ part: String, in bench: Bench) async {
        await bench.store.hook(before: {
            guard $0.kind == .read, "\($0.key)".contains(part) else { return }
            throw StoreError.unavailable(url: "memory://store", reason: "it is throttled")
        })
    }

    @Test(.tier(.integration)) func aControlPlaneSkipsNoMinorWhileItsGenerationIsThrottled() async throws {
        var scene = try await UpgradeScene("1.20.2")
        try await scene.declare("1.21.0")
        try await scene.bench.succeed(UpgradeScene.update)
        try await scene.declare("1.22.0")
        for part in ["generations/1/objects/nodes/control-plane", "etcd/main/identity.json"] {
            await throttle(part, in: scene.bench)
            await scene.refused(UpgradeScene.update, saying: "it is throttled")
        }
    }

    @Test(.tier(.integration)) func onlyAnAPIServerThatIsDownHidesAnOldKubelet() async throws {
        var scene = try await UpgradeScene("1.20.2")
        try await scene.declare("1.21.0")
        scene.bench.kube.nodes = [
            ["metadata": ["name": "nodes-1"], "status": ["nodeInfo": ["kubeletVersion": "v1.17.0"]]]
        ]
        for status in [429, 503] {
            let asked = Bench.Recorder()
            scene.bench.kube.hooks.before = { request in
                asked.add(request.path)
                if asked.all.count(where: { $0 == request.path }) == 1 { throw request.refusal(status, "", "once") }
            }
            await scene.refused(UpgradeScene.update, saying: "nodes-1 still runs Kubernetes 1.17.0")
            scene.bench.kube.hooks.before = { if $0.path == "/api/v1/nodes" { throw $0.refusal(status, "", "always") } }
            await scene.refused(UpgradeScene.update, saying: "always")
        }
        scene.bench.kube.hooks.before = { throw $0.refusal(503, "", "etcd is down") }
        let result = await scene.bench.run(UpgradeScene.update).exited(0)
        #expect(result.text.contains("only the reports tell which kubelets run"), "\(result.text)")
    }

    @Test(.tier(.integration)) func aDeletedMachinesMemberIsNotLeftRunning() async throws {
        let scene = try await EtcdScene()
        let (bench, machine) = (scene.bench, "control-plane-local-c-1")
        let cluster = try await bench.repository.resolved(EtcdScene.cluster)
        let leftovers = MachineLeftovers(of: cluster, in: bench.repository, bench)
        await throttle("etcd/main/reports/c.json", in: bench)
        await #expect(throws: (any Error).self) { try await leftovers.forget(machine) }
        await bench.store.hook()
        try await leftovers.forget(machine)
        #expect(try await scene.place("main").intact(.report(of: "c"))?.value.isRunning == false)
    }

    @Test func aBackupThatCannotBeReadIsNotReplaced() async throws {
        let (bench, name, bytes) = (try await Bench.withGeneration(), "demo.example.com", [UInt8(1)])
        let keyring = try await bench.repository.keyringPlace(of: name).existing()
        let place = EtcdPlace(name, "main", in: bench.authenticated)
        let hash = KVHash(hash: 1, compactRevision: -1)
        let draft = BackupRecord(
            name: BackupName(taken: bench.now, revision: 1),
            source: BackupSource(clusterName: name, etcdCluster: "main", identity: "0123", epoch: 1),
            member: "a",
            etcdRelease: "3.4.23",
            reason: .scheduled,
            taken: bench.now.formatted(.iso8601),
            snapshot: SnapshotFacts(
                size: 1,
                sha256: bytes.sha256,
                hash: 1,
                revision: 1,
                keys: 1,
                records: 1,
                hashKV: hash
            ),
            chunks: [],
            encryption: nil
        )
        let record = try await place.backups.upload("test", in: 1, as: draft, sealedTo: []) { try await $0(bytes) }
        let saved = try await SavedSnapshot(record, in: place.backups, named: "test", with: keyring.key(of: .admin))
        let before = await bench.store.objects
        await throttle("\(record.name)/0", in: bench)
        await #expect(throws: StoreError.self) { try await saved.upload(to: place, with: keyring, renamedAt: nil) }
        #expect(await bench.store.objects == before)
    }
}
