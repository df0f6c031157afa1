// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Foundation
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// Machines may have the last copy of what the store has lost.
@Suite("what only machines still have is kept") struct LastCopyTests {
    private static let cluster = EtcdScene.cluster

    /// What is wrong with a keyset, and whether the command has the keyring.
    enum Damage: CaseIterable {
        case cut
        case cutWithoutKeyring
        case sealedToOthers
    }

    @Test(
        "a machine with the last copy of damaged keys stays, and validate reports them",
        .tier(.integration),
        arguments: Damage.allCases
    )
    func damagedKeyset(damage: Damage) async throws {
        var scene = try await EtcdScene()
        let whole = await scene.bench.store.objects
        let layout = ClusterLayout(clusterName: Self.cluster)
        if damage == .cutWithoutKeyring { scene.bench.environment["KOPSLITE_KEYRING"] = "/nonexistent/keyring.json" }
        for name in KeysetName.controlPlane {
            await scene.bench.store.restore(whole)
            if damage == .sealedToOthers {
                try await SecretStore(store: scene.bench.store, layout: layout).write(
                    [1],
                    as: name,
                    for: .controlPlane,
                    keyring: Keyring(cluster: Self.cluster, notAfter: .distantFuture),
                    when: .always
                )
            } else {
                try await scene.bench.store.write([0x7B], to: layout.secret(name, for: .controlPlane), when: .always)
            }
            let deleted = await scene.bench.run(
                "delete instance control-plane-local-a-1 --name \(Self.cluster) --yes"
            )
            #expect(deleted.code == 1, "\(deleted.text)")
            #expect(deleted.notes.contains("import keypair \(name) --from control-plane-local-a-1 "), "\(deleted.text)")
            let report = await scene.bench.run("validate cluster \(Self.cluster)")
            #expect(report.code == 2 && report.output.contains("the private keys of \(name), "), "\(report.text)")
        }
        #expect(await scene.bench.cloud.machines.count == 4)
    }

    @Test("a lost store does not lead to new keys beside running machines")
    func lostStore() async throws {
        var bench = Bench()
        bench.cloud = TestCloud(isReal: true)
        let create =
            "create cluster \(Self.cluster) --zones local-a --kubernetes-version 1.20.2 --file-repository"
            + " \(RepositoryHTTP.url) --yes"
        #expect(await bench.run(create).code == 0)
        for key in await bench.store.keys { try await bench.store.remove(try StoreKey(key), when: .always) }
        let refused = await bench.run(create)
        #expect(refused.code == 1 && refused.notes.contains("would not trust new keys"), "\(refused.text)")
        #expect(await bench.store.keys.allSatisfy { $0.contains("/spec/") }, "there are new keys")
        for line in Remedy.commands(in: refused.notes) {
            let followed = await bench.run(Remedy.confirmed(line))
            #expect(followed.code == 0, "\(followed.text)")
        }
        let again = await bench.run(create)
        #expect(again.code == 0, "\(again.text)")
    }
}
