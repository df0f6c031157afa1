// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// Machines learn from the signed generation for whom to seal backups.
@Suite("sealed backups") struct SealedBackupTests {
    private func config(_ group: String, _ bench: Bench) async throws -> NodeConfig {
        let generation = try await ClusterRepository(store: bench.store).generations(of: "demo.example.com").current()
        return try await JSONDecoder().decode(
            NodeConfig.self,
            from: Data(generation.object(named: "nodes/\(group).json"))
        )
    }

    @Test("backups are sealed to the operators and the control plane, unless that is turned off")
    func recipients() async throws {
        var bench = try await Bench.withGeneration()
        let told = try await config("control-plane-local-a", bench).controlPlane?.etcdClusters[0].backupRecipients
        let place = try ClusterLayout(clusterName: "demo.example.com").keyring()
        let bytes = try #require(await bench.store.read(place)).bytes
        let keyring = try Keyring(decoding: bytes, for: "demo.example.com")
        let keys = try [SecretReader.admin, .controlPlane].map { try keyring.key(of: $0) }
        #expect(told?.map(\.publicKey) == keys.map(\.publicKey))
        #expect(told?.map(\.reader) == ["admin", "control-plane"])
        #expect(try await config("nodes", bench).controlPlane == nil)
        try await bench.edit("all", "    name: main\n", "    name: main\n    backups:\n      encrypted: false\n")
        try await bench.succeed("update cluster demo.example.com --yes")
        #expect(try await config("control-plane-local-a", bench).controlPlane?.etcdClusters[0].backupRecipients == nil)
    }
}
