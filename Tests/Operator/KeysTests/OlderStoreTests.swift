// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import EtcdManager
import Foundation
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd

/// Stores as earlier releases wrote them; their keys protect nothing.
///
/// `older-store` is from before machine keys. `store-without-codes` is from before any authentication codes, and has the
/// record and a backup of a real etcd, whose chunk is in Base64.
@Suite("a store of an older release") struct OlderStoreTests {
    private let name = "demo.example.com"
    private let update = "update cluster demo.example.com --yes"

    private func bench(_ fixture: String) async throws -> Bench {
        let file = URL(fileURLWithPath: inRepository("Tests/KopsLiteTests/Golden/\(fixture).json"))
        var bench = Bench(keyringDirectory: NSTemporaryDirectory() + "keyrings-\(UUID())")
        bench.now = Date()
        for (key, text) in try JSONDecoder().decode([String: String].self, from: Data(contentsOf: file)) {
            let bytes = key.hasSuffix("/0") ? try #require(Data(base64Encoded: text)) : Data(text.utf8)
            try await bench.store.write(Array(bytes), to: StoreKey(key), when: .always)
        }
        return bench
    }

    @Test func aKeyringInTheStoreStaysUnused() async throws {
        let bench = try await bench("older-store")
        let before = await bench.store.objects
        let refused = await bench.run(update)
        #expect(refused.code == 1 && refused.notes.contains("keyring.json is not used"), "\(refused.text)")
        #expect(
            await bench.store.objects == before && !FileManager.default.fileExists(atPath: bench.keyringDirectory ?? "")
        )
    }

    @Test(
        "updates move it to the current formats with the same keys, once its machines are gone",
        .tier(.integration),
        arguments: ["older-store", "store-without-codes"]
    )
    func migration(fixture: String) async throws {
        let bench = try await bench(fixture)
        defer { try? FileManager.default.removeItem(atPath: bench.keyringDirectory ?? "") }
        func current() async throws -> Generation { try await bench.repository.generations(of: name).current() }
        let older = ClusterRepository(store: bench.store)
        let authorities = try await older.generations(of: name).current().controlPlaneNode()?.certificateAuthorities
        var before = bench
        before.keyringDirectory = nil
        var machine = try await TestMachine(in: before)
        try await bench.report(.sample("nodes-1", .converged), with: nil)

        try await bench.succeed("toolbox move-keyring \(name) --yes")
        // The fixtures' agents are not those of this release.
        #expect(try await bench.obey(update).allSatisfy { $0.hasPrefix("\(update) --accept-new-digests") })
        #expect(await !bench.store.keys.contains { $0.hasSuffix("keyring.json") })
        try await machine.follow(bench)
        let config = try #require(await current().controlPlaneNode())
        #expect(config.certificateAuthorities == authorities && config.hasMachineKeys == true)
        #expect(
            try await current().manifest.isFromKeyring && config.controlPlane?.etcdClusters[0].backupRecipients != nil
        )
        let addon = String(decoding: try await current().object(named: "addons/bootstrap.json"), as: UTF8.self)
        #expect(!addon.contains("system:bootstrappers"))
        try await bench.report(.sample("nodes-1", .converged), with: bench.machineKey("nodes-1"))
        #expect(try await StatusBoard.read(of: name, in: bench.authenticated).damaged == [])
        try await bench.report(.sample("nodes-1", .converged), with: nil)
        #expect(try await StatusBoard.read(of: name, in: bench.authenticated).damaged.count == 1)
        if fixture == "store-without-codes" { try await checkEtcd(in: bench) }
    }

    /// What etcd had written stays usable, and nothing new gets in without a code.
    private func checkEtcd(in bench: Bench) async throws {
        let (place, layout) = (EtcdPlace(name, "main", in: bench.authenticated), ClusterLayout(clusterName: name))
        #expect(try await place.registers.read(.record)?.value.voters == ["a"])
        let backup = try #require(await place.backups.list().first?.record)
        try await place.backups.fetch(backup, into: FilePath("\(bench.keyringDirectory ?? "")/snapshot"), with: nil)
        let objects = try await bench.authenticated.read(bench.store.list(layout.etcd()))
        #expect(objects.count >= 6 && !objects.values.contains { $0.isRejected })

        let command = try layout.etcdRegister("main", Slot.command.path)
        try await bench.store.write(
            encodeForStore(OperatorCommand(id: "1", restore: "\(backup.name)")),
            to: command,
            when: .always
        )
        #expect(try await bench.authenticated.read(command)?.isRejected == true)
    }
}
