// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// The etcd cluster `events` is removed from the spec while the control plane shrinks.
@Suite("removed etcd cluster") struct RemovedEtcdClusterTests {
    private func scene() async throws -> EtcdScene {
        var scene = try await EtcdScene()
        try await scene.shrink(events: false)
        let main = scene.place("main")
        scene.bench.clock = TestClock { _ in try? await EtcdScene.leave(main) }
        let updated = await scene.bench.run("update cluster demo.example.com --yes")
        try #require(updated.code == 0, "\(updated.text)")
        return scene
    }

    @Test("its former members do not keep a machine")
    func deleted() async throws {
        let scene = try await scene()
        let command = "delete instance control-plane-local-a-1 --name demo.example.com"
        let plan = await scene.bench.run(command).exited(0)
        #expect(plan.output.contains("etcd main has no other member") && !plan.output.contains("events"))
        #expect(await scene.bench.run(command, "--yes").code == 0)
    }

    @Test("it cannot come back without its members, and the printed command ends that")
    func returned() async throws {
        var scene = try await scene()
        try await scene.bench.edit("all", "    name: main\n", "    name: main\n" + EtcdScene.events)
        let followed = try await scene.bench.obey("update cluster demo.example.com --yes")
        #expect(followed == ["revert 2 --name demo.example.com --yes"])
    }
}
