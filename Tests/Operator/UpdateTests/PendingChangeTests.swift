// SPDX-License-Identifier: Apache-2.0

import Core
import Foundation
import PKI
import StateStore
import Synchronization
import Testing

@testable import ClusterState
@testable import CommandTesting

/// Commands that write several objects, cancelled or beside each other.
@Suite struct PendingChangeTests {
    private static let name = "demo.example.com"
    private let layout = ClusterLayout(clusterName: name)
    private let update = "update cluster --yes"

    /// Runs a test on a cluster with the secret `old`, and with the files `a`, `b` and `all`, which changes two specs.
    private func withCluster(_ body: (Bench) async throws -> Void) async throws {
        try await Bench.withOwnKeyring { bench in
            bench.environment["KOPS_CLUSTER_NAME"] = Self.name
            bench.files = ["a": "a", "b": "b"]
            try await bench.succeed("create secret old -f a", "set cluster spec.kubelet.maxPods=40")
            try await bench.succeed("set ig nodes spec.maxSize=3", update)
            bench.files["all"] = try await bench.succeed("get all -o yaml")
                .replacing("maxPods: 40", with: "maxPods: 50").replacing(
                    "maxSize: 3",
                    with: "maxSize: 4"
                )
            try await body(bench)
        }
    }

    /// The same keyring without this machine's memory.
    private func forget(_ bench: Bench) async throws {
        try await bench.repository.remember(of: Self.name) { $0 = .init() }
        try await bench.repository.changeSightings(of: Self.name) { $0 = Sightings() }
    }

    /// Runs a command whose changes all fail from the first one that `isLate` picks, apart from those of the lease.
    private func cancel(
        _ line: String,
        on bench: Bench,
        at isLate: @escaping @Sendable (Int, StoreKey) -> Bool
    ) async -> Bool {
        let state = Mutex((count: 0, isOver: false))
        await bench.store.hook(before: { request in
            guard request.isChange, request.key.parts.last != "lease.json" else { return }
            let isOver = state.withLock { state in
                state = (state.count + 1, state.isOver || isLate(state.count, request.key))
                return state.isOver
            }
            if isOver { throw StoreError.unavailable(url: "", reason: "cancelled") }
        })
        let code = await bench.run(line).code
        await bench.store.hook()
        return code != 0
    }

    /// Runs a command, and something else just before its first write of a key that contains `part`.
    private func run(
        _ line: String,
        on bench: Bench,
        at part: String,
        _ other: @escaping @Sendable () async throws -> Void
    ) async -> Bench.Result {
        await bench.store.hook(before: { request in
            guard request.kind == .write, request.key.description.contains(part) else { return }
            await bench.store.hook()
            try await other()
        })
        return await bench.run(line)
    }

    private func values(of secret: String, on bench: Bench) async throws -> [[UInt8]?] {
        let key = try await bench.repository.currentKeyring(of: Self.name).key(of: .admin)
        let secrets = SecretStore(store: bench.authenticated, layout: layout)
        var values: [[UInt8]?] = []
        for reader in [SecretReader.controlPlane, .node] {
            values.append(try await secrets.read(SecretStore.fileName(secret), of: reader, with: key)?.bytes)
        }
        return values
    }

