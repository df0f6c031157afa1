// SPDX-License-Identifier: Apache-2.0
import Foundation
import StateStore
import Synchronization
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// What the commands that only look ask of the store, and what they say while it changes.
@Suite(.tier(.integration)) struct SnapshotTests {
    private static let name = "demo.example.com"

    @Test(arguments: [
        "validate cluster", "status", "update cluster", "revert 1", "rolling-update cluster", "get instances",
        "get keypairs", "reconcile cluster",
    ])
    func nothingIsAskedForTwice(command: String) async throws {
        try await Bench.withOwnKeyring { bench in
            try await Self.change(to: 50, on: bench)
            _ = await bench.store.takeRequests()
            let result = await bench.run("\(command) --name \(Self.name)")
            let requests = await bench.store.takeRequests()
            #expect(requests["\(Self.name)/head"] == 1, "\(result.text)")
            // The first read only shows that the store answers.
            let repeated = requests.filter { $0.value > ($0.key == "\(Self.name)/spec/cluster.json" ? 2 : 1) }
            #expect(repeated.isEmpty)
        }
    }

    /// The other command runs on the same computer, which then remembers a generation that the snapshot may lack.
    @Test func anUpdateInBetweenIsNoRollback() async throws {
        try await Bench.withOwnKeyring { bench in
            try await Self.change(to: 50, on: bench)
            let bench = bench
            let moments = ["status", "head", "spec", "spec/cluster.json", "generations/1/objects/spec/cluster.json"]
            for (number, moment) in moments.enumerated() {
                let hasRun = Atomic(false)
                await bench.store.hook(after: { request in
                    guard "\(request.key)" == "\(Self.name)/\(moment)", !hasRun.exchange(true, ordering: .relaxed)
                    else { return }
                    try await Self.change(to: 60 + number, on: bench)
                })
                let text = await bench.run("validate cluster \(Self.name)").text
                await bench.store.hook()
                #expect(text.contains("VALIDATION ERRORS") && !text.contains(/(?m)^Store\t/), "\(moment): \(text)")
            }
        }
    }

    @Test func aFailedReadAheadLeavesTheStoreAsItIs() async throws {
        let bench = try await Bench.withGeneration()
        #expect(try await bench.repository.snapshot(of: Self.name).snapshotStore != nil)
        await bench.store.hook(before: {
            if $0.key.parts.last == "status" {
                throw StoreError.unavailable(url: "memory://store", reason: "throttled")
            }
        })
        #expect(try await bench.repository.snapshot(of: Self.name).snapshotStore == nil)
    }

    private static func change(to pods: Int, on bench: Bench) async throws {
        try await bench.succeed("set cluster \(name) spec.kubelet.maxPods=\(pods)")
        try await bench.succeed("update cluster \(name) --yes")
    }
}
