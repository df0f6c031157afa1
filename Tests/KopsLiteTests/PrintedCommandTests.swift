// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Foundation
import PKI
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import EtcdManager
@testable import EtcdRecords
@testable import KopsLite
@testable import StateStore

private let cluster = "demo.example.com"
private let named = "--name \(cluster)"
private let update = "update cluster \(cluster) --yes"
private let validate = "validate cluster \(cluster)"
private let create =
    "create cluster \(cluster) --zones local-a --node-count 1 --kubernetes-version 1.20.2 --file-repository"
    + " \(RepositoryHTTP.url)"

/// The printed commands that no other suite runs. A file that stands for `FILE` has that name.
@Suite("printed commands work where they are printed", .tier(.integration)) struct PrintedCommandTests {
    @Test func withoutACluster() async throws {
        var bench = Bench()
        bench.environment["EDITOR"] = "true"
        bench.files["FILE"] = try await bench.succeed("\(create) --dry-run -o yaml")
        let hints: [PrintedHint] = [
            .remedy("get clusters", says: "no clusters found", run: "create cluster"),
            .next("create", says: "nothing to create", run: "create cluster"),
            .next("create", says: "nothing to create", run: "create -f"),
            .next(create, says: "Suggestions", run: "get clusters", "get all", "edit cluster", "update"),
            .next("create -f FILE", says: "To deploy", run: "update"),
        ]
        try await bench.check(hints, filling: ["NAME": cluster])
    }

    @Test(arguments: [
        #"{"key":"secret"}"#, "{\n  \"key\" : \"secret\"\n}", "ewogICJr" + String(repeating: "secret", count: 50),
    ])
    func aKeyringInThePlaceOfItsPathIsNotPrinted(text: String) async throws {
        var bench = Bench()
        try await bench.succeed(create)
        bench.environment["KOPSLITE_KEYRING"] = text
        let notes = await bench.run(update).exited(1).notes
        #expect(notes.contains("take a path"))
        #expect(!notes.contains("secret"))
    }

    @Test func beforeTheFirstUpdate() async throws {
        var bench = Bench()
        try await bench.succeed(create)
        bench.files["FILE"] = try await bench.succeed("get ig \(named) -o yaml")
        let home = NSTemporaryDirectory() + "printed-\(UInt64.random(in: 0 ... .max))"
        try FileManager.default.createDirectory(atPath: home, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: home) }
        bench.environment["KUBECONFIG"] = home + "/config"
        let hints: [PrintedHint] = [
            .remedy("diff \(named)", says: "has no generation yet", run: "update"),
            .remedy("revert 1 \(named)", says: "has no generation 1", run: "update"),
            .remedy("get keypairs \(cluster)", says: "has no keyring yet", run: "update"),
            .remedy("get ig \(named)", says: "no instance groups found", run: "create -f") {
                try await $0.lose("spec/instancegroups/nodes.json", "spec/instancegroups/control-plane-local-a.json")
            },
            .next("create -f FILE", says: "already exists", run: "replace -f") {
                let group = try await $0.succeed("get ig nodes \(named) -o yaml")
                $0.files["FILE"] = group.replacing("Size: 1\n", with: "Size: 2\n")
            },
            .next(create, says: "already exists", run: "update"),
            .next(update, says: "Suggestions", run: "watch", "export"),
            .next("\(update) --target store", says: "Each machine needs", run: "toolbox boot", "toolbox reader"),
            .next("promote keypair kubernetes-ca --force \(named)", says: "stop working", run: "update", "export") {
                try await $0.succeed(update, "create keypair kubernetes-ca --force \(named)")
            },
        ]
        let words = ["GROUP": "nodes", "MACHINE": "nodes-1", "ADDRESS": "10.64.0.3", "ROLE": "node"]
        try await bench.check(hints, filling: words)
    }

    /// A cluster whose two machines have applied its first generation.
    private func running() async throws -> Bench {
        var bench = Bench()
        bench.cloud = TestCloud(isReal: true)
        try await bench.succeed(create, update)
        try await bench.converge(to: 1)
        return bench
    }

    @Test func aboutMachinesAndSpecs() async throws {
        let hints: [PrintedHint] = [
            .next("diff \(named)", says: "only one generation", run: "log"),
            .next("delete ig control-plane-local-a \(named)", says: "no control plane", run: "delete cluster"),
            .remedy(validate, says: "is stopped; start it", run: "toolbox start") {
                try await $0.succeed("toolbox stop nodes-1 \(named)")
            },
            .remedy(validate, says: "did not have enough nodes", run: "update") {
                try await $0.succeed("delete instance nodes-1 \(named) --yes")
            },
            .remedy(validate, says: "no longer exists", run: "delete instance") {
                try await $0.report(.sample("nodes-9", .converged))
            },
            .next("watch cluster \(cluster) --until-converged --timeout 1s", says: "timed out", run: "validate") {
                try await $0.succeed("toolbox stop nodes-1 \(named)")
            },
            .next("\(update) --wait 1s", says: "has not been applied by", run: "validate") {
                try await $0.lose("status/nodes-1")
            },
            .remedy(update, says: "but its machines exist", run: "create -f") {
                let group = try await $0.succeed("get ig nodes \(named) -o yaml")
                $0.files["FILE"] = group.replacing("name: nodes\n", with: "name: extra\n")
                try await $0.succeed("create -f FILE", update)
                try await $0.lose("head", "spec/instancegroups/extra.json")
            },
            .remedy(update, says: "with the previous spec", run: "replace --force") {
                let previous = try await $0.succeed("\(create) --dry-run -o yaml")
                $0.files["FILE"] = previous
                try await $0.edit("all", "nonMasqueradeCIDR: 100.64.0.0/10", "nonMasqueradeCIDR: 10.128.0.0/10")
                try await $0.lose("head")
            },
            .remedy(create, says: "really gone", run: "delete cluster") {
                try await $0.lose("head", "spec/cluster.json")
            },
        ]
        try await running().check(hints)
    }

    @Test func afterTheHeadIsRestoredByHand() async throws {
        let bench = try await running()
        try await bench.lose("spec/cluster.json")
        let withHead = await bench.store.objects
        try await bench.lose("head")
        let refused = await bench.run(update).exited(1)
        await bench.store.restore(withHead)
        let command = try PrintedHint.command("validate", in: refused.notes)
        try await bench.check([.remedy(command, says: "is missing from", run: "revert")])
    }

    @Test func aboutSecrets() async throws {
        var bench = try await running()
        bench.files["FILE"] = "password"
        let first = PrintedHint.remedy("get secrets \(cluster)", says: "has no secrets", run: "create secret")
        try await bench.check([first], filling: ["NAME": "other"])
        try await bench.succeed("create secret login -f FILE \(named)", update)
        let hints: [PrintedHint] = [
            .next("delete secret logon \(named)", says: "has no secret logon", run: "get secrets"),
            .next("delete secret login \(named) --yes", says: "To remove it from machines", run: "update"),
            .remedy(update, says: "has lost the secret", run: "create secret") {
                try await $0.lose("private/node/file-login.json", "private/control-plane/file-login.json")
            },
        ]
        try await bench.check(hints)
    }

    @Test func aboutKeys() async throws {
        let bench = try await running()
        let secrets = try await ClusterRepository(store: bench.store).secrets(of: cluster)
        let signer = secrets.keyring.trust[0].id
        let pair = try await secrets.keyset("front-proxy-ca").keyset.primary
        let keyset = "keypair front-proxy-ca \(named)"
        let sealed = "private/control-plane/front-proxy-ca.json"
        let hints: [PrintedHint] = [
            .next("create \(keyset)", says: "To apply the change", run: "update", "get keypairs"),
            .remedy("promote \(keyset)", says: "has not been published", run: "update") {
                try await $0.succeed("create \(keyset)")
            },
            .next("create \(keyset)", says: "has not been applied by nodes-1", run: "validate") {
                try await $0.lose("status/nodes-1")
            },
            .remedy("distrust keypair signing \(signer) \(named)", says: "the only signing key", run: "create"),
            .next("trust keypair signing 0000 \(named)", says: "cannot be trusted again", run: "create"),
            .next("promote keypair signing \(named)", says: "are not promoted", run: "distrust") {
                try await $0.succeed("create keypair signing \(named)", update)
                try await $0.converge(to: 2)
            },
            .next("promote keypair front-proxy-ca \(pair) --force \(named)", says: "is lost", run: "create") {
                try await $0.lose(sealed)
                try await $0.succeed("create \(keyset) --force", update)
                try await $0.converge(to: 2)
            },
            .next("import \(keyset) -f FILE", says: "if none has it", run: "create") {
                $0.files["FILE"] = "{\"keysets\": {}}"
                try await $0.lose(sealed)
            },
            .remedy("log \(cluster) --keyring /nonexistent", says: "not a list of keys", run: "update") {
                try await $0.store.write([0x7B], to: StoreKey("\(cluster)/pki/signing.json"), when: .always)
            },
        ]
        try await bench.check(hints, filling: ["ID": signer])
    }

    @Test func aboutEtcdMembers() async throws {
        var scene = try await EtcdScene()
        try await scene.shrink()
        try await beginRestore(scene.place("main"))
        try await scene.bench.check([.next(update, says: "try again after the restore", run: "etcd status")])
    }

    @Test func aboutBackups() async throws {
        let (bench, place) = try await EtcdBackupTests.begun(ago: 900_000)
        let restore = "etcd restore \(cluster) --yes"
        let hints: [PrintedHint] = [
            .next(validate, says: "list the backups with", run: "etcd backups"),
            .next("etcd backup \(cluster) --wait 1s", says: "the request stays open", run: "etcd status"),
            .next("\(restore) --backup x", says: "there is no backup x", run: "etcd backups"),
            .next(restore, says: "follow the progress", run: "etcd status") { _ in
                try await EtcdBackupTests.upload(place, .scheduled, isTried: true)
            },
            .next("\(restore) --abandon", says: "has already started", run: "etcd backups") { _ in
                try await beginRestore(place)
            },
        ]
        try await bench.check(hints)
    }

    private func beginRestore(_ place: EtcdPlace) async throws {
        var restore = Operation.Restore(command: "1", backup: "b", lost: [])
        restore.founder = "a"
        _ = try await place.registers.change(.record) { [restore] in $0?.operation = .restore(restore) }
    }

    @Test func whenAMachineRefusesTheHead() async throws {
        let bench = try await Bench.withGeneration()
        let launched = try await TestMachine(in: bench)
        let whole = await bench.store.objects
        let key = try ClusterLayout(clusterName: cluster).head()
        let text = String(decoding: whole[key]?.bytes ?? [], as: UTF8.self)
        func head(signedBy signers: [SigningKey]) throws -> String {
            let digest = String(repeating: "0", count: 64)
            let made = try GenerationHead(cluster: cluster, generation: 1, manifest: digest, signers: signers)
            return String(decoding: try made.encoded(), as: UTF8.self)
        }
        let heads: [(code: String, text: String)] = [
            ("generation-foreign", text.replacing(cluster, with: "other.example.com")),
            ("generation-forged", text.replacing("\"generation\" : 1", with: "\"generation\" : 7")),
            ("generation-unsigned", try head(signedBy: [])),
            ("generation-untrusted", try head(signedBy: [SigningKey(notAfter: .distantFuture)])),
        ]
        for damaged in heads {
            await bench.store.restore(whole)
            try await bench.store.write(Array(damaged.text.utf8), to: key, when: .always)
            var machine = launched
            var refusal: GenerationError?
            do { try await machine.follow(bench) } catch let error as GenerationError { refusal = error }
            #expect(refusal?.code == damaged.code)
            try await bench.succeed(PrintedHint.command("update", in: refusal?.hint ?? ""))
            try await machine.follow(bench)
        }
    }
}

extension Bench {
    /// Removes objects of the cluster, or all that are below a name.
    fileprivate func lose(_ names: String...) async throws {
        for name in names {
            let key = try StoreKey("\(cluster)/\(name)")
            let below = try await store.list(key)
            for lost in below + [key] { try await store.remove(lost, when: .always) }
        }
    }

    fileprivate func converge(to generation: Int) async throws {
        for (machine, agent) in [(TestMachine.name, "nodeup"), (TestMachine.name, "protokube"), ("nodes-1", "nodeup")] {
            var status = AgentStatus.sample(machine, .converged, agent: agent)
            status.generation = generation
            try await report(status)
        }
    }
}
