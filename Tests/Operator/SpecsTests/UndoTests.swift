// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// Changes that are refused, and undone by the printed commands.
@Suite("undo") struct UndoTests {
    private static let name = "demo.example.com"
    private static let update = "update cluster \(name) --yes"
    private static let unchanged = "No changes need to be applied\n"

    private func bench(_ options: String) async throws -> Bench {
        var bench = Bench()
        bench.cloud = TestCloud(isReal: true)
        for line in [
            "create cluster \(Self.name) --node-count 1 --file-repository \(RepositoryHTTP.url) \(options)",
            Self.update,
        ] {
            let result = await bench.run(line)
            try #require(result.code == 0, "\(result.text)")
        }
        return bench
    }

    @Test("control-plane groups that were never published go with the change that needed them")
    func growth() async throws {
        var bench = try await bench("--control-plane-count 1")
        let grown = await bench.run(
            "create cluster \(Self.name) --node-count 1 --control-plane-count 3 --dry-run -o yaml --file-repository",
            RepositoryHTTP.url
        ).exited(0)
        bench.files["three"] = grown.output.replacing("100.64.0.0/10", with: "10.128.0.0/10")
        #expect(await bench.run("replace -f three").code == 0)
        let refused = await bench.run(Self.update)
        #expect(refused.code == 1 && refused.notes.contains("spec.podCIDR"), "\(refused.text)")
        let undo = try #require(Remedy.commands(in: refused.notes).first)
        #expect(await bench.run(String(undo.dropLast(" --yes".count))).exited(0).output.contains("was never published"))
        let undone = await bench.run(undo).exited(0)
        for group in ["b", "c"] {
            let name = "spec/instancegroups/control-plane-local-\(group).json"
            #expect(undone.output.contains("delete \(name): it was never published"), "\(undone.text)")
        }
        #expect(await bench.run(Self.update).exited(0).output == Self.unchanged)
    }

    @Test("an interrupted revert is finished by running it again", .tier(.integration))
    func interrupted() async throws {
        var bench = try await bench("")
        let repository = ClusterRepository(store: bench.store)
        let before = try await repository.declared(Self.name).mapValues(\.bytes)
        let group = await bench.run("get ig nodes --name \(Self.name) -o yaml").exited(0).output
        bench.files["extra"] = group.replacing("name: nodes\n", with: "name: extra\n")
        #expect(await bench.run("create -f extra").code == 0)
        try await bench.edit("instancegroups nodes", "  maxSize: 1\n  minSize: 1", "  maxSize: 2\n  minSize: 2")
        #expect(await bench.run(Self.update).code == 0)
        let whole = await bench.store.objects
        let revert = "revert 1 --name \(Self.name) --yes"
        var writes = 0
        while true {
            await bench.store.restore(whole)
            await bench.store.failAfter(writes: writes)
            let first = await bench.run(revert)
            await bench.store.failAfter(writes: .max)
            if first.code == 0 { break }
            #expect(await bench.run(revert).code == 0)
            #expect(try await repository.declared(Self.name).mapValues(\.bytes) == before, "after \(writes) writes")
            writes += 1
        }
        #expect(writes > 3)
    }

    @Test("a group that an etcd member needs gets its machine back")
    func oneMember() async throws {
        var scene = try await EtcdScene()
        try await scene.bench.edit(
            "instancegroups control-plane-local-b",
            "  maxSize: 1\n  minSize: 1",
            "  maxSize: 1\n  minSize: 0"
        )
        #expect(try await scene.bench.obey(Self.update) == ["revert 1 --name \(Self.name) --yes"])
    }

    @Test("a revert that is refused suggests other generations")
    func refusedRevert() async throws {
        var bench = try await Bench.withGeneration()
        try await bench.edit("all", "nonMasqueradeCIDR: 100.64.0.0/10", "nonMasqueradeCIDR: 10.128.0.0/10")
        #expect(await bench.run(Self.update).code == 0)
        bench.cloud = TestCloud(isReal: true)
        #expect(await bench.run(Self.update).code == 0)
        let refused = await bench.run("revert 1 --name \(Self.name) --yes")
        #expect(refused.code == 1 && Remedy.commands(in: refused.notes) == ["log \(Self.name)"], "\(refused.text)")
        #expect(await bench.run("log \(Self.name)").code == 0)
    }

    @Test("machines that no cloud launches stay the only ones")
    func byHand() async throws {
        var bench = try await Bench.withGeneration()
        bench.cloud = TestCloud(isReal: true)
        for machine in ["control-plane-local-a-1", "nodes-1"] { try await bench.report(.sample(machine, .converged)) }
        try await bench.edit("all", "nonMasqueradeCIDR: 100.64.0.0/10", "nonMasqueradeCIDR: 10.128.0.0/10")
        try await bench.obey("update cluster \(Self.name) --target store --yes")
        #expect(await bench.run("update cluster \(Self.name) --target store").exited(0).output == Self.unchanged)
        #expect(await bench.cloud.log.isEmpty)
        let refused = await bench.run("toolbox exec nodes-1 --name \(Self.name) -- nodeup apply")
        #expect(refused.code == 1 && refused.notes.contains("do this on the machine"), "\(refused.text)")
    }
}
