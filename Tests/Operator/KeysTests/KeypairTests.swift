// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import PKI
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

@Suite(.tier(.integration)) struct KeypairTests {
    static let name = "--name demo.example.com"

    /// Reports that every machine has converged to a generation.
    private func follow(_ generation: Int, _ bench: Bench, except late: String? = nil) async throws {
        for machine in ["control-plane-local-a-1", "nodes-1"] where machine != late {
            var status = AgentStatus.sample(machine, .converged)
            status.generation = generation
            try await bench.report(status)
            guard machine.hasPrefix("control") else { continue }
            status.agent = "protokube"
            try await bench.report(status)
        }
    }

    private func run(_ bench: Bench, _ lines: String...) async throws {
        for line in lines {
            let result = await bench.run(line)
            try #require(result.code == 0, "\(line): \(result.text)")
        }
    }

    @Test("a keyset is rotated in steps, each only after every machine has applied the previous one")
    func rotation() async throws {
        let bench = try await Bench.withGeneration()
        let secrets = try await ClusterRepository(store: bench.store).secrets(of: "demo.example.com")
        let first = try await secrets.keyset(KeysetName.kubernetes).keyset

        var refused = await bench.run("create keypair kubernetes-ca \(Self.name)")
        #expect(refused.code == 1 && refused.notes.contains("not been applied by control-plane-local-a-1, nodes-1"))
        try await follow(1, bench)
        try await run(bench, "create keypair kubernetes-ca \(Self.name)")
        refused = await bench.run("promote keypair kubernetes-ca \(Self.name)")
        #expect(refused.code == 1 && refused.notes.contains("has not been published"), "\(refused.notes)")
        // Changes to other keysets may be published along with it.
        try await run(bench, "create keypair front-proxy-ca \(Self.name)")

        try await run(bench, "update cluster demo.example.com --yes")
        try await follow(2, bench, except: "nodes-1")
        refused = await bench.run("promote keypair kubernetes-ca \(Self.name)")
        #expect(refused.code == 1 && refused.notes.contains("not been applied by nodes-1;"), "\(refused.notes)")
        try await follow(2, bench)
        try await run(bench, "promote keypair kubernetes-ca \(Self.name)", "update cluster demo.example.com --yes")
        try await follow(3, bench)
        try await run(
            bench,
            "distrust keypair kubernetes-ca \(first.primary) \(Self.name)",
            "update cluster demo.example.com --yes"
        )

        let last = try await secrets.keyset(KeysetName.kubernetes).keyset
        #expect(last.primary != first.primary)
        #expect(last.trustedPairs.map(\.id) == [last.primary])
        #expect(!last.bundle.contains(first.bundle))
    }

    @Test("a step out of order names the steps that come first")
    func outOfOrder() async throws {
        let bench = try await Bench.withGeneration()
        let repository = ClusterRepository(store: bench.store)
        let secrets = try await repository.secrets(of: "demo.example.com")
        let first = try await secrets.keyset("front-proxy-ca").keyset.primary
        var steps: [String] = []
        /// Takes a step, after the one that its refusal names, and lets the machines apply it.
        func take(_ line: String, depth: Int = 0) async throws {
            let result = await bench.run(line)
            if result.code != 0 {
                let hint = try #require(depth < 3 ? Remedy.commands(in: result.notes).first : nil, "\(result.text)")
                try await take(hint, depth: depth + 1)
                try await run(bench, line)
            }
            steps.append(String(line.prefix { $0 != " " }))
            try await run(bench, "update cluster demo.example.com --yes")
            try await follow(repository.generations(of: "demo.example.com").history().count, bench)
        }
        try await follow(1, bench)
        try await take("distrust keypair front-proxy-ca \(first) \(Self.name)")
        try await take("promote keypair front-proxy-ca \(first) \(Self.name)")
        #expect(steps == ["create", "promote", "distrust", "trust", "promote"])
    }

    @Test("control-plane machines know a new service account key before it signs")
    func serviceAccounts() async throws {
        let bench = try await Bench.withGeneration()
        try await follow(1, bench)
        try await run(bench, "create keypair service-account \(Self.name)", "update cluster demo.example.com --yes")
        let generations = try await ClusterRepository(store: bench.store).generations(of: "demo.example.com")
        #expect(try await generations.history().count == 2)
        let refused = await bench.run("promote keypair service-account \(Self.name)").exited(1)
        #expect(refused.notes.contains("not been applied by control-plane-local-a-1, nodes-1"), "\(refused.notes)")
    }

    @Test("signing keys overlap, so that machines can move from one to the next")
    func signingKeys() async throws {
        let bench = try await Bench.withGeneration()
        let repository = ClusterRepository(store: bench.store)
        let old = try await repository.keyringPlace(of: "demo.example.com").existing().trust
        try await follow(1, bench)
        try await run(bench, "create keypair signing \(Self.name)", "update cluster demo.example.com --yes")
        let both = try await repository.generations(of: "demo.example.com").current()
        #expect(both.manifest.trust.count == 2)
        try await follow(2, bench)
        let refused = await bench.run("promote keypair signing \(Self.name)")
        #expect(refused.code == 1)
        try await run(
            bench,
            "distrust keypair signing \(old[0].id) \(Self.name)",
            "update cluster demo.example.com --yes"
        )
        let layout = ClusterLayout(clusterName: "demo.example.com")
        // Machines that have seen both keys trust the new one; others refuse it.
        let followed = GenerationReader(store: bench.store, layout: layout, trust: HeadTrust(both.manifest.trust))
        #expect(try await followed.current(after: both.followed).number == 3)
        let stale = GenerationReader(store: bench.store, layout: layout, trust: HeadTrust(old))
        await #expect {
            _ = try await stale.current()
        } throws: { error in
            (error as? GenerationError)?.code == "generation-untrusted"
        }
        let only = await bench.run("distrust keypair signing 0000 --force \(Self.name)")
        #expect(only.code == 1 && only.notes.contains("there is no signing key 0000"))
    }

    @Test(
        "steps that would leave a keyset without a signing keypair, or name an unknown one, are refused",
        arguments: [
            "create keypair no-such --force", "promote keypair etcd-clients-ca --force",
            "promote keypair etcd-clients-ca 17 --force",
            "trust keypair etcd-clients-ca 17 --force", "distrust keypair etcd-clients-ca 17 --force",
            "create keypair etcd-clients-ca --years 0 --force", "create keypair service-account --years 2 --force",
        ]
    )
    func refusals(_ line: String) async throws {
        let bench = try await Bench.withGeneration()
        let writes = await bench.store.count
        #expect(await bench.run("\(line) \(Self.name)").code == 1)
        #expect(await bench.store.count == writes)
    }

    @Test(
        "a new keypair is reported once it is written, followed by the next steps",
        arguments: ["service-account", "signing"]
    )
    func told(keyset: String) async throws {
        let bench = try await Bench.withGeneration()
        let made = await bench.run("create keypair \(keyset) --force \(Self.name)").exited(0)
        #expect(made.output.hasPrefix("Created keypair \(keyset)/"), "\(made.text)")
        #expect(made.output.contains("\nTo apply the change, run: "), "\(made.text)")
        await bench.store.failAfter(writes: 0)
        let failed = await bench.run("create keypair \(keyset) --force \(Self.name)")
        #expect(failed.code == 1 && !failed.text.contains("Created"), "\(failed.text)")
    }

    @Test("no command prints private keys, secrets or tokens")
    func nothingSecretIsShown() async throws {
        var bench = try await Bench.withGeneration()
        bench.files["login.json"] = #"{"auths": {"r": {"password": "hunter2-hunter2"}}}"#
        try await run(bench, "create secret dockerconfig -f login.json --for node \(Self.name)")
        let secrets = try await ClusterRepository(store: bench.store).secrets(of: "demo.example.com")
        let keyset = try await secrets.keyset(KeysetName.kubernetes).keyset
        let hidden =
            ["hunter2", secrets.keyring.signing[0].privateKey.base64EncodedString()]
            + secrets.keyring.readers.map { $0.privateKey.base64EncodedString() }
            + keyset.pairs.compactMap(\.privateKey)
        var said = ""
        for line in [
            "get secrets demo.example.com", "get keypairs demo.example.com", "update cluster demo.example.com",
            "update cluster demo.example.com --yes", "diff \(Self.name)", "log demo.example.com -o yaml",
            "get all demo.example.com -o yaml", "preflight demo.example.com",
        ] {
            said += await bench.run(line).exited(line.hasPrefix("diff") || line.hasPrefix("preflight") ? 2 : 0).text
        }
        for secret in hidden { #expect(!said.contains(secret)) }
        #expect(said.contains("dockerconfig"))
        // They must not be in any object of the store either, except for the operators' own.
        for key in await bench.store.keys where !key.contains("/private/admin/") {
            let text = String(decoding: try await bench.store.read(StoreKey(key))?.bytes ?? [], as: UTF8.self)
            for secret in hidden { #expect(!text.contains(secret), "\(key)") }
        }
    }

    @Test("a keyring in a file is never written to the store")
    func keyringInAFile() async throws {
        let directory = NSTemporaryDirectory() + "keyring-\(UInt64.random(in: 0 ... .max))"
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        var bench = Bench()
        bench.environment["KOPSLITE_KEYRING"] = directory
        try await run(
            bench,
            "create cluster demo.example.com --zones local-a --kubernetes-version 1.20.2 --file-repository \(RepositoryHTTP.url)",
            "update cluster demo.example.com --yes",
            "update cluster demo.example.com"
        )
        #expect(await !bench.store.keys.contains { $0.contains("private/admin") })
        let file = directory + "/demo.example.com.keyring.json"
        #expect(try FileManager.default.attributesOfItem(atPath: file)[.posixPermissions] as? Int == 0o600)
        bench.environment["KOPSLITE_KEYRING"] = nil
        let result = await bench.run("update cluster demo.example.com --yes")
        #expect(result.code == 1)
        #expect(result.notes.contains("pass the file it is kept in with --keyring FILE"), "\(result.notes)")
    }
}
