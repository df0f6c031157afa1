// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import EtcdManager
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import KopsLite

/// Control planes of the size 0, whose members stay in etcd.
@Suite(.tier(.integration)) struct ParkingTests {
    private static let name = EtcdScene.cluster
    private static let update = "update cluster \(name)"

    private func resize(_ groups: [String], to size: Int, in scene: EtcdScene) async throws {
        for group in groups {
            try await scene.bench.succeed(
                "set ig \(group) spec.minSize=\(size) spec.maxSize=\(size) --name \(Self.name)"
            )
        }
    }

    @Test("a cluster is parked even if its backup fails, keeps its members, and wakes")
    func parksAndWakes() async throws {
        let scene = try await EtcdScene()
        let groups = EtcdScene.controlPlanes + ["nodes"]
        try await resize(groups, to: 0, in: scene)
        #expect(try await scene.bench.succeed(Self.update).contains("1. etcd main is backed up"))
        let parked = await scene.bench.run(Self.update, "--yes")
        #expect(parked.code == 0 && parked.text.contains("parking without a new backup"), "\(parked.text)")
        #expect(try await scene.place("main").registers.read(.backupRequest)?.value.asked == 1)
        #expect(await scene.bench.cloud.machines.isEmpty)
        for etcd in EtcdClusterConfig.names {
            #expect(try await EtcdScene.members(scene.place(etcd)) == ["a", "b", "c"])
        }
        #expect(await scene.bench.run(Self.update).exited(0).output == "No changes need to be applied\n")
        for (command, code) in [("validate cluster", 2), ("get instances", 0), ("rolling-update cluster", 0)] {
            let result = await scene.bench.run("\(command) \(Self.name)")
            #expect(Int(result.code) == code && result.text.contains("\(Self.name) is parked"), "\(result.text)")
        }
        try await resize(groups, to: 1, in: scene)
        try await scene.bench.succeed("\(Self.update) --yes")
        #expect(await scene.bench.cloud.machines.count == 4)
    }

    @Test("a minority is parked only while the others are a quorum")
    func minority() async throws {
        let scene = try await EtcdScene()
        try await resize(["control-plane-local-c"], to: 0, in: scene)
        try await scene.bench.succeed("toolbox stop control-plane-local-b-1 --name \(Self.name)")
        let refused = await scene.bench.run(Self.update, "--yes")
        #expect(refused.code == 1 && refused.notes.contains("would have no quorum"), "\(refused.text)")
        #expect(await scene.bench.cloud.machines.count == 4)
        try await scene.bench.succeed("toolbox start control-plane-local-b-1 --name \(Self.name)")
        try await scene.bench.succeed("\(Self.update) --yes")
        #expect(await scene.bench.cloud.machines.count == 3)
        #expect(try await EtcdScene.members(scene.place("main")) == ["a", "b", "c"])
    }

    @Test("no member is exchanged while parking, even if the record is lost", arguments: [false, true])
    func keepsMembers(isRecordLost: Bool) async throws {
        var scene = try await EtcdScene()
        for etcd in EtcdClusterConfig.names where isRecordLost {
            let key = try ClusterLayout(clusterName: Self.name).etcdRegister(etcd, Slot.record.path)
            try await scene.bench.store.remove(key, when: .always)
        }
        try await resize(EtcdScene.controlPlanes, to: 0, in: scene)
        let file = try await scene.bench.succeed("get cluster \(Self.name) -o yaml")
        scene.bench.files["cluster.yaml"] = file.replacing("      name: a\n", with: "      name: z\n")
        try await scene.bench.succeed("replace -f cluster.yaml")
        let refused = await scene.bench.run(Self.update, "--yes")
        #expect(refused.code == 1 && refused.notes.contains("members cannot leave etcd"), "\(refused.text)")
        #expect(await scene.bench.cloud.machines.count == 4)
    }

    @Test("new members are no majority beside the parked ones that have the data")
    func newMembers() async throws {
        let scene = try await EtcdScene()
        for place in EtcdClusterConfig.names.map(scene.place) {
            for _ in 0..<2 { try await EtcdScene.leave(place) }
        }
        try await resize(["control-plane-local-a"], to: 0, in: scene)
        let refused = await scene.bench.run(Self.update, "--yes")
        #expect(refused.code == 1 && refused.notes.contains("new members cannot join"), "\(refused.text)")
    }

    @Test("deleting a group does not park the cluster on the way")
    func deletionDoesNotPark() async throws {
        let scene = try await EtcdScene()
        try await scene.bench.succeed("set cluster \(Self.name) spec.allowSchedulingOnControlPlanes=true")
        try await resize(EtcdScene.controlPlanes, to: 0, in: scene)
        let refused = await scene.bench.run("delete ig nodes --name \(Self.name) --yes")
        #expect(refused.code == 1 && refused.notes.contains("would also park"), "\(refused.text)")
        #expect(await scene.bench.cloud.machines.count == 4)
    }

    @Test("control planes are deleted one at a time, and keep their machines until etcd can shrink")
    func shrinksByOne() async throws {
        var scene = try await EtcdScene()
        let places = EtcdClusterConfig.names.map(scene.place)
        scene.bench.clock = TestClock { _ in for place in places { try? await EtcdScene.leave(place) } }
        let first = await scene.bench.run("delete ig control-plane-local-b --name \(Self.name) --yes")
        #expect(first.code == 0 && first.notes.contains("has 2 members"), "\(first.text)")
        let refused = await scene.bench.run(Self.update, "--yes")
        #expect(refused.code == 1 && refused.notes.contains("has 2 members"), "\(refused.text)")
        #expect(await scene.bench.cloud.machines.count == 4)
        try await scene.bench.succeed("get cluster \(Self.name) --full -o yaml", "etcd status \(Self.name)")
        try await scene.bench.succeed("delete ig control-plane-local-c --name \(Self.name) --yes")
        #expect(await scene.bench.cloud.machines.count == 2)
        #expect(await scene.bench.run(Self.update).exited(0).output == "No changes need to be applied\n")
    }
}
