// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import NodeTesting
import PKI
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// Objects missing from the store: running the suggested commands repairs the cluster without harming its machines.
@Suite("lost objects", .tier(.integration)) struct LossTests {
    private static let name = "demo.example.com"
    private static let update = "update cluster \(name) --yes"

    /// The private keys that machines rely on.
    private func authority(_ bench: Bench) async throws -> [String] {
        let secrets = try await ClusterRepository(store: bench.store).secrets(of: Self.name)
        var pairs: [String] = []
        for name in KeysetName.controlPlane {
            pairs += try await secrets.keyset(name).keyset.pairs.compactMap(\.privateKey)
        }
        return pairs
    }

    private func declaration(_ bench: Bench) async throws -> [String: [UInt8]] {
        try await ClusterRepository(store: bench.store).declared(Self.name).mapValues(\.bytes)
    }

    /// Expects machines to accept the current generation, and nothing to be left to update.
    private func expectSound(_ bench: Bench, _ machine: inout TestMachine, _ what: String) async throws {
        try await machine.follow(bench)
        let rest = await bench.run("update cluster \(Self.name)")
        #expect(rest.output == "No changes need to be applied\n" && rest.code == 0, "\(what): \(rest.text)")
    }

    /// One object of each kind, except for the keyring, which only operators have.
    private static let objects = [
        "discovery/api.json", "head", "generations/2/manifest.json", "generations/2/objects/nodes/nodes.json",
        "pki/kubernetes-ca.json", "pki/signing.json", "private/control-plane/machines/addresses.json",
        "private/control-plane/kubernetes-ca.json", "private/control-plane/service-account.json",
        "spec/cluster.json", "spec/instancegroups/nodes.json",
    ]

    @Test("a lost or damaged object is repaired by the suggested commands", arguments: objects)
    func oneObject(name: String) async throws {
        let (bench, machine) = try await Bench.withMachine()
        let whole = await bench.store.objects
        let (keys, declared) = (try await authority(bench), try await declaration(bench))
        let key = try StoreKey("\(Self.name)/\(name)")
        for damage in [nil, [0x7B]] as [[UInt8]?] {
            await bench.store.restore(whole)
            if let damage {
                try await bench.store.write(damage, to: key, when: .always)
            } else {
                try await bench.store.remove(key, when: .always)
            }
            var machine = machine
            try await bench.obey(Self.update)
            try await expectSound(bench, &machine, name)
            #expect(try await authority(bench) == keys, "the cluster has other keys")
            #expect(try await declaration(bench) == declared, "the declaration has changed")
        }
    }

    @Test("a spec that is lost with its generation comes back from an older one, as advised")
    func specAndGeneration() async throws {
        var (bench, machine) = try await Bench.withMachine()
        let spec = try StoreKey("\(Self.name)/spec/cluster.json")
        try await bench.store.remove(spec, when: .always)
        try await bench.store.remove(try StoreKey("\(Self.name)/generations/2/manifest.json"), when: .always)
        let notes = await bench.run(Self.update).exited(1).notes
        #expect(notes.contains("generations/N/objects/spec"), "\(notes)")
        let older = try await bench.store.read(StoreKey("\(Self.name)/generations/1/objects/spec/cluster.json"))
        bench.files["FILE"] = String(decoding: older?.bytes ?? [], as: UTF8.self)
        try await bench.succeed(PrintedHint.command("replace", in: notes))
        try await bench.obey(Self.update)
        try await expectSound(bench, &machine, "spec and generation")
    }

    @Test("a spec and an authority that are lost together both come back")
    func specAndKeys() async throws {
        let (bench, follower) = try await Bench.withMachine()
        var machine = follower
        for name in ["spec/cluster.json", "private/control-plane/kubernetes-ca.json"] {
            try await bench.store.remove(try StoreKey("\(Self.name)/\(name)"), when: .always)
        }
        try await bench.obey(Self.update)
        try await expectSound(bench, &machine, "spec and keys")
    }

    @Test("lists say what the store has lost")
    func lists() async throws {
        let (bench, _) = try await Bench.withMachine()
        try await bench.store.remove(try StoreKey("\(Self.name)/generations/1/manifest.json"), when: .always)
        #expect(await bench.run("log \(Self.name)").exited(0).notes.contains("the generation before 2 is lost"))
        try await bench.store.remove(try StoreKey("\(Self.name)/spec/cluster.json"), when: .always)
        #expect(try await bench.obey("get clusters") == ["revert 2 --name \(Self.name) --yes"])
    }

    /// What somebody puts back as it was before the authority was replaced.
    enum OlderKeys: CaseIterable {
        case privatePart
        case keyset
        case store

        func includes(_ key: StoreKey) -> Bool {
            switch self {
            case .privatePart: key.parts.suffix(2) == ["control-plane", "kubernetes-ca.json"]
            case .keyset: key.parts.last == "kubernetes-ca.json"
            case .store: !key.parts.contains("status")
            }
        }
    }

    /// Replaces the authority on every machine, then puts back the older copy.
    private func rotated(_ copy: OlderKeys) async throws -> (Bench, TestMachine, keys: [String]) {
        var (bench, machine) = try await Bench.withMachine()
        let older = await bench.store.objects.filter { copy.includes($0.key) }
        for step in ["create", "promote"] {
            for line in ["\(step) keypair kubernetes-ca --force --name \(Self.name)", Self.update] {
                let result = await bench.run(line)
                try #require(result.code == 0, "\(result.text)")
            }
            try await machine.follow(bench)
        }
        bench.cloud = try await machine.cloud(bench)
        let keys = try await authority(bench)
        await bench.store.restore(bench.store.objects.merging(older) { $1 })
        return (bench, machine, keys)
    }

    @Test("an older copy of a keyset does not replace the current one", arguments: OlderKeys.allCases)
    func olderKeys(copy: OlderKeys) async throws {
        let (bench, follower, keys) = try await rotated(copy)
        var machine = follower
        let refused = await bench.run(Self.update)
        let command = "kopslite import keypair kubernetes-ca --from \(TestMachine.name) --name \(Self.name)"
        #expect(refused.code == 1 && refused.notes.contains(command), "\(refused.text)")
        try await bench.obey(Self.update)
        try await expectSound(bench, &machine, "\(copy)")
        #expect(try await authority(bench) == keys)
    }

    @Test("a new keypair replaces keys that no machine has any more", arguments: OlderKeys.allCases)
    func givenUp(copy: OlderKeys) async throws {
        let (bench, follower, _) = try await rotated(copy)
        var machine = follower
        for line in ["create keypair kubernetes-ca --force --name \(Self.name)", Self.update] {
            let result = await bench.run(line)
            #expect(result.code == 0, "\(result.text)")
        }
        try await expectSound(bench, &machine, "\(copy)")
    }

    /// Other damage, after which no valid generation is left.
    enum Damage: String, CaseIterable {
        case generationsLost
        case allLost
        case olderCopy
        case olderCopyAndMore
    }

    @Test("update publishes over lost generations and over an older copy of the store", arguments: Damage.allCases)
    func generations(damage: Damage) async throws {
        var (bench, machine) = try await Bench.withMachine()
        let layout = ClusterLayout(clusterName: Self.name)
        let copy = await bench.store.objects
        switch damage {
        case .generationsLost, .allLost:
            for key in try await bench.store.list(try layout.generations()) {
                try await bench.store.remove(key, when: .always)
            }
            if damage == .allLost { try await bench.store.remove(try layout.head(), when: .always) }
        case .olderCopy, .olderCopyAndMore:
            try await bench.edit("instancegroups nodes", "  minSize: 3", "  minSize: 2")
            try await bench.obey(Self.update)
            try await machine.follow(bench)
            let reports = await bench.store.objects.filter { $0.key.parts.contains("status") }
            await bench.store.restore(copy.merging(reports) { $1 })
        }
        if damage == .olderCopyAndMore {
            // Somebody published from the older copy, up to the number that machines already run.
            let keyring = try await ClusterRepository(store: bench.store).keyringPlace(of: Self.name).existing()
            try await publishOver(bench, signers: keyring.signing)
            await #expect(throws: GenerationError.self) { try await machine.follow(bench) }
            var status = AgentStatus.sample(TestMachine.name, .converged)
            status.generation = machine.followed?.number
            status.failure = AgentFailure(code: "generation-forked", message: "m")
            try await bench.report(status)
        }
        let before = machine.followed?.number ?? 0
        #expect(await bench.run("update cluster \(Self.name)").exited(0).output.contains("\n  generation\n    ! "))
        for line in ["log \(Self.name)", "get keypairs \(Self.name)", Self.update] { try await bench.obey(line) }
        try await expectSound(bench, &machine, damage.rawValue)
        #expect(machine.followed?.number ?? 0 > before)
    }

    /// Publishes the last generation again, as another operator might.
    private func publishOver(_ bench: Bench, signers: [SigningKey]) async throws {
        let layout = ClusterLayout(clusterName: Self.name)
        let objects = await bench.store.objects
        let generations = try layout.generations()
        let last = try #require(
            objects.keys.compactMap { $0.parts.starts(with: generations.parts) ? Int($0.parts[2]) : nil }.max()
        )
        let prefix = generations.parts + ["\(last)", "objects"]
        let mine = objects.filter { $0.key.parts.starts(with: prefix) }.map { key, object in
            (key.parts.dropFirst(prefix.count).joined(separator: "/"), object.bytes)
        }
        try await bench.store.remove(try layout.head(), when: .always)
        try await GenerationWriter(store: bench.store, layout: layout, signers: signers, author: "a@b")
            .publish(objects: Dictionary(uniqueKeysWithValues: mine), previous: nil, message: "m", now: Date())
    }

    @Test("a worker that reports a huge generation number does not use up the numbers")
    func boundedClaims() async throws {
        let (bench, _) = try await Bench.withMachine()
        var status = AgentStatus.sample("nodes-1", .converged)
        status.generation = .max
        try await bench.report(status)
        #expect(await bench.run("update cluster \(Self.name)").exited(0).output == "No changes need to be applied\n")
    }

    @Test("a revert that fails to publish leaves the specs unchanged")
    func revertPublishesFirst() async throws {
        let (bench, _) = try await Bench.withMachine()
        let whole = await bench.store.objects
        let declared = try await declaration(bench)
        let head = try ClusterLayout(clusterName: Self.name).head()
        var writes = 0
        while true {
            await bench.store.restore(whole)
            await bench.store.failAfter(writes: writes)
            let result = await bench.run("revert 1 --name \(Self.name) --yes")
            await bench.store.failAfter(writes: .max)
            if result.code == 0 { break }
            if await bench.store.objects[head] == whole[head] {
                #expect(try await declaration(bench) == declared, "after \(writes) writes")
            }
            writes += 1
        }
        #expect(writes > 3)
        #expect(try await declaration(bench) != declared)
    }

    @Test("validate reports lost objects before machines need them, with the remedy")
    func validated() async throws {
        let (bench, _) = try await Bench.withMachine()
        let layout = ClusterLayout(clusterName: Self.name)
        let lost = try layout.secret(KeysetName.frontProxy, for: .controlPlane)
        for key in [lost, try layout.manifest(2)] { try await bench.store.remove(key, when: .always) }
        let report = await bench.run("validate cluster \(Self.name)").exited(2).output
        #expect(report.contains("the manifest of") && report.contains("private keys of front-proxy-ca"), "\(report)")
        for hint in Remedy.commands(in: report).filter({ !$0.hasPrefix("validate") && !$0.hasPrefix("toolbox") }) {
            try await bench.obey(hint)
        }
        let rest = await bench.run("validate cluster \(Self.name)").exited(2).output.split(separator: "\n")
        #expect(rest.filter { $0.contains("Store") }.map { $0.hasSuffix("the history ends there") } == [true])
        // Without any trusted keys nothing can be verified, which must be reported too.
        for key in [try layout.trust(), try layout.keyring()] { try await bench.store.remove(key, when: .always) }
        #expect(await bench.run("validate cluster \(Self.name)").exited(2).output.contains("Store"))
    }

    @Test(
        "the shared address of API servers is kept even if its generation is lost",
        arguments: [
            "generations/2/manifest.json", "generations/2/objects/nodes/nodes.json", "head",
        ]
    )
    func apiAddress(name: String) async throws {
        var scene = try await EtcdScene()
        try await scene.shrink()
        scene.bench.clock = TestClock { [scene] _ in
            for name in EtcdClusterConfig.names { try? await EtcdScene.leave(scene.place(name)) }
        }
        #expect(await scene.bench.run(Self.update).code == 0)
        try await scene.bench.store.remove(try StoreKey("\(Self.name)/\(name)"), when: .always)
        #expect(await scene.bench.run(Self.update).code == 0)
        let inForce = try await CurrentConfiguration(of: Self.name, in: ClusterRepository(store: scene.bench.store))
        #expect(inForce?.number == 3 && inForce?.apiAddress == "10.64.0.254")
    }

    @Test("a lost keyring is not replaced while anything else of the cluster exists")
    func lostKeyring() async throws {
        let (bench, _) = try await Bench.withMachine()
        let layout = ClusterLayout(clusterName: Self.name)
        for key in [try layout.keyring(), try layout.trust()] { try await bench.store.remove(key, when: .always) }
        let count = await bench.store.count
        for option in ["", "--yes"] {
            let result = await bench.run("update cluster \(Self.name)", option)
            #expect(result.code == 1 && result.notes.contains("restore it from a copy"), "\(result.text)")
        }
        #expect(await bench.store.count == count)
    }

    @Test("the suggested command replaces expired signing keys")
    func expiredKeys() async throws {
        let (bench, _) = try await Bench.withMachine()
        let place = ClusterRepository(store: bench.store).keyringPlace(of: Self.name)
        let found = try #require(await place.load())
        var keyring = found.keyring
        keyring.signing = [SigningKey(notAfter: Date(timeIntervalSince1970: 1_600_000_000))]
        try await place.save(keyring, over: found)
        let layout = ClusterLayout(clusterName: Self.name)
        try await bench.store.write(ClusterSecrets.encoded(keyring.trust), to: layout.trust(), when: .always)
        try await publishOver(bench, signers: keyring.signing)
        let followed = try await bench.obey(Self.update)
        #expect(followed.first == "create keypair signing --name \(Self.name)", "\(followed)")
        #expect(await bench.run("update cluster \(Self.name)").exited(0).output == "No changes need to be applied\n")
        #expect(await bench.run("log \(Self.name)").code == 0)
    }
}
