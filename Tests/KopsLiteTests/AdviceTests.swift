// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import EtcdManager
import Foundation
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// Advice that a tired operator may follow word by word, when several things have gone wrong at once.
@Suite("advice costs no cluster") struct AdviceTests {
    private static let update = "update cluster \(EtcdScene.cluster) --yes"

    private func lose(_ names: String..., in bench: Bench) async throws {
        for name in names { try await bench.store.remove(try StoreKey("\(EtcdScene.cluster)/\(name)"), when: .always) }
    }

    private func machines(_ bench: Bench) async -> Int { await bench.cloud.machines.count }

    @Test("without its spec and its head, a cluster is still one")
    func lostCluster() async throws {
        let scene = try await EtcdScene()
        try await lose("head", "spec/cluster.json", in: scene.bench)
        for line in [Self.update, "validate cluster \(EtcdScene.cluster)", "create cluster \(EtcdScene.cluster)"] {
            let result = await scene.bench.run(line)
            #expect(result.code == 1 && result.notes.contains("its machines may still be running"), "\(result.text)")
            #expect(result.notes.contains("restore memory://store/\(EtcdScene.cluster)/head"), "\(result.text)")
        }
    }

    @Test(
        "machines go with their group only if somebody deletes it",
        arguments: [
            "head", "generations/1/manifest.json", "pki/signing.json",
        ]
    )
    func lostGroup(other: String) async throws {
        let scene = try await EtcdScene()
        let before = await machines(scene.bench)
        try await lose("spec/instancegroups/nodes.json", other, in: scene.bench)
        for line in [
            Self.update,
            "delete ig control-plane-local-b control-plane-local-c --name \(EtcdScene.cluster) --yes",
        ] {
            let result = await scene.bench.run(line)
            #expect(result.code == 1, "\(line): \(result.text)")
            #expect(await machines(scene.bench) == before, "\(line): \(result.text)")
        }
    }

    @Test("several lost groups that nobody needs are deleted by the printed command", .tier(.integration))
    func lostGroups() async throws {
        var scene = try await EtcdScene()
        let before = await machines(scene.bench)
        let group = await scene.bench.run("get ig nodes --name \(EtcdScene.cluster) -o yaml").exited(0).output
        for name in ["one", "two"] {
            scene.bench.files[name] = group.replacing("name: nodes\n", with: "name: \(name)\n")
            #expect(await scene.bench.run("create -f \(name)").code == 0)
        }
        #expect(await scene.bench.run(Self.update).code == 0)
        #expect(await machines(scene.bench) == before + 2)
        try await lose("spec/instancegroups/one.json", "spec/instancegroups/two.json", "head", in: scene.bench)
        try await scene.bench.report(.sample("one-1", .converged))
        await scene.bench.refuse(Self.update, "--target store", saying: "its machines exist: one-1")
        let refused = await scene.bench.run(Self.update)
        let command = try #require(Remedy.commands(in: refused.notes).last)
        #expect(refused.code == 1 && command.hasPrefix("delete instancegroup one two"), "\(refused.text)")
        let deleted = await scene.bench.run(command, "--yes")
        #expect(deleted.code == 0, "\(deleted.text)")
        #expect(await machines(scene.bench) == before)
        #expect(await scene.bench.run(Self.update).exited(0).output == "No changes need to be applied\n")
    }

    @Test("a group can be deleted without touching machines")
    func groupOnlyInStore() async throws {
        let scene = try await EtcdScene()
        let groups = "control-plane-local-b control-plane-local-c"
        let result = await scene.bench.run("delete ig \(groups) --name \(EtcdScene.cluster) --target store --yes")
            .exited(0)
        #expect(result.output.contains("publish generation"), "\(result.text)")
        #expect(await machines(scene.bench) == 4)
    }

    @Test("a machine that does not report may have the quorum's last member")
    func silentMember() async throws {
        let scene = try await EtcdScene()
        await scene.bench.cloud.stop(machine: "control-plane-local-c-1", of: "")
        let silent = AgentStatus.sample("control-plane-local-b-1", .converged, agent: "protokube", age: 600)
        try await scene.bench.report(silent)
        let command = "delete instance control-plane-local-b-1 --name \(EtcdScene.cluster) --yes"
        let refused = await scene.bench.run(command)
        #expect(refused.code == 1 && refused.notes.contains("would have no quorum"), "\(refused.text)")
        // The one that is stopped has nothing to lose.
        #expect(await scene.bench.run(command.replacing("-b-1", with: "-c-1")).code == 0)
    }

    @Test("the machine with the last copy of a private key stays")
    func lastKey() async throws {
        let scene = try await EtcdScene()
        try await lose("private/control-plane/kubernetes-ca.json", in: scene.bench)
        let result = await scene.bench.run("delete instance control-plane-local-a-1 --name \(EtcdScene.cluster) --yes")
        #expect(result.code == 1 && result.notes.contains("kopslite import keypair kubernetes-ca"), "\(result.text)")
        #expect(await machines(scene.bench) == 4)
    }

    @Test("going back to a generation leaves alone what was never published")
    func unpublished() async throws {
        var scene = try await EtcdScene()
        let group = await scene.bench.run("get ig nodes --name \(EtcdScene.cluster) -o yaml").exited(0).output
        scene.bench.files["extra.yaml"] = group.replacing("name: nodes\n", with: "name: extra\n")
        let created = await scene.bench.run("create -f extra.yaml")
        #expect(created.code == 0, "\(created.text)")
        #expect(await scene.bench.run("revert 1 --name \(EtcdScene.cluster) --yes").code == 0)
        #expect(await scene.bench.run("get ig extra --name \(EtcdScene.cluster)").code == 0)
    }

    @Test("a secret that the store has lost is not taken from machines, unless somebody deletes it")
    func lostSecret() async throws {
        var scene = try await EtcdScene()
        scene.bench.files["login"] = "user"
        for line in ["create secret login -f login --name \(EtcdScene.cluster)", Self.update] {
            #expect(await scene.bench.run(line).code == 0)
        }
        try await lose("private/node/file-login.json", in: scene.bench)
        let refused = await scene.bench.run(Self.update)
        #expect(refused.code == 1 && refused.notes.contains("has lost the secret login"), "\(refused.text)")
        for line in ["delete secret login --name \(EtcdScene.cluster) --yes", Self.update] {
            let result = await scene.bench.run(line)
            #expect(result.code == 0, "\(result.text)")
        }
    }

    @Test("a machine that is off has not converged, whatever it reported before")
    func stoppedMachine() async throws {
        let scene = try await EtcdScene()
        let watch = "watch cluster \(EtcdScene.cluster) --until-converged --timeout 2s"
        #expect(await scene.bench.run(watch).code == 0)
        await scene.bench.cloud.stop(machine: "nodes-1", of: "")
        let result = await scene.bench.run(watch)
        #expect(result.code == 1 && result.notes.contains("nodes-1 (stopped"), "\(result.text)")
    }
}
