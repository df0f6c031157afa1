// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// `toolbox move-store`, from a real directory.
@Suite(.tier(.integration)) final class StoreMoveTests {
    /// Machines that report in the new store once they have got the script.
    private struct Machines: RemoteShell {
        let target: TestStore
        var off: String?

        func execute(_ arguments: [String], at login: SSHLogin, input: [UInt8]) async throws -> Execution {
            guard login.address != off else { throw Failure(.transient, code: "ssh-failed", "no route to host") }
            let machine = login.address == "10.0.0.5" ? "first" : "second"
            for agent in ["nodeup", "protokube"] {
                try await target.write(
                    [1],
                    to: StoreKey("demo.example.com/status/\(machine)/\(agent).json"),
                    when: .always
                )
            }
            return Execution(status: 0)
        }
    }

    private let folder = NSTemporaryDirectory() + "move-\(UUID())"
    private let move = "toolbox move-store demo.example.com --to file:///target"
    private let source: FileStore
    private var bench = Bench()

    init() async throws {
        source = FileStore(directory: FilePath("\(folder)/store"))
        try source.createDirectory()
        bench.store = TestStore(url: "file:///target")
        bench.secondStore = TestStore(url: source.url)
        bench.secondBucket = source
        bench.environment["KOPS_STATE_STORE"] = source.url
        bench.keyringDirectory = "\(folder)/keyrings"
        bench.shell = Machines(target: bench.store)
        try await bench.succeed("\(Bench.createMetal) --file-repository \(RepositoryHTTP.url) --yes")
        try await bench.exportJoin("--instance-group control-plane-a --host 10.0.0.5 --machine first")
        try await bench.exportJoin("--instance-group nodes --host 10.0.0.6 --machine second")
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    @Test func theStoresAreNeverOpenTogetherWhereverTheMoveStops() async throws {
        let keys = try await source.list(StoreKey("demo.example.com"))
        let before = try await source.read(keys).mapValues(\.bytes)
        var writes = 0
        while true {
            await bench.store.failAfter(writes: writes)
            guard await bench.run(move, "--yes").code != 0 else { break }
            guard writes > 0 else {
                // A target that takes no write leaves the old store open.
                try await bench.succeed("get cluster demo.example.com")
                writes += 1
                continue
            }
            await #expect(throws: StoreError.self) {
                try await self.source.write([1], to: StoreKey("demo.example.com/etcd/main/lease"), when: .always)
            }
            let copied = await bench.store.objects.mapValues(\.bytes)
            if try copied[ClusterLayout(clusterName: "demo.example.com").cluster()] != nil {
                #expect(
                    before.keys.allSatisfy { copied[$0] != nil || $0.parts.contains("recovery") },
                    "after \(writes) writes"
                )
            }
            writes += 1
            try #require(writes < 200)
        }
        #expect(writes >= keys.count)
        await bench.store.failAfter(writes: .max)
        let update = await bench.run("update cluster demo.example.com --state file:///target").exited(0)
        #expect(update.output.contains("No changes need to be applied"), "\(update.text)")
        await bench.refuse("get cluster demo.example.com", saying: "has moved to file:///target")
    }

    @Test func aMachineThatIsOffIsNamedAndFollowsLater() async throws {
        bench.shell = Machines(target: bench.store, off: "10.0.0.6")
        let first = await bench.run(move, "--yes")
        #expect(first.code == 1 && first.notes.contains("second has not followed"), "\(first.text)")
        #expect(!first.notes.contains("first has not"))
        #expect(try await bench.succeed("\(move) --script second").contains("file:///target"))
        bench.shell = Machines(target: bench.store)
        let again = try await bench.succeed("\(move) --state file:///target --yes")
        #expect(again.contains("pointed second") && !again.contains("pointed first"))
    }

    @Test func aMoveCanBeGivenUpOnlyBeforeTheNewStoreHasTheCluster() async throws {
        let back = "toolbox move-store demo.example.com --to \(source.url) --yes"
        await bench.store.failAfter(writes: 5)
        #expect(await bench.run(move, "--yes").exited(1).output.contains("closed"))
        try await bench.succeed(back, "get cluster demo.example.com")
        bench.store = TestStore(url: "file:///target")
        bench.shell = Machines(target: bench.store)
        try await bench.succeed("\(move) --yes")
        await bench.refuse(back, saying: "has moved to file:///target")
        await bench.store.restore([:])
        await bench.refuse(move, "--yes", saying: "old objects are outdated")
    }

    @Test func whatAMoveThatWasGivenUpHasCopiedDoesNotStopTheNext() async throws {
        await bench.store.failAfter(writes: 5)
        #expect(await bench.run(move, "--yes").exited(1).output.contains("closed"))
        await bench.refuse("get clusters", saying: "has moved to file:///target")
        try await bench.succeed("toolbox move-store demo.example.com --to \(source.url) --yes")
        await bench.store.failAfter(writes: .max)
        let outdated = try StoreKey("demo.example.com/outdated")
        try await bench.store.write([1], to: outdated, when: .always)
        try await bench.succeed("\(move) --yes")
        for key in try [outdated, StoreKey("demo.example.com/move-probe")] {
            #expect(try await bench.store.read(key) == nil)
        }
    }

    @Test func aPlanOrAnOccupiedTargetChangesNothing() async throws {
        try await bench.succeed(move)
        #expect(await bench.store.keys.isEmpty)
        try await bench.store.write([1], to: StoreKey("demo.example.com/head"), when: .always)
        await bench.refuse(move, "--yes", saying: "has a cluster demo.example.com already")
        try await bench.succeed("get cluster demo.example.com")
    }
}
