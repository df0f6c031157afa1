// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import Update

/// An update plans once, and makes the changes of that plan.
@Suite("one plan") struct OnePlanTests {
    @Test("asks for each file once, and looks at the cloud once if nothing has changed")
    func asksOnce() async throws {
        var bench = Bench()
        bench.cloud = TestCloud(isReal: true)
        let created = await bench.run("create cluster demo.example.com --file-repository \(RepositoryHTTP.url)")
        try #require(created.code == 0, "\(created.text)")
        // The first update changes the cloud, looks again before it does, and then for the new machines' addresses.
        for expected in [3, 1] {
            let (asked, looks) = (bench.fileRepository.requests.all.count, await bench.cloud.looks)
            let result = await bench.run("update cluster demo.example.com --yes")
            #expect(result.code == 0, "\(result.text)")
            let requests = bench.fileRepository.requests.all.dropFirst(asked)
            #expect(requests.count == 11 && Set(requests).count == 11, "\(requests.sorted())")
            #expect(await bench.cloud.looks == looks + expected)
        }
    }

    @Test("hands on what it has read in the store")
    func readsOnce() async throws {
        let (name, directory) = ("demo.example.com", NSTemporaryDirectory() + "keyrings-\(UUID())")
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let bench = Bench(cloud: TestCloud(isReal: true), keyringDirectory: directory)
        try await bench.succeed("create cluster \(name) --file-repository \(RepositoryHTTP.url)")
        func requestsOfUpdate() async throws -> [String: Int] {
            _ = await bench.store.takeRequests()
            try await bench.succeed("update cluster \(name) --yes")
            return await bench.store.takeRequests()
        }
        let first = try await requestsOfUpdate()
        // For the plan, and for the next free number.
        #expect(first["\(name)/generations/"] == 2)
        // Only the copy for a recovery reads back what was published.
        #expect(first["\(name)/generations/1/objects/assets.lock.json"] == 1)
        try await bench.report(.sample("nodes-1", .converged))
        let unchanged = try await requestsOfUpdate()
        #expect(unchanged["\(name)/private/control-plane/machines/addresses.json"] == 1)
        #expect(unchanged["\(name)/generations/"] == nil)
        // These are read before the cloud is, and again after it, since somebody may have launched machines meanwhile.
        let rechecked = ["spec/", "head", "generations/1/manifest.json"]
        for (path, count) in unchanged {
            let mayRepeat = (rechecked + ["discovery/"]).contains { path.hasPrefix("\(name)/\($0)") }
            #expect(count <= (mayRepeat ? 2 : 1), "\(path)")
        }
    }

    @Test("does not replace a generation that somebody else has published since")
    func outdated() async throws {
        var bench = try await Bench.withGeneration()
        try await bench.edit("instancegroups nodes", "  maxSize: 1\n  minSize: 1", "  maxSize: 3\n  minSize: 3")
        let repository = ClusterRepository(store: bench.store)
        let cluster = try await repository.resolved("demo.example.com")
        let update = try UpdatePlanner(UpdateRequest(repository: repository, cluster: cluster), in: bench)
        let plan = try await update.plan()
        #expect(await bench.run("update cluster demo.example.com --yes").code == 0)
        let lease = try ClusterLease(of: "demo.example.com", in: repository, bench) { _ in }
        await #expect(throws: ClusterLease.Overtaken.self) {
            try await UpdateApplier(of: plan) { _ in }.apply(under: lease)
        }
    }
}
