// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import ObjectStores
import StateStore
import SystemPackage
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Toolbox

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

    @Test func writesAtOnceKeepTheQuota() async throws {
        let worker = try await enroll()
        let keys = try (0..<24).map { try key("status/rack2/\($0)") }
        await withTaskGroup(of: Void.self) { group in
            for key in keys { group.addTask { _ = try? await worker.write([1], to: key, when: .always) } }
        }
        #expect(try await #require(bench.secondBucket).list(key("status/rack2")).count == 8)
    }

    @Test func theWebServerLearnsWhetherToReadABody() async throws {
        let document = try await bench.exportJoin("--instance-group nodes --host 10.0.0.7 --machine rack2")
        let words = String(decoding: try #require(document.credentials), as: UTF8.self).split(
            whereSeparator: \.isWhitespace
        )
        let token = try #require(words.first { $0.contains("~") })
        for (token, length, status) in [("\(token)", 1 << 20, 204), ("\(token)", 2 << 20, 413), ("\(token)0", 1, 401)] {
            let variables = [
                "REQUEST_METHOD": "CHECK", "UPLOAD_LENGTH": "\(length)", "HTTP_AUTHORIZATION": "Bearer \(token)",
            ]
            #expect(try await server.reply(variables, body: []).status == status)
        }
    }

    @Test func thePlanSaysThatAWorkerServesTheStore() async throws {
        _ = try await enroll()
        let plan = "delete instance rack2 --name demo.example.com --cloudonly"
        #expect(try await !bench.succeed(plan).contains("serves the state store"))
        try await ServerRecord(url: "https://10.0.0.7:3980", certificate: "").write(to: #require(bench.secondBucket))
        #expect(try await bench.succeed(plan).contains("rack2 also serves the state store https://10.0.0.7:3980"))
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
