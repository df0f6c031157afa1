// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Update

/// The keyring on an operator's machine, and what that machine remembers.
@Suite("the keyring", .tier(.integration)) struct KeyringTests {
    private let name = "demo.example.com"
    private let update = "update cluster demo.example.com --yes"
    private let layout = ClusterLayout(clusterName: "demo.example.com")

    private func keyring(_ bench: Bench) async throws -> Keyring {
        try await bench.repository.keyringPlace(of: name).existing()
    }
    private func path(_ bench: Bench) throws -> String { try bench.repository.keyringPlace(of: name).description }

    @Test("whoever reads the store finds no key, and changes nothing")
    func outsideOfTheStore() async throws {
        try await Bench.withOwnKeyring { bench throws in
            for (key, object) in await bench.store.objects {
                #expect(!String(decoding: object.bytes, as: UTF8.self).contains(/privateKey|PRIVATE KEY/), "\(key)")
            }
            #expect(try FileManager.default.attributesOfItem(atPath: path(bench))[.posixPermissions] as? Int == 0o600)
            #expect(try await bench.succeed("create cluster other.example.com").contains("keep a copy"))
            bench.keyringDirectory? += "/another"
            for cluster in [name, "other.example.com"] {
                await bench.refuse("update cluster \(cluster) --yes", saying: "is not in")
            }
            #expect(await bench.run("validate cluster \(name)").exited(2).text.contains("nothing was checked"))
        }
    }

    @Test("one that somebody has put into the store gets no secret")
    func plantedKeyring() async throws {
        var bench = try await Bench.withGeneration()
        bench.keyringDirectory = "/nonexistent"
        bench.files["secret"] = "text"
        let before = await bench.store.objects
        for line in [
            update, "create secret login -f secret --name \(name)", "create keypair signing --name \(name) --force",
        ] {
            let notes = await bench.run(line).exited(1).notes
            #expect(notes.contains("keyring.json is not used"), "\(line): \(notes)")
        }
        #expect(await bench.store.objects == before)
    }

    @Test("without it, a cluster is deleted only on request")
    func deletionWithoutKeyring() async throws {
        try await Bench.withOwnKeyring { bench in
            let (delete, before) = ("delete cluster \(name) --yes", await bench.store.objects)
            bench.keyringDirectory? += "/another"
            await bench.refuse(delete, saying: "is not deleted: the keyring")
            #expect(await bench.store.objects == before)
            #expect(await bench.cloud.deleted == [])
            try await bench.succeed(
                PrintedHint.command("delete cluster", in: bench.run(delete).exited(1).notes) + " --yes"
            )
            #expect(await bench.store.keys == [])
        }
    }

    @Test("that of another cluster with the same name is called wrong, and changes nothing")
    func wrongKeyring() async throws {
        try await Bench.withOwnKeyring { other in
            try await Bench.withOwnKeyring { bench throws in
                bench.files["spec.yaml"] = try await bench.succeed("get cluster \(name) -o yaml")
                let before = await bench.store.objects
                for line in [
                    "get cluster \(name)", "validate cluster \(name)", update, "replace --force -f spec.yaml",
                    "delete cluster \(name) --yes",
                ] {
                    let notes = try await bench.run("\(line) --keyring \(path(other))").exited(1).notes
                    #expect(
                        notes.contains("is not the keyring that") && !notes.contains("--force"),
                        "\(line): \(notes)"
                    )
                }
                #expect(await bench.store.objects == before)
            }
        }
    }

    @Test("it outlives a deleted cluster, for backups of the store")
    func deletedCluster() async throws {
        try await Bench.withOwnKeyring { bench in
            let backup = await bench.store.objects
            try await bench.succeed("delete cluster \(name) --yes")
            await bench.store.restore(backup)
            let former = try #require(bench.repository.keyringPlace(of: name).own?.formerKeyrings.first)
            await bench.refuse(update, saying: "pass --keyring \(former)")
            #expect(try await bench.succeed("\(update) --keyring \(former)").contains("No changes"))
        }
    }

    @Test("an old copy of the whole store is signed only on request", arguments: [true, false])
    func rollback(keepsHead: Bool) async throws {
        try await Bench.withOwnKeyring { bench in
            try await bench.edit("ig nodes", "maxSize: 1", "maxSize: 2")
            try await bench.succeed(update)
            let old = await bench.store.objects
            try await bench.succeed("create keypair kubernetes-ca --name \(name) --force")
            try await bench.succeed(update)
            await bench.store.restore(old.filter { keepsHead || $0.key.parts.last != "head" })
            await bench.refuse(update, saying: "has put back what you replaced")
            if !keepsHead {
                var elsewhere = bench
                elsewhere.keyringDirectory? += "/another"
                try await elsewhere.refuse("\(update) --keyring \(path(bench))", saying: "nothing to compare")
            }
            #expect(try await bench.obey(update) == ["\(update) --accept-rollback"])
            #expect(try await bench.repository.generations(of: name).current().number == 4)
        }
    }

    @Test("an old store is recognized at another URL, and after the cluster was declared anew")
    func lastingMemory() async throws {
        try await Bench.withOwnKeyring { bench in
            let old = await bench.store.objects
            try await bench.edit("ig nodes", "maxSize: 1", "maxSize: 2")
            try await bench.succeed(update)
            await bench.store.restore(old.filter { $0.key.parts[0] != name })
            #expect(try await bench.succeed("create cluster \(name)").contains("its keyring is now"))
            let moved = MemoryStore(url: "memory://moved")
            for (key, object) in old { try await moved.write(object.bytes, to: key, when: .absent) }
            let place = ClusterRepository(store: moved, keyringDirectory: bench.keyringDirectory).keyringPlace(of: name)
            let refusal = await #expect(throws: CommandFailure.self) { try await place.existing() }
            let former = try #require(place.own?.formerKeyrings.first)
            #expect(refusal?.reasons.first?.contains("--keyring \(former)") == true)
            let repository = ClusterRepository(
                store: moved,
                keyringFile: former,
                keyringDirectory: bench.keyringDirectory
            )
            let request = UpdateRequest(repository: repository, cluster: try await repository.resolved(name))
            var failure: CommandFailure?
            do { _ = try await UpdatePlanner(request, in: bench).plan() } catch let refusal as CommandFailure {
                failure = refusal
            }
            #expect(failure?.reasons.first?.contains("no longer has generation 2") == true)
        }
    }

    @Test("a store that has moved keeps its keyring, whatever it holds later")
    func movedStore() async throws {
        try await Bench.withOwnKeyring { bench in
            let (moved, own) = (MemoryStore(url: "memory://moved"), try await keyring(bench))
            let objects = await bench.store.objects
            for (key, object) in objects { try await moved.write(object.bytes, to: key, when: .absent) }
            let place = ClusterRepository(store: moved, keyringDirectory: bench.keyringDirectory).keyringPlace(of: name)
            #expect(try await place.existing() == own)
            await bench.store.restore(objects.filter { $0.key.parts[0] != name })
            try await bench.succeed("create cluster \(name)")
            for (key, object) in await bench.store.objects {
                try await moved.write(object.bytes, to: key, when: .always)
            }
            #expect(try await place.existing() == own)
        }
    }

    @Test("specs from before keyrings get one, with a warning")
    func plainSpecs() async throws {
        var bench = try await Bench.withCluster("--zones local-a --file-repository \(RepositoryHTTP.url)")
        bench.keyringDirectory = NSTemporaryDirectory() + "keyrings-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: bench.keyringDirectory ?? "") }
        let first = await bench.run(update)
        #expect(first.code == 0 && first.notes.contains("not written with a keyring"), "\(first.text)")
        #expect(try await bench.repository.keyringPlace(of: name).existing().requiresCodes == true)
        #expect(await !bench.run(update).exited(0).notes.contains("not written with a keyring"))
    }

    @Test(
        "a change that is undone before it is published does not go unnoticed",
        arguments: ["delete secret login --yes", "create keypair kubernetes-ca --force"]
    )
    func undoneChange(line: String) async throws {
        try await Bench.withOwnKeyring { bench in
            bench.files["secret"] = "text"
            for line in ["create secret login -f secret --name \(name)", update] { try await bench.succeed(line) }
            let before = await bench.store.objects
            try await bench.succeed("\(line) --name \(name)")
            await bench.store.restore(before)
            for next in [update]
                + ["kubernetes-ca", "node-reader"].map({ "create keypair \($0) --force --name \(name)" })
            {
                await bench.refuse(next, saying: "has put back what you replaced")
            }
            try await bench.obey(update)
        }
    }

    @Test("the recovery keyring takes over after the keyring is lost, without new machines")
    func recovery() async throws {
        try await Bench.withOwnKeyring { bench in
            var machine = try await TestMachine(in: bench)
            try await machine.follow(bench)
            let revoked = try await keyring(bench).key(of: .node).id
            for step in ["create keypair node-reader", "distrust keypair node-reader \(revoked)"] {
                try await bench.succeed("\(step) --name \(name) --force")
            }
            let (lost, path) = (try await keyring(bench), try path(bench))
            let recovery = try #require(lost.recovery?.id)
            try FileManager.default.removeItem(atPath: path)
            try FileManager.default.copyItem(atPath: "\(path).recovery-\(recovery.prefix(8))", toPath: path)
            let copy = try PrivateFile(path).read()
            _ = await bench.run("update cluster \(name)")
            let isUntouched = try PrivateFile(path).read() == copy
            #expect(isUntouched, "a preview changes no keyring")
            for step in ["create keypair signing", "distrust keypair signing \(recovery)"] {
                try await bench.succeed("\(step) --name \(name) --force")
                try await bench.succeed(update)
                try await machine.follow(bench)
            }
            #expect(try await keyring(bench).readers == lost.readers)
            let fresh = try await keyring(bench).signing.map(\.id)
            #expect(machine.followed?.trust.map(\.id) == fresh + [recovery] && fresh != lost.signing.map(\.id))
        }
    }

    @Test("an outdated copy does not undo a change of keys")
    func outdatedCopy() async throws {
        try await Bench.withOwnKeyring { bench in
            let copy = try path(bench) + ".copy"
            try FileManager.default.copyItem(atPath: path(bench), toPath: copy)
            try await bench.succeed("create keypair signing --name \(name) --force")
            try await bench.succeed(update)
            await bench.refuse("\(update) --keyring \(copy)", saying: "is older than the one")
        }
    }

    @Test("after a rotation, a former worker's keys open no secret and write no report")
    func readerRotation() async throws {
        var bench = try await Bench.withGeneration()
        bench.files["secret"] = "text"
        try await bench.succeed("create secret login -f secret --name \(name)")
        let (reader, former) = (try await keyring(bench).key(of: .node), try await bench.machineKey("nodes-1"))
        try await bench.succeed("create keypair node-reader --name \(name) --force")
        try await bench.succeed(update)
        var reports = [AgentStatus.sample("nodes-1", .converged)]
        reports += ["nodeup", "protokube"].map { .sample(TestMachine.name, .converged, agent: $0) }
        for index in reports.indices { reports[index].generation = 2 }
        for report in reports { try await bench.report(report) }
        try await bench.report(reports[0], with: former)
        let secrets = SecretStore(store: bench.store, layout: layout)
        #expect(try await secrets.read("file-login", of: .node, with: reader) != nil)

        let distrust = "distrust keypair node-reader \(reader.id) --name \(name)"
        await bench.refuse(distrust, saying: "may still have key \(reader.id): nodes-1;")
        try await bench.report(reports[0], with: bench.machineKey("nodes-1"))
        try await bench.succeed(distrust)
        await #expect(throws: KeyringError.self) { try await secrets.read("file-login", of: .node, with: reader) }
        #expect(try await secrets.read("file-login", of: .node, with: keyring(bench).key(of: .node)) != nil)
        try await bench.report(reports[0], with: former)
        #expect(try await StatusBoard.read(of: name, in: bench.authenticated).damaged.count == 1)
    }
}
