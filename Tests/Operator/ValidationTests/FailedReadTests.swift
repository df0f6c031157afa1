// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import KubeAPI
import StateStore
import Synchronization
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Validation

/// What `validate` says if one of its reads fails.
struct FailedReadTests {
    private static let outage = "it is throttled"

    /// Fails the read with a given number, counted over the store and the API server.
    private final class Fault: Sendable {
        private let state = Mutex((left: Int.max, struck: String?.none))

        var struck: String? { state.withLock { $0.struck } }
        func arm(_ number: Int) { state.withLock { $0 = (number, nil) } }

        func strikes(_ read: String) -> Bool {
            state.withLock { state in
                state.left -= 1
                if state.left == 0 { state.struck = read }
                return state.left == 0
            }
        }
    }

    private func report(of bench: Bench, _ cluster: ResolvedCluster) async throws -> ValidationReport {
        try await ValidationReport.validating(cluster, in: bench.repository, world: bench)
    }

    @Test(.tier(.integration)) func eachReadFailsByItself() async throws {
        var bench = try await UpgradeScene("1.20.2").bench
        let unready: JSONValue = [
            "metadata": ["name": "nodes-1"], "status": ["conditions": [["type": "Ready", "status": "False"]]],
        ]
        bench.kube = TestKube(nodes: [TestKube.readyNode(UpgradeScene.controlPlane), unready])
        let cluster = try await bench.repository.resolved(UpgradeScene.cluster)
        func findings() async throws -> [String] {
            let found = try await report(of: bench, cluster)
            return (found.problems + found.warnings).map(\.message)
        }
        let usual = try await findings()
        let finding = try #require(usual.first { $0.contains("\"nodes-1\" is not ready") })
        let fault = Fault()
        bench.kube.hooks.before = {
            if fault.strikes($0.path) { throw $0.refusal(429, "TooManyRequests", Self.outage) }
        }
        await bench.store.hook(before: {
            if fault.strikes("\($0.key)") { throw StoreError.unavailable(url: "memory://store", reason: Self.outage) }
        })
        for number in 1... {
            fault.arm(number)
            let found = try await findings()
            guard let read = fault.struck else { break }
            // A read that is made again, or that nothing depends on, changes nothing.
            if found == usual, !read.hasPrefix("/api") { continue }
            #expect(found.contains { $0.contains(Self.outage) }, "\(number) \(read): \(found)")
            #expect(found.contains(finding) || read == "/api/v1/nodes", "\(number) \(read): \(found)")
            #expect(!found.contains { $0.contains("never-reported") || $0.contains("does not answer") }, "\(read)")
        }
    }

    @Test func anAnswerWithoutItemsIsNoEmptyList() async throws {
        let (kube, path) = (TestKube(), "/api/v1/nodes/a/proxy/pods")
        for answer: JSONValue in [.null, ["kind": "Status"]] {
            kube.hooks.proxy = { _ in answer }
            await #expect(throws: KubeError.self) { try await kube.items(at: path) }
        }
        kube.hooks.proxy = { _ in .object(["items": .null]) }
        #expect(try await kube.items(at: path) == [])
    }

    @Test func anUnreadAddonIsNotLeftOut() async throws {
        let bench = try await Bench.withGeneration()
        let cluster = try await bench.repository.resolved(UpgradeScene.cluster)
        await bench.store.hook(before: {
            guard $0.key.parts.contains("addons") else { return }
            throw StoreError.unavailable(url: "memory://store", reason: Self.outage)
        })
        let found = try await report(of: bench, cluster).problems
        #expect(found.contains { $0.message.hasPrefix("the built-in add-ons could not be checked") }, "\(found)")
    }
}
