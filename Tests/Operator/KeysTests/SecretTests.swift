// SPDX-License-Identifier: Apache-2.0
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

@Suite("secrets") struct SecretTests {
    private func bench() async throws -> Bench {
        var bench = try await Bench.withGeneration()
        bench.files = ["old": "old", "new": "new"]
        return bench
    }

    private func create(_ options: String, _ bench: Bench) async -> Bench.Result {
        await bench.run("create secret login --name demo.example.com \(options)")
    }

    @Test("replacing a secret leaves no copy of the old one")
    func replaced() async throws {
        let bench = try await bench()
        #expect(await create("-f old", bench).exited(0).output.hasPrefix("Created secret/login\n"))
        let result = await create("-f new --for control-plane --force", bench)
        #expect(
            result.output.hasPrefix("Replaced secret/login\nnode machines no longer receive it; "),
            "\(result.text)"
        )
        #expect(await bench.run("get secrets demo.example.com").exited(0).output.contains("login\tcontrol-plane\n"))
        let again = await create("-f new --for control-plane --force", bench)
        #expect(again.output.hasPrefix("Replaced secret/login\nTo deploy it"), "\(again.text)")
    }

    @Test("the printed command deploys a secret that was replaced or lost")
    func deployed() async throws {
        let bench = try await bench()
        let layout = ClusterLayout(clusterName: "demo.example.com")
        for options in ["-f old", "-f new --force", "-f new"] {
            let created = await create(options, bench)
            let command = try #require(Remedy.commands(in: created.output).first, "\(created.text)")
            let updated = await bench.run(command).exited(0)
            #expect(updated.output.contains("publish generation"), "\(options): \(updated.text)")
            guard options.hasSuffix("--force") else { continue }
            for reader in [SecretReader.controlPlane, .node] {
                try await bench.store.remove(layout.secret("file-login", for: reader), when: .always)
            }
        }
    }

    @Test("a secret has the same value for all roles")
    func refused() async throws {
        let bench = try await bench()
        #expect(await create("-f old --for node", bench).code == 0)
        let result = await create("-f new --for control-plane", bench)
        #expect(result.code == 1 && result.notes.contains("already has a secret login"), "\(result.text)")
    }
}
