// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import StateStore
import Testing

@testable import Operations

/// `Golden/older-store.json` is what the CLI wrote before there were machine keys; its keys protect nothing.
@Suite("a store of an older release") struct OlderStoreTests {
    private let name = "demo.example.com"
    private let update = "update cluster demo.example.com --yes"

    private func bench() async throws -> Bench {
        let file = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appendingPathComponent(
            "Golden/older-store.json"
        )
        var bench = Bench(keyringDirectory: NSTemporaryDirectory() + "keyrings-\(UUID())")
        bench.now = Date()
        for (key, text) in try JSONDecoder().decode([String: String].self, from: Data(contentsOf: file)) {
            try await bench.store.write(Array(text.utf8), to: StoreKey(key), when: .always)
        }
        return bench
    }

    @Test("updates move it to the current formats with the same keys, while its machines are replaced")
    func migration() async throws {
        let bench = try await bench()
        defer { try? FileManager.default.removeItem(atPath: bench.keyringDirectory ?? "") }
        func current() async throws -> Generation { try await bench.repository.generations(of: name).current() }
        let authorities = try await current().controlPlaneNode()?.certificateAuthorities
        var machine = try await TestMachine(in: bench)
        try await bench.report(.sample("nodes-1", .converged), with: nil)

        try await bench.obey(update)
        try await machine.follow(bench)
        let config = try #require(await current().controlPlaneNode())
        #expect(config.certificateAuthorities == authorities && config.hasMachineKeys == nil)
        #expect(
            try await current().manifest.expires != nil && config.controlPlane?.etcdClusters[0].backupRecipients != nil
        )
        let addon = String(decoding: try await current().object(named: "addons/bootstrap.json"), as: UTF8.self)
        #expect(!addon.contains("system:bootstrappers"))
        #expect(try await StatusBoard.read(of: name, in: bench.authenticated).damaged == [])

        let warnings = await bench.run(update).notes
        #expect(warnings.contains("not verified yet: nodes-1;"), "\(warnings)")
        try await bench.succeed(Remedy.commands(in: warnings)[0])
        #expect(await !bench.store.keys.contains { $0.hasSuffix("keyring.json") })
        try await bench.report(.sample("nodes-1", .converged), with: bench.machineKey("nodes-1"))
        try await bench.succeed(update)
        try await machine.follow(bench)
        #expect(try await current().controlPlaneNode()?.hasMachineKeys == true)
        try await bench.report(.sample("nodes-1", .converged), with: nil)
        #expect(try await StatusBoard.read(of: name, in: bench.authenticated).damaged.count == 1)
    }
}
