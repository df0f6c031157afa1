// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import PKI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

@Suite struct HistoryTests {
    @Test("a generation contains the specs, the downloads and the machines' configuration")
    func whatAGenerationHolds() async throws {
        let bench = try await Bench.withGeneration()
        let layout = ClusterLayout(clusterName: "demo.example.com")
        let reader = try await ClusterRepository(store: bench.store).generations(of: "demo.example.com")
        let generation = try await reader.current()
        #expect(generation.manifest.author == "test@host")
        #expect(
            try await generation.object(named: "spec/cluster.json") == bench.authenticated.read(layout.cluster())?.bytes
        )
        let lock = try await JSONDecoder().decode(
            AssetLock.self,
            from: Data(generation.object(named: "assets.lock.json"))
        )
        #expect(lock.assets.map(\.name).contains("nodeup"))
        let config = try await JSONDecoder().decode(
            NodeConfig.self,
            from: Data(generation.object(named: "nodes/nodes.json"))
        )
        #expect(config.assets == lock.assets(of: .node, on: .amd64))
        #expect(config.signingPairs.isEmpty, "workers do not need to know who signs")
    }

    @Test("log, diff and revert show and undo changes")
    func undo() async throws {
        var bench = try await Bench.withGeneration()
        let before = try await bench.authenticated.read(
            ClusterLayout(clusterName: "demo.example.com").instanceGroup("nodes")
        )
        try await bench.edit("instancegroups nodes", "  maxSize: 1\n  minSize: 1", "  maxSize: 3\n  minSize: 3")
        var text = ""
        for line in [
            "update cluster demo.example.com --yes", "log demo.example.com", "diff --name demo.example.com",
            "diff 2 2 --name demo.example.com", "revert 1 --name demo.example.com",
            "revert 1 --name demo.example.com --yes", "log demo.example.com", "diff 1 3 --name demo.example.com",
            "update cluster demo.example.com", "log demo.example.com -o json --limit 1",
        ] {
            text += "$ \(line)\n" + (await bench.run(line).text)
        }
        try expectGolden(text, "history.txt")
        let after = try await bench.authenticated.read(
            ClusterLayout(clusterName: "demo.example.com").instanceGroup("nodes")
        )
        #expect(after?.bytes == before?.bytes)
    }

    @Test(
        "impossible reverts and comparisons are refused",
        arguments: [
            "revert 7 --name demo.example.com", "revert 0 --name demo.example.com", "diff 9 --name demo.example.com",
            "diff --name demo.example.com", "log other.example.com", "log demo.example.com --limit 0",
        ]
    )
    func refusals(_ line: String) async throws {
        let bench = try await Bench.withGeneration()
        let writes = await bench.store.count
        let result = await bench.run(line)
        #expect(result.code == 1)
        #expect(result.notes.split(separator: "\n").count == 1, "\(result.notes)")
        #expect(await bench.store.count == writes)
    }

    @Test("an etcd release that cannot read the data is refused", arguments: ["", "--yes"])
    func etcdVersion(option: String) async throws {
        var bench = try await Bench.withGeneration()
        // In both etcd clusters, which have to use the same release.
        try await bench.edit("all", "      name: a\n", "      name: a\n    version: 3.6.4\n")
        let writes = await bench.store.count
        let result = await bench.run("update cluster demo.example.com", option)
        #expect(result.code == 1)
        let text =
            "the version of etcd main of demo.example.com cannot be changed: an upgrade from 3.4.23 to 3.6.4 skips a minor release"
        #expect(result.notes.contains(text), "\(result.notes)")
        #expect(result.notes.contains("upgrade to 3.5 first"), "\(result.notes)")
        #expect(await bench.store.count == writes)
    }

    @Test("while etcd's record cannot be read, only another minor release is refused")
    func etcdVersionWithoutRecord() async throws {
        var bench = try await Bench.withGeneration()
        let record = try StoreKey("demo.example.com/etcd/main/identity.json")
        _ = try await bench.store.write(Array("junk".utf8), to: record, when: .always)
        let mend = await bench.run("update cluster demo.example.com")
        #expect(mend.code != 1, "\(mend.text)")
        try await bench.edit("all", "      name: a\n", "      name: a\n    version: 3.5.16\n")
        let result = await bench.run("update cluster demo.example.com")
        #expect(result.code == 1)
        #expect(result.notes.contains("it is not known which release has written its data"), "\(result.notes)")
    }

    @Test("revert restores the specs, but not the keys")
    func keysStay() async throws {
        let bench = try await Bench.withGeneration()
        for line in [
            "create keypair etcd-clients-ca --force --name demo.example.com", "update cluster demo.example.com --yes",
            "revert 1 --yes --name demo.example.com",
        ] {
            let result = await bench.run(line)
            #expect(result.code == 0, "\(result.text)")
        }
        let repository = ClusterRepository(store: bench.store)
        let current = try await repository.generations(of: "demo.example.com").current()
        let config = try await JSONDecoder().decode(
            NodeConfig.self,
            from: Data(current.object(named: "nodes/control-plane-local-a.json"))
        )
        let keyset = try await repository.secrets(of: "demo.example.com").keyset("etcd-clients-ca").keyset
        #expect(keyset.pairs.count == 2)
        #expect(config.certificateAuthorities["etcd-clients-ca"] == keyset.bundle)
    }
}
