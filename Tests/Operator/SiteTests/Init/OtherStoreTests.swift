// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Site

/// Whether `init --from` would leave the workers with another store than their control plane.
@Suite struct OtherStoreTests {
    private struct Worker: RemoteShell {
        /// `nil` if it is off.
        let store: String?

        func execute(_ arguments: [String], at login: SSHLogin, input: [UInt8]) async throws -> Execution {
            guard let store else { throw Failure(.transient, code: "ssh-failed", "no route to host") }
            let boot = #"{"clusterName": "demo.example.com", "store": "\#(store)"}"#
            return Execution(status: 0, standardOutput: Array(boot.utf8))
        }
    }

    private static let moved = "https://10.0.0.8:3980"
    private let cluster: ResolvedCluster
    private let bench: Bench

    init() async throws {
        bench = try await Bench.withMetal()
        try await bench.exportJoin("--instance-group control-plane-a --host 10.0.0.5 --machine first")
        try await bench.exportJoin("--instance-group nodes --host 10.0.0.6 --machine second")
        cluster = try await bench.repository.resolved("demo.example.com")
    }

    private func other(saved: String, followed: String? = nil) async throws -> OtherStore? {
        var bench = bench
        bench.shell = Worker(store: followed)
        return try await OtherStore(of: cluster, saved: saved, recoveredAt: "10.0.0.9", bench) { _ in }
    }

    @Test func theBackupOrAWorkerNamesIt() async throws {
        #expect(try await other(saved: Self.moved)?.url == Self.moved)
        #expect(try await other(saved: LocalStore.url, followed: Self.moved)?.url == Self.moved)
        for followed in [nil, LocalStore.url, "https://10.0.0.5:3980", "https://10.0.0.9:3980"] {
            #expect(try await other(saved: LocalStore.url, followed: followed)?.url == nil)
        }
    }

    @Test func onlyAStoreThatMayBeLostCanBeGivenUp() async throws {
        let first = try #require(cluster.hosts.first { $0.role == .controlPlane })
        for (url, isThere) in [(bench.store.url, true), (bench.secondStore.url, false), (Self.moved, false)] {
            let store = try #require(try await other(saved: url))
            let failure = await #expect(throws: CommandFailure.self) {
                try await store.refuse(unless: isThere, replacing: first)
            }
            #expect(failure?.description.contains(url) == true)
            if !isThere { try await store.refuse(unless: true, replacing: first) }
        }
    }
}