    @Test(arguments: [
        "replace -f all", "create secret new -f a", "delete secret old --yes", "create keypair all --force",
    ])
    func aCancelledChangeIsNotPublishedButFinished(line: String) async throws {
        try await withCluster { bench in
            let start = await bench.store.objects
            // After the mark and two objects, and before the removal of the mark.
            for isAtEnd in [false, true] {
                await bench.store.restore(start)
                try await forget(bench)
                #expect(
                    await cancel(line, on: bench) { count, key in
                        isAtEnd ? count > 0 && key.parts[1] == "jobs" : count == 3
                    }
                )
                try await forget(bench)
                await bench.refuse("update cluster", saying: "is not finished", "/jobs/pending/")
                try await bench.succeed(line.replacing(" --force", with: ""))
                #expect(await bench.store.keys.allSatisfy { !$0.contains("/jobs/pending/") })
                let counts = try await bench.repository.secrets(of: Self.name).keysets().values.map(\.pairs.count)
                #expect(Set(counts) == [line.contains("keypair") ? 2 : 1])
                try await bench.succeed(update)
            }
        }
    }

    @Test func aForgedMarkHoldsNothingUp() async throws {
        try await withCluster { bench in
            try await bench.store.write([1], to: StoreKey("\(layout.pendingChanges())/x.json"), when: .absent)
            #expect(
                await bench.run("\(update) --urgent").exited(0).notes.contains("x.json in the state store is ignored")
            )
        }
    }

    @Test(arguments: ["create secret new -f b --force", "create secret new -f b --force --for control-plane"])
    func theLastWriterOfASecretWinsForAllReaders(other: String) async throws {
        try await withCluster { bench in
            let first = await run("create secret new -f a --force", on: bench, at: "node/file-new") {
                try await bench.succeed(other)
            }
            #expect(first.code == 1 && first.notes.contains("another job"), "\(first.text)")
            #expect(try await values(of: "new", on: bench) == [[98], other.contains("--for ") ? nil : [98]])
            try await bench.succeed(update)
        }
    }

    @Test(arguments: [
        "set cluster spec.kubelet.maxPods=50", "create secret new -f a", "delete secret old --yes", "create ig extra",
    ])
    func aChangeBesideAnUpdateIsPublishedByTheNextOne(line: String) async throws {
        try await withCluster { bench in
            try await bench.succeed("set ig nodes spec.maxSize=2")
            _ = await run(update, on: bench, at: "/generations/") { try await bench.succeed(line) }.exited(0)
            #expect(try await bench.succeed(update).contains("publish generation 4"))
        }
    }

    @Test func aWithdrawnDraftIsRefusedBesideARace() async throws {
        try await withCluster { bench in
            try await bench.succeed("set cluster spec.kubelet.maxPods=66")
            let draft = try #require(await bench.store.read(layout.cluster()))
            try await bench.succeed("set cluster spec.kubelet.maxPods=41")
            _ = await run(update, on: bench, at: "/generations/") {
                try await bench.succeed("set cluster spec.kubelet.maxPods=50")
            }.exited(0)
            try await bench.store.write(draft.bytes, to: layout.cluster(), when: .always)
            try await forget(bench)
            await bench.refuse("update cluster", saying: "was written before generation 3")
        }
    }

    @Test(arguments: [
        ("create secret new -f a", "delete secret new --yes"), ("create ig extra", "delete ig extra --yes"),
    ])
    func aMadeUpLeaseMakesNoOldCopyLookLikeARace(creation: String, withdrawal: String) async throws {
        try await withCluster { bench in
            let madeUp = #"{"holder": {"author": "x", "id": "x", "renewed": 0}}"#
            try await bench.store.write(Array(madeUp.utf8), to: layout.lease(), when: .always)
            let before = await bench.store.objects
            try await bench.succeed(creation)
            let saved = await bench.store.objects.filter { before[$0.key] == nil }
            try #require(saved.keys.contains { $0.parts.contains("races") })
            try await bench.succeed(withdrawal)
            for key in try await bench.store.list(layout.races()) { try await bench.store.remove(key, when: .always) }
            try await bench.succeed("set ig nodes spec.maxSize=2", update)
            for (key, object) in saved { try await bench.store.write(object.bytes, to: key, when: .always) }
            try await forget(bench)
            await bench.refuse("update cluster", saying: "was written before generation")
        }
    }

    @Test(arguments: ["set cluster spec.kubelet.maxPods=50", "create ig extra"])
    func anEditThatIsCancelledBesideAnUpdateIsNoAttack(line: String) async throws {
        try await withCluster { bench in
            try await bench.succeed("set ig nodes spec.maxSize=2")
            _ = await run(update, on: bench, at: "/generations/") {
                let isWritten = Atomic(false)
                await bench.store.hook(
                    before: { _ in
                        if isWritten.load(ordering: .relaxed) {
                            throw StoreError.unavailable(url: "", reason: "cancelled")
                        }
                    },
                    after: { if $0.isChange, $0.key.parts[1] == "spec" { isWritten.store(true, ordering: .relaxed) } }
                )
                await bench.run(line).exited(1)
                await bench.store.hook()
            }.exited(0)
            #expect(try await bench.succeed(update).contains("publish generation 4"))
        }
    }

    @Test func aLargerFileFinishesACancelledReplace() async throws {
        try await withCluster { bench in
            var bench = bench
            #expect(await cancel("replace -f all", on: bench) { count, _ in count == 2 })
            let group = try await bench.succeed("create ig extra --dry-run -o yaml")
            bench.files["all"]? += "---\n" + group
            try await bench.succeed("replace -f all", update)
        }
    }

    @Test func aRevertKeepsALaterEditOfTheSameSpec() async throws {
        try await withCluster { bench in
            _ = await run("revert 1 --yes", on: bench, at: "/generations/") {
                try await bench.succeed("set cluster spec.kubelet.logLevel=4")
            }.exited(0)
            let spec = try await bench.succeed("get cluster -o yaml")
            #expect(spec.contains("logLevel: 4") && !spec.contains("maxPods: 40"))
            try await bench.succeed(update)
        }
    }

    @Test func noUpdateUndoesACancelledRevert() async throws {
        try await withCluster { bench in
            #expect(await cancel("revert 1 --yes", on: bench) { $1.parts[1] == "spec" })
            await bench.refuse("update cluster", saying: "run kopslite revert 1")
            await bench.refuse("set cluster spec.kubelet.logLevel=4", saying: "a revert of")
            try await bench.succeed("revert 1 --yes")
            #expect(try await bench.succeed(update).contains("No changes"))
        }
    }

    @Test func aFirstUpdateMayBeCancelledSeveralTimes() async throws {
        let directory = NSTemporaryDirectory() + "keyrings-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: directory) }
        var bench = Bench(keyringDirectory: directory)
        bench.environment["KOPS_CLUSTER_NAME"] = Self.name
        try await bench.succeed("create cluster --kubernetes-version 1.20.2 --file-repository \(RepositoryHTTP.url)")
        for _ in 1...2 { #expect(await cancel(update, on: bench) { $1.parts.last == "head" }) }
        try await bench.succeed(update, "set cluster spec.kubelet.maxPods=50", update)
        try await bench.store.remove(layout.head(), when: .always)
        try await forget(bench)
        await bench.refuse("update cluster", saying: "--accept-rollback")
    }

    @Test(arguments: ["create secret new -f a", "create ig extra", "create keypair all --force", "replace -f all"])
    func aWriterLeavesNothingInADeletedCluster(line: String) async throws {
        try await withCluster { bench in
            let result = await run(line, on: bench, at: Self.name) {
                for key in try await bench.store.list(layout.root()) {
                    try await bench.store.remove(key, when: .always)
                }
            }
            #expect(result.code == 1, "\(result.text)")
            #expect(await bench.store.keys.isEmpty)
        }
    }

    @Test func aFailedReadOfTheGenerationSkipsNoGuard() async throws {
        try await withCluster { bench in
            await bench.store.hook(before: { request in
                if request.key.parts.last == "head" { throw StoreError.unavailable(url: "", reason: "throttled") }
            })
            let repository = bench.repository
            await #expect(throws: StoreError.self) { try await repository.newestKnown(of: Self.name) }
            await #expect(throws: StoreError.self) { try await repository.refuseLostKeysets(of: Self.name) }
            await #expect(throws: StoreError.self) {
                try await LossCheck(in: repository).refuseLostGroup(besides: [], of: Self.name)
            }
        }
    }
}
