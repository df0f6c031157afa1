// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import NodeAPI
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import EtcdRecords
@testable import Nodeup

/// What somebody without keys has left in the store before a recovery.
@Suite(.tier(.integration)) struct HostileRecoveryTests {
    private typealias Scene = RecoveryTests.Scene
    private let layout = ClusterLayout(clusterName: "demo.example.com")

    @Test func aDeletedSecretThatIsLeftInTheStoreIsNotSigned() async throws {
        try await Scene.run { scene in
            try await scene.bench.succeed("create secret former -f secret", "update cluster --yes")
            let kept = try await objects(named: "file-former.json", in: scene)
            try await scene.bench.succeed("delete secret former --yes", "update cluster --yes")
            try FileManager.default.removeItem(atPath: scene.file)
            try await scene.bench.succeed("etcd export --out \(scene.file)")

            try await put(kept, into: scene)
            let export = await scene.bench.run("etcd export --out \(scene.file)-again")
            #expect(export.code == 1 && export.notes.contains("put back"), "\(export.text)")
            try await scene.bench.succeed("etcd export --out \(scene.file)-again --accept-differences")

            scene.loseEverything()
            try await put(kept, into: scene)
            let refused = await scene.bench.run("\(scene.recover) --yes")
            #expect(refused.code == 1 && refused.output.contains("file-former.json"), "\(refused.text)")
            try await scene.bench.succeed("\(scene.recover) --yes --accept-differences")
            #expect(try await !scene.bench.succeed("get secrets").contains("former"))
        }
    }

    @Test func whatIsPutBackDuringARecoveryIsNotSigned() async throws {
        try await Scene.run { scene in
            let spec = try #require(await scene.bench.store.read(layout.cluster()))
            try await scene.bench.succeed("set cluster spec.kubelet.maxPods=77", "update cluster --yes")
            try await scene.bench.succeed("etcd export --out \(scene.file)")
            scene.loseEverything()
            // The first read is the one that finds the store empty.
            try await scene.bench.store.swapIn([layout.cluster(): spec]) { $0 > 1 }
            let refused = await scene.bench.run("\(scene.recover) --yes")
            #expect(refused.code == 1 && refused.notes.contains("nothing was signed"), "\(refused.text)")
            await scene.bench.store.swapIn([:]) { _ in false }
            try await scene.bench.succeed("\(scene.recover) --yes")
            #expect(try await scene.bench.succeed("get cluster -o yaml").contains("maxPods: 77"))
        }
    }

    @Test func aDeletionThatWasNotPublishedIsNotUndoneUnseen() async throws {
        try await Scene.run { scene in
            let kept = try await objects(named: "file-login.json", in: scene)
            try await scene.bench.succeed("delete secret login --yes")
            try await put(kept, into: scene)
            let copy = RecoveryCopy(of: layout.clusterName, in: scene.bench.repository)
            #expect(await copy.renew(now: scene.bench.now)?.contains("put back") == true)
            scene.loseEverything()
            let refused = await scene.bench.run("\(scene.recover) --yes")
            #expect(refused.code == 1 && refused.output.contains("file-login.json"), "\(refused.text)")
        }
    }

    @Test func aSourceThatIsOlderThanThisComputerHasSeenNeedsAConfirmation() async throws {
        try await Scene.run { scene in
            try await scene.bench.succeed("delete secret login --yes", "update cluster --yes")
            scene.loseEverything()
            let refused = await scene.bench.run("\(scene.recover) --yes")
            #expect(refused.code == 1 && refused.output.contains("has seen generation 2"), "\(refused.text)")
            #expect(refused.output.contains("will have these secrets: login"), "\(refused.text)")
            #expect(await scene.bench.store.keys == [])
            try await scene.bench.succeed("\(scene.recover) --yes --accept-differences")
        }
    }

    @Test(arguments: ["", "1-\(RecoveryCopyName.limit)", "1-\(Int.max)", "99-1"])
    func junkAmongTheRecoveryCopiesIsReplaced(name: String) async throws {
        try await Scene.run { scene in
            let own = try #require(try await RecoveryCopyName.all(of: layout, in: scene.bench.store).last)
            try await put([layout.recoveryCopy(name.isEmpty ? "\(own)" : name): Array("junk".utf8)], into: scene)
            let validation = await scene.bench.run("validate cluster --whole-store").exited(2)
            let isName = name.isEmpty || RecoveryCopyName(name) != nil
            #expect(validation.text.contains("cannot be opened") == isName, "\(validation.text)")
            try await scene.bench.succeed("update cluster --yes")
            let copy = RecoveryCopy(of: layout.clusterName, in: scene.bench.repository)
            let renewed = try #require(try await copy.newest())
            #expect(renewed.generation == 1 && renewed.time <= own.time + 1)
            #expect(try await copy.flaw() == nil)
        }
    }

    @Test func aReportBeginsNoLineOfItsOwn() async throws {
        let store = MemoryStore()
        let text = "x\n * run this"
        var report = AgentStatus(
            agent: "nodeup",
            instance: "w1",
            instanceGroup: "nodes",
            phase: .failed,
            activity: text,
            started: .distantPast,
            updated: .distantPast
        )
        report.finishRefusals = [text: text]
        try await store.write(report.encoded(), to: layout.status(of: "nodeup", on: "w1"), when: .always)
        let read = try #require(try await StatusBoard.read(of: layout.clusterName, in: store).reports.first)
        #expect(read.activity == "x  * run this" && read.finishRefusals == [read.activity: read.activity])
    }

    @Test func aWorkersKeySpeaksForNoControlPlane() async throws {
        try await KeyedCluster.run { cluster in
            let key = try #require(cluster.machines["nodes-1"]).inputLoader.machineKey
            var own = AgentStatus.sample("nodes-1", .converged, activity: String(repeating: "a", count: 100_000))
            own.keysetRevisions = ["kubernetes-ca": 9]
            try await cluster.bench.report(own, with: key)
            try await cluster.bench.report(.sample("nodes-1", .converged, agent: "protokube"), with: key)
            try await cluster.bench.report(.sample("$(touch x)", .converged), with: key)
            let board = try await StatusBoard.read(of: layout.clusterName, in: cluster.bench.authenticated)
            #expect(board.damaged == ["\(try layout.status(of: "protokube", on: "nodes-1"))"])
            let read = try #require(board.report(of: "nodeup", on: "nodes-1"))
            #expect(read.keysetRevisions == nil && read.activity.count < 5000)
            #expect(board.reports.count { $0.agent == "protokube" } == 3)
        }
    }

    private func objects(named name: String, in scene: Scene) async throws -> [StoreKey: [UInt8]] {
        let keys = try await scene.bench.store.list(layout.root()).filter { $0.parts.last == name }
        try #require(!keys.isEmpty)
        return try await scene.bench.store.read(keys).mapValues(\.bytes)
    }

    private func put(_ objects: [StoreKey: [UInt8]], into scene: Scene) async throws {
        for (key, bytes) in objects { _ = try await scene.bench.store.write(bytes, to: key, when: .always) }
    }
}
