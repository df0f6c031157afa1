// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import ObjectStores
import StateStore
import SystemPackage
import Testing

@testable import ClusterState
@testable import CommandTesting

/// The tokens that enrolment issues for a store that kopslite serves.
@Suite struct MachineTokenTests {
    private let server: ServedStore
    private var bench = Bench()

    init() async throws {
        server = try ServedStore()
        let objects = FileStore(directory: FilePath("\(server.path)/objects"))
        try await ServerRecord(url: ServedStore.url, certificate: "CERTIFICATE").write(to: objects)
        bench.secondStore = TestStore(url: ServedStore.url)
        bench.secondBucket = try await server.client(server.admin())
        bench.environment["KOPS_STATE_STORE"] = ServedStore.url
        try await bench.succeed("\(Bench.createMetal) --file-repository \(RepositoryHTTP.url) --yes")
    }

    private func enroll() async throws -> HTTPSStore {
        let document = try await bench.exportJoin("--instance-group nodes --host 10.0.0.7 --machine rack2")
        let lines = String(decoding: try #require(document.credentials), as: UTF8.self).split(separator: "\n")
        return try server.client(lines.filter { !$0.hasPrefix("authorities") }.joined(separator: "\n"))
    }

    private func key(_ path: String) throws -> StoreKey { try StoreKey("demo.example.com/\(path)") }

    @Test func aWorkerReadsNothingOfTheControlPlanesInAnyGeneration() async throws {
        var bench = bench
        bench.environment["KOPS_CLUSTER_NAME"] = "demo.example.com"
        let file = #"spec.fileAssets=[{"name":"a","roles":["ControlPlane"],"content":"hush"}]"#
        let hook = #"spec.hooks=[{"name":"a","roles":["ControlPlane"],"manifest":"ExecStart=/hush"}]"#
        try await bench.succeed("set cluster \(file) \(hook)", "update cluster --yes")
        try await bench.succeed("unset cluster demo.example.com spec.fileAssets spec.hooks", "update cluster --yes")
        let worker = try await enroll()
        let all = try await #require(bench.secondBucket).list(StoreKey("demo.example.com"))
        var readable: [String] = []
        for key in all where (try? await worker.read(key)) != nil { readable.append("\(key)") }
        let groups = readable.filter { $0.contains("/objects/nodes/") }
        #expect(groups == (1...3).map { "demo.example.com/generations/\($0)/objects/nodes/nodes.json" })
        for name in readable { #expect(try await worker.read(StoreKey(name))?.bytes.contains("hush".utf8) == false) }
    }

    @Test func aWorkerReadsOnlyItsOwnUntilItIsDeleted() async throws {
        let worker = try await enroll()
        _ = try await enroll()
        #expect(try await worker.read(key("head")) != nil)
        for path in [
            "private/admin/tokens/rack2.json", "private/control-plane/machines/addresses.json",
            "etcd/recovery/receipt.json",
        ] {
            await #expect(throws: StoreError.self) { try await worker.read(key(path)) }
        }
        try await bench.succeed("delete instance rack2 --name demo.example.com --cloudonly --yes")
        await #expect(throws: StoreError.self) { try await worker.read(key("head")) }
        _ = try await enroll()
        await #expect(throws: StoreError.self) { try await worker.read(key("head")) }
    }

    @Test func whatAWorkerWritesIsBounded() async throws {
        let worker = try await enroll()
        var accepted = 0
        for number in 0..<20 {
            for path in ["status/rack2/\(number)", "status/rack2/deeper/\(number)"] {
                if (try? await worker.write([1], to: key(path), when: .always)) != nil { accepted += 1 }
            }
        }
        #expect(accepted == 8)
        try await worker.write([2], to: key("status/rack2/0"), when: .always)
        let large = [UInt8](repeating: 0, count: 1 << 20 + 1)
        await #expect(throws: StoreError.self) {
            try await worker.write(large, to: key("status/rack2/0"), when: .always)
        }
    }
}
