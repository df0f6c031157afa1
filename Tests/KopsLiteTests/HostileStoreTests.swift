// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import PKI
import StateStore
import Testing

@testable import Operations

/// Somebody who can write to the store or to a mirror, but has no keyring, gets nothing signed.
@Suite("a hostile store") struct HostileStoreTests {
    private let name = "demo.example.com"
    private let update = "update cluster demo.example.com --yes"
    private let layout = ClusterLayout(clusterName: "demo.example.com")

    private func replace(_ old: String, by new: String, at key: StoreKey, in bench: Bench) async throws {
        let text = String(decoding: await bench.store.read(key)?.bytes ?? [], as: UTF8.self)
        try #require(text.contains(old))
        try await bench.store.write(Array(text.replacing(old, with: new).utf8), to: key, when: .always)
    }

    private func expectRefusal(_ line: String, naming words: String, in bench: Bench) async {
        let writes = await bench.store.count
        let result = await bench.run(line)
        #expect(result.code == 1 && result.notes.contains(words), "\(line): \(result.text)")
        #expect(await bench.store.count == writes)
    }

    @Test("an altered spec is neither published nor shown, and the advice brings back the real one")
    func alteredSpec() async throws {
        let bench = try await Bench.withGeneration()
        try await replace("/files", by: "/files/evil", at: layout.cluster(), in: bench)
        for line in [update, "get all \(name) -o yaml", "delete ig nodes --name \(name) --yes"] {
            await expectRefusal(line, naming: "spec/cluster.json is damaged: \(StoredObject.rejection)", in: bench)
        }
        try await bench.obey(update)
        #expect(try await !bench.succeed("get all \(name) -o yaml").contains("evil"))
    }

    @Test("an added object is not published, even if it is a copy of an authentic one")
    func addedObjects() async throws {
        let bench = try await Bench.withGeneration()
        let bytes = try await bench.store.read(layout.instanceGroup("nodes"))?.bytes ?? []
        for path in ["spec/instancegroups/more.json", "spec/other", "private/node/file-login.json"] {
            let key = try StoreKey("\(name)/\(path)")
            try await bench.store.write(bytes, to: key, when: .absent)
            await expectRefusal(update, naming: path, in: bench)
            await bench.store.remove(key, when: .always)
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
        try await ClusterSecrets(store: bench.store, layout: layout, keyring: repository.secrets(of: name).keyring)
            .write(forged, when: .always)
        await expectRefusal(update, naming: StoredObject.rejection, in: bench)
        try await bench.obey(update)
        #expect(try await repository.secrets(of: name).keyset(real.name).keyset.bundle == real.bundle)
    }

    @Test("history is verified with the keyring, not with the keys in the store")
    func forgedHistory() async throws {
        let bench = try await Bench.withGeneration()
        await bench.store.remove(try layout.head(), when: .always)
        try await bench.publish(generations: 2)
        for line in ["log \(name)", "diff --name \(name)", "revert 2 --name \(name) --yes"] {
            await expectRefusal(line, naming: "but the trusted keys are", in: bench)
        }
    }

    @Test("validate names any altered spec, keyset, secret or record of etcd")
    func everyObject() async throws {
        let bench = try await EtcdScene().bench
        let whole = await bench.store.objects
        let keys = whole.keys.filter { ["spec", "pki", "private", "etcd"].contains($0.parts.dropFirst().first) }
        #expect(keys.count > 25)
        for key in try Set(keys).subtracting([layout.keyring(), layout.trust()]) {
            try await bench.store.write((whole[key]?.bytes ?? []) + [0x20], to: key, when: .always)
            let text = await bench.run("validate cluster \(name)").text
            #expect(text.contains(key.description), "\(key): \(text)")
            await bench.store.restore(whole)
        }
    }

    @Test("a file that has changed in the repository is published only on request")
    func changedDigest() async throws {
        var bench = try await Bench.withGeneration()
        bench.fileRepository.replaced = "kubelet"
        await expectRefusal(update, naming: "amd64/kubelet has changed in the file repository", in: bench)
        await bench.store.remove(try layout.object("nodes/nodes.json", in: 1), when: .always)
        for line in [update, "get assets \(name)"] { await expectRefusal(line, naming: "has changed", in: bench) }
        #expect(try await bench.obey(update) == ["\(update) --accept-new-digests"])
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
        let authority = try await bench.store.read(layout.keyset("kubernetes-ca"))?.bytes
        for (key, object) in await bench.store.objects {
            try await bench.store.write(ObjectAuthenticator.removingCode(from: object.bytes), to: key, when: .always)
        }
        try await replace("true", by: "null", at: layout.keyring(), in: bench)
        #expect(try await bench.succeed(update).contains("create authentication codes"))
        try await machine.follow(bench)
        #expect(try await bench.store.read(layout.keyset("kubernetes-ca"))?.bytes == authority)
        try await replace("/files", by: "/files/evil", at: layout.cluster(), in: bench)
        await expectRefusal(update, naming: StoredObject.rejection, in: bench)
    }
}
