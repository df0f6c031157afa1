// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import NodeBuilders
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// The rotation of the control plane's and the operators' reader keys, beside machines that keep running.
@Suite("rotation of reader keys", .tier(.store)) struct ReaderRotationTests {
    private let layout = KeyedCluster.layout

    private func expectRefusal(_ line: String, _ words: String, in cluster: KeyedCluster) async {
        await cluster.bench.run(line).expectRefusal(words)
    }

    /// A key opens no secret, and its code is accepted by nobody.
    private func expectUseless(_ key: ReaderKey, at place: StoreKey, in cluster: KeyedCluster) async throws {
        let (store, objects) = await (cluster.bench.store, cluster.bench.store.objects)
        let secrets = SecretStore(store: store, layout: layout)
        for role in ReaderKeyList.roles {
            for name in try await secrets.names(for: role) {
                await #expect(throws: KeyringError.self) { try await secrets.read(name, of: role, with: key) }
            }
        }
        try await store.write(
            ObjectAuthenticator(key).adding(to: Array("{}".utf8), at: place),
            to: place,
            when: .always
        )
        let members = key.reader == .admin ? [] : cluster.controlPlanes.compactMap { cluster.machines[$0]?.store }
        for reader in members + [cluster.bench.authenticated] {
            #expect(try await reader.read(place)?.isRejected == true)
        }
        await store.restore(objects)
        let inputs = try await #require(cluster.machines[cluster.controlPlanes[0]]).inputs
        let recipients = inputs.config.controlPlane?.etcdClusters[0].backupRecipients?.map(\.publicKey)
        #expect(recipients?.count == 2 && recipients?.contains(key.publicKey) == false)
    }

    /// The recovery keyring arrives at the same keys.
    private func expectRecovery(in cluster: KeyedCluster) async throws {
        let repository = ClusterRepository(store: cluster.bench.store, keyringFile: try cluster.recoveryFile)
        let recovered = try await repository.currentKeyring(of: KeyedCluster.name, isPreview: true)
        let current = try await cluster.keyring
        for reader in SecretReader.allCases {
            #expect(try recovered.key(of: reader) == current.key(of: reader))
            #expect(recovered.keys(of: reader) == current.keys(of: reader) && recovered.pending == current.pending)
        }
    }

    @Test func theControlPlanes() async throws {
        try await KeyedCluster.run { cluster in
            let old = try cluster.original.key(of: .controlPlane)
            let first = try await #require(cluster.machines[cluster.controlPlanes[0]]).inputs
            let (promote, distrust) = (
                "promote keypair control-plane-reader", "distrust keypair control-plane-reader \(old.id)"
            )
            try await cluster.interrupt("create keypair control-plane-reader")
            try await cluster.update()
            try await expectRecovery(in: cluster)
            await expectRefusal("create keypair control-plane-reader", "is not finished", in: cluster)
            await expectRefusal(distrust, "still writes with", in: cluster)
            await expectRefusal("\(promote) --force", "--force is not valid", in: cluster)
            for name in cluster.controlPlanes {
                await expectRefusal(promote, name, in: cluster)
                try await cluster.launch(name)
                try await cluster.expectHarmony()
            }
            try await cluster.interrupt(promote)
            await expectRefusal(distrust, "has not been published", in: cluster)
            try await cluster.bench.succeed("update cluster --yes")
            await expectRefusal(distrust, "has not been applied", in: cluster)
            try await cluster.update()
            try await cluster.interrupt(distrust)
            try await cluster.update()
            try await expectUseless(old, at: layout.etcdIdentity("main"), in: cluster)
            try await expectRecovery(in: cluster)

            let last = try await #require(cluster.machines[cluster.controlPlanes[0]]).inputs
            let new = try await cluster.keyring.key(of: .controlPlane).id
            #expect(last.encryptionKey == first.encryptionKey, "Secrets in old backups stay readable")
            #expect(last.config.readerKeys == [new] && last.laterEncryptionKeys?.keys.sorted() == [new])
        }
    }

    @Test func theOperators() async throws {
        try await KeyedCluster.run { cluster in
            let (old, recovery) = try (cluster.original.key(of: .admin), "--recovery \(cluster.recoveryFile)")
            let create = "create keypair admin-reader"
            await expectRefusal(create, "--recovery FILE", in: cluster)
            await expectRefusal("\(create) --recovery \(try cluster.keyringFile)", "is not the recovery", in: cluster)
            try await cluster.bench.succeed("\(create) \(recovery)")
            try await cluster.update()
            try await expectRecovery(in: cluster)
            try await cluster.interrupt("distrust keypair admin-reader \(old.id) \(recovery)")
            try await cluster.update()
            try await expectUseless(old, at: layout.instanceGroup("nodes"), in: cluster)

            // The keys of roles that follow are out of the old keyring's reach, but not of the recovery keyring's.
            for role in ReaderKeyList.roles {
                try await cluster.bench.succeed("create keypair \(role.keyset)")
                try await cluster.update()
                #expect(try await cluster.keyring.key(of: role).id != cluster.original.nextKey(of: role).id)
            }
            try await cluster.launch("nodes-1")
            try await cluster.expectHarmony()
            try await expectRecovery(in: cluster)
            let report = try layout.status(of: "nodeup", on: "nodes-1")
            var thief = cluster.original
            thief.readers += try await [cluster.keyring.key(of: .node)]
            let bytes = try #require(await cluster.bench.store.read(report)).bytes
            #expect(
                try !Authentication(by: thief.authenticators(ofMachine: "nodes-1", isAdmitted: false)).accepts(
                    bytes,
                    at: report
                )
            )
        }
    }

    @Test func onAWSTheWorkersThatTheOldKeyHasAdmittedHoldItUp() throws {
        var keyring = Keyring(cluster: KeyedCluster.name, notAfter: .distantFuture)
        let (old, worker) = (try keyring.key(of: .controlPlane), Bench.admittedWorker)
        let place = try layout.status(of: "nodeup", on: worker)
        func report() throws -> [UInt8] {
            let keys = try RoleKeys(decoding: RoleKeys(keyring).encoded()).keys(ofInstance: worker, as: .node)
            return ObjectAuthenticator(keys.machine).adding(to: Array("{}".utf8), at: place)
        }
        func accepted(_ reports: [[UInt8]]) throws -> [Bool] {
            try reports.map {
                try Authentication(by: keyring.authenticators(ofMachine: worker, isAdmitted: true)).accepts(
                    $0,
                    at: place
                )
            }
        }
        var reports = [try report()]
        keyring.readers.append(try keyring.nextKey(of: .controlPlane))
        reports.append(try report())
        #expect(try accepted(reports) == [true, true])
        keyring.retire(old)
        #expect(try accepted(reports) == [false, true])
        #expect(try RoleKeys(decoding: RoleKeys(keyring).encoded()).controlPlane.former == [old])
    }
}
