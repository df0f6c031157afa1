// SPDX-License-Identifier: Apache-2.0
import Foundation
import StateStore
import TestSupport
import Testing

@testable import CommandTesting

/// A dry run prints the command that applies its plan and no other.
@Suite("plan digest") struct PlanDigestTests {
    private static let update = "update cluster demo.example.com"
    private static let reconcile = "reconcile cluster demo.example.com"
    private static let set = "set cluster demo.example.com spec.kubelet.maxPods="

    /// A cluster with a change that waits to be published.
    private func edited() async throws -> Bench {
        let bench = try await Bench.withGeneration()
        try await bench.succeed("\(Self.set)50")
        return bench
    }

    /// A cluster without keysets, whose plan only names the objects of its first generation.
    private func declared() async throws -> Bench {
        var bench = try await Bench.withCluster("--zones local-a --file-repository \(RepositoryHTTP.url)")
        bench.cloud = TestCloud(isReal: true)
        return bench
    }

    private func approval(of line: String, _ bench: Bench) async throws -> String {
        let printed = try await bench.succeed(line)
        return try PrintedHint.command("\(line) --yes --expect-plan ", in: printed)
    }

    private func expectOutdated(_ command: String, _ bench: Bench, saying words: String = "the plan has changed") async
    {
        let objects = await bench.store.objects.mapValues(\.version)
        let log = await bench.cloud.log
        let result = await bench.run(command)
        #expect(result.code == 1 && result.notes.contains(words), "\(result.text)")
        let objectsAfter = await bench.store.objects.mapValues(\.version)
        let logAfter = await bench.cloud.log
        #expect(objectsAfter == objects && logAfter == log)
    }

    @Test("is the same an hour later, and applies the plan once", arguments: [false, true])
    func applies(isNew: Bool) async throws {
        var bench: Bench = if isNew { try await declared() } else { try await edited() }
        let command = try await approval(of: Self.update, bench)
        bench.now = bench.now.addingTimeInterval(3600)
        let later = try await approval(of: Self.update, bench)
        #expect(later == command)
        let applied = try await bench.succeed(command)
        #expect(applied.contains("publish generation \(isNew ? 1 : 2)"))
        await expectOutdated(command, bench, saying: "there is nothing to do")
    }

    @Test("changes with a spec, even if the printed plan does not")
    func specEdit() async throws {
        let bench = try await declared()
        let command = try await approval(of: Self.update, bench)
        try await bench.succeed("\(Self.set)60")
        await expectOutdated(command, bench)
    }

    @Test("changes with a secret, also before the keysets exist")
    func secret() async throws {
        // Only a keyring in a file exists before the first update.
        let directory = NSTemporaryDirectory() + "keyrings-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: directory) }
        var bench = Bench(keyringDirectory: directory)
        try await bench.succeed(
            "create cluster demo.example.com --zones local-a --kubernetes-version 1.20.2"
                + " --file-repository \(RepositoryHTTP.url)"
        )
        for value in ["first", "second"] {
            let command = try await approval(of: Self.update, bench)
            bench.files["login"] = value
            try await bench.succeed("create secret login -f login --name demo.example.com --force")
            await expectOutdated(command, bench)
        }
    }

    @Test("changes with the generation that is replaced, even if the changes are the same")
    func otherPublication() async throws {
        let bench = try await edited()
        let command = try await approval(of: Self.update, bench)
        try await bench.succeed("\(Self.update) --yes", "revert 1 --name demo.example.com --yes", "\(Self.set)50")
        await expectOutdated(command, bench)
    }

    @Test("changes with an asset, even if new digests are accepted")
    func changedAsset() async throws {
        var bench = try await declared()
        let command = try await approval(of: "\(Self.update) --accept-new-digests", bench)
        bench.fileRepository.replaced = "kubelet"
        await expectOutdated(command, bench)
    }

    @Test("changes with the target")
    func otherTarget() async throws {
        let bench = try await edited()
        let command = try await approval(of: "\(Self.update) --target store", bench)
        await expectOutdated(command.replacing(" --target store", with: ""), bench)
    }

    @Test("guards reconcile too")
    func reconciliation() async throws {
        let bench = try await edited()
        await expectOutdated("\(Self.reconcile) --yes --expect-plan \(String(repeating: "0", count: 64))", bench)
    }

    @Test("of reconcile covers the rolling update, even if nothing else changes", .tier(.integration))
    func rollingSteps() async throws {
        var world = try await FleetWorld(workers: 2)
        try await world.bench.edit("ig nodes", "  role:", "  image: bookworm\n  role:")
        try await world.succeed("\(Self.update) --yes")
        let printed = try await world.succeed(Self.reconcile)
        #expect(printed.hasPrefix("No changes") && printed.contains("drain and replace 2 machines"), "\(printed)")
        let command = try PrintedHint.command("\(Self.reconcile) --yes --expect-plan ", in: printed)
        try await world.succeed(command)
        let again = await world.run(command)
        #expect(again.code == 1 && again.notes.contains("there is nothing to do"), "\(again.text)")
    }

    @Test("is refused without --yes, or if it is cut short", arguments: ["update", "reconcile"])
    func misuse(verb: String) async {
        let line = "\(verb) cluster demo.example.com"
        let unconfirmed = await Bench().run(line, "--expect-plan abc").exited(1)
        #expect(unconfirmed.notes.contains("--expect-plan requires --yes"))
        let short = await Bench().run(line, "--yes --expect-plan abc").exited(1)
        #expect(short.notes.contains("64 hex digits"))
    }

    @Test("a rollback is called accepted only once the update has succeeded")
    func acceptance() async throws {
        let bench = try await edited()
        let line = "\(Self.update) --yes --accept-rollback"
        await bench.store.failAfter(writes: 0)
        let failed = await bench.run(line)
        #expect(failed.code == 1 && !failed.notes.contains("is accepted"), "\(failed.text)")
        await bench.store.failAfter(writes: .max)
        let applied = await bench.run(line)
        #expect(applied.code == 0 && applied.notes.contains("is accepted"), "\(applied.text)")
    }

    @Test("is in a command that works", arguments: ["-- demo.example.com", "demo.example.com --yes=false"])
    func spelling(words: String) async throws {
        let bench = try await edited()
        let printed = try await bench.succeed("update cluster \(words)")
        let advice = try #require(printed.components(separatedBy: "this plan: kopslite ").last)
        let command = advice.trimmingCharacters(in: .newlines)
        #expect(!command.contains("--yes=false"))
        let applied = try await bench.succeed(command)
        #expect(applied.contains("publish generation 2"))
    }
}
