// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import PKI
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// Somebody who can write to the store or to a mirror, but has no keyring, gets nothing signed.
@Suite("a hostile store", .tier(.integration)) struct HostileStoreTests {
    private let name = "demo.example.com"
    private let update = "update cluster demo.example.com --yes"
    private let layout = ClusterLayout(clusterName: "demo.example.com")

    private func replace(_ old: String, by new: String, at key: StoreKey, in bench: Bench) async throws {
        let text = String(decoding: try await bench.store.read(key)?.bytes ?? [], as: UTF8.self)
        try #require(text.contains(old))
        try await bench.store.write(Array(text.replacing(old, with: new).utf8), to: key, when: .always)
    }

    @Test("an altered spec is neither published nor shown, and the advice brings back the real one")
    func alteredSpec() async throws {
        let bench = try await Bench.withGeneration()
        try await replace("/files", by: "/files/evil", at: layout.cluster(), in: bench)
        for line in [update, "get all \(name) -o yaml", "delete ig nodes --name \(name) --yes"] {
            await bench.refuse(line, saying: "spec/cluster.json is damaged: \(StoredObject.rejection)")
        }
        try await bench.obey(update)
        #expect(try await !bench.succeed("get all \(name) -o yaml").contains("evil"))
    }

    @Test func aWorkersKeyOpensNoSecretOfTheControlPlane() async throws {
        let bench = try await Bench.withGeneration()
        let key = try await bench.repository.currentKeyring(of: name).key(of: .node)
        let secrets = SecretStore(store: bench.store, layout: layout)
        let names = try await secrets.names(for: .controlPlane)
        #expect(names.contains("kubernetes-ca"))
        for secret in names {
            await #expect(throws: KeyringError.self) { try await secrets.read(secret, of: .controlPlane, with: key) }
        }
    }

    @Test("an added object is not published, even if it is a copy of an authentic one")
    func addedObjects() async throws {
        let bench = try await Bench.withGeneration()
        let bytes = try await bench.store.read(layout.instanceGroup("nodes"))?.bytes ?? []
        for path in ["spec/instancegroups/more.json", "spec/other", "private/node/file-login.json"] {
            let key = try StoreKey("\(name)/\(path)")
            try await bench.store.write(bytes, to: key, when: .absent)
            await bench.refuse(update, saying: path)
            try await bench.store.remove(key, when: .always)
        }
    }

    @Test("an authority that is sealed to the public keys is not trusted, not even after the real one is restored")
    func forgedAuthority() async throws {
        let (bench, _) = try await Bench.withMachine()
        let repository = ClusterRepository(store: bench.store)
        let real = try await repository.secrets(of: name).keyset("kubernetes-ca").keyset
        var forged = real
        forged.pairs += try KeysetGenerator.certificateAuthority(
            name: real.name,
            commonName: "evil",
            now: Date(),
            years: 1
        ).pairs
        // Sealing uses only public keys, and this store adds no code.
        try await bench.forge(forged)
        await bench.refuse(update, saying: StoredObject.rejection)
        try await bench.obey(update)
        #expect(try await repository.secrets(of: name).keyset(real.name).keyset.bundle == real.bundle)
    }

    @Test("history is verified with the keyring, not with the keys in the store")
    func forgedHistory() async throws {
        let bench = try await Bench.withGeneration()
        try await bench.store.remove(try layout.head(), when: .always)
        try await bench.publish(generations: 2)
        for line in ["log \(name)", "diff --name \(name)", "revert 2 --name \(name) --yes"] {
            await bench.refuse(line, saying: "but the trusted keys are")
        }
    }

    @Test("an old note of a deletion does not excuse the loss of a new secret")
    func replayedDeletion() async throws {
        var bench = try await Bench.withGeneration()
        bench.files["secret"] = "text"
        let (create, place) = (
            "create secret login -f secret --name \(name)", try layout.secret("deleted-login", for: .admin)
        )
        for line in [create, "delete secret login --name \(name) --yes"] { try await bench.succeed(line) }
        let note = try await bench.store.read(place)?.bytes ?? []
        for line in [create, update] { try await bench.succeed(line) }
        try await bench.store.write(note, to: place, when: .always)
        try await bench.store.remove(try layout.secret("file-login", for: .node), when: .always)
        await bench.refuse(update, saying: "has lost the secret login")
    }

    @Test("a deleted secret is not missed when an older generation stands in for a lost object")
    func deletionBeforeALoss() async throws {
        var bench = try await Bench.withGeneration()
        bench.files["secret"] = "text"
        for line in [
            "create secret login -f secret --name \(name)", update, "delete secret login --name \(name) --yes", update,
        ] {
            try await bench.succeed(line)
        }
        try await bench.store.remove(try layout.object("nodes/nodes.json", in: 3), when: .always)
        let said = await bench.run("validate cluster \(name)").exited(2).output
        #expect(said.contains("generation 3 is missing") && !said.contains("file-login"))
        try await bench.succeed(update)
    }

    @Test("a file that has changed in the repository is published only on request")
    func changedDigest() async throws {
        var bench = try await Bench.withGeneration()
        bench.fileRepository.replaced = "kubelet"
        await bench.refuse(update, saying: "amd64/kubelet has changed in the file repository")
        try await bench.store.remove(try layout.object("nodes/nodes.json", in: 1), when: .always)
        for line in [update, "get assets \(name)"] { await bench.refuse(line, saying: "has changed") }
        #expect(
            try await bench.obey(update).map { $0.hasPrefix("\(update) --accept-new-digests --expect-digests ") } == [
                true
            ]
        )
    }

    @Test("a file that has changed since an earlier generation used it is refused too")
    func returningDigest() async throws {
        var bench = try await Bench.withGeneration()
        try await bench.edit("all", "1.20.2", "1.20.3")
        try await bench.succeed(update)
        try await bench.edit("all", "1.20.3", "1.20.2")
        bench.fileRepository.replaced = "kubelet"
        await bench.refuse(update, saying: "amd64/kubelet has changed")
    }

    @Test("a new machine is told the generation that was published for it")
    func minimumGeneration() async throws {
        var bench = try await EtcdScene().bench
        try await bench.edit("ig nodes", "Size: 1\n", "Size: 2\n")
        try await bench.succeed(update)
        #expect(await bench.cloud.userData.contains(#""minimumGeneration" : 2"#))
    }

    @Test("one update adds codes to a store without any, and keeps its keys")
    func storeWithoutCodes() async throws {
        var (bench, machine) = try await Bench.withMachine()
        try await bench.edit("all", "  encryptionConfig: true\n", "")
        try await bench.succeed(update)
        let authority = try await bench.authenticated.read(layout.keyset("kubernetes-ca"))?.bytes
        for (key, object) in await bench.store.objects {
            try await bench.store.write(ObjectAuthenticator.removingCode(from: object.bytes), to: key, when: .always)
        }
        try await replace("true", by: "null", at: layout.keyring(), in: bench)
        #expect(try await bench.succeed(update).contains("create authentication codes"))
        try await machine.follow(bench)
        #expect(try await bench.authenticated.read(layout.keyset("kubernetes-ca"))?.bytes == authority)
        try await replace("/files", by: "/files/evil", at: layout.cluster(), in: bench)
        await bench.refuse(update, saying: StoredObject.rejection)
    }
}
