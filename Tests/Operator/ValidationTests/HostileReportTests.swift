// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import PKI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting

/// What somebody who owns one worker can write to its status.
@Suite struct HostileReportTests {
    @Test func controlCharactersNeverReachTheTerminal() async throws {
        let bench = try await EtcdScene().bench
        let failure = AgentFailure(code: "x", message: "\u{1B}]0;owned\u{7}\u{9B}2J")
        try await bench.report(.sample("nodes-1", .failed, failure: failure))
        for line in ["watch cluster demo.example.com --once", "validate cluster demo.example.com"] {
            let text = await bench.run(line).exited(line.hasPrefix("watch") ? 0 : 2).text
            #expect(text.contains("]0;owned"), "\(text)")
            #expect(Set(text.unicodeScalars).isDisjoint(with: ["\u{1B}", "\u{7}", "\u{9B}"]), "\(text)")
        }
    }

    @Test func reportsInAnotherMachinesNameOpenNoGate() async throws {
        let bench = try await Bench.withGeneration()
        let worker = try await bench.machineKey("nodes-1")
        try await bench.report(.sample(TestMachine.name, .converged, agent: "protokube"))
        let forged = AgentStatus.sample(TestMachine.name, .converged)
        let rotation = "create keypair kubernetes-ca --name demo.example.com"
        for (key, place) in [(worker, "nodes-1"), (nil, TestMachine.name), (worker, TestMachine.name)] {
            try await bench.report(forged, with: key, as: place)
            await bench.refuse(rotation, saying: "has not been applied by \(TestMachine.name)")
            #expect(
                await bench.run("validate cluster demo.example.com").exited(2).text.contains(
                    "status/\(place)/nodeup.json"
                )
            )
        }
        try await bench.report(.sample("nodes-1", .converged), with: worker)
        try await bench.report(forged, with: bench.machineKey(TestMachine.name))
        try await bench.succeed(rotation)
    }

    @Test func aWorkerCanJoinOnlyAsItselfAndOnlyForADay() async throws {
        let bench = try await Bench.withGeneration()
        let facts = try CertificateInspector.inspect(pem: await bench.machineKey("nodes-1").joinCertificate ?? "")
        #expect(facts.commonName == "system:node:nodes-1" && facts.usages == [.client])
        #expect(facts.notAfter == bench.now + 86400)
        #expect(await !bench.store.keys.contains { $0.contains("private/node") }, "workers share no credentials")
    }

    /// A bucket in which the worker's reports and its group's spec cannot be read.
    private func refusing(_ store: TestStore, with code: String) -> HookedStore {
        var bucket = HookedStore(base: store)
        bucket.before = { request in
            let parts = request.key.parts
            guard request.kind == .read, parts.contains("nodes-1") || parts.last == "nodes.json" && parts[1] == "spec"
            else { return }
            throw StoreError.refused(StoreRefusal(code: code, url: store.url, reason: "\(request.key)", hint: ""))
        }
        return bucket
    }

    @Test func aReportThatIsTooLargeIsOnlyDamaged() async throws {
        let bench = try await Bench.withGeneration()
        try await bench.report(.sample("nodes-1", .converged))
        let bucket = refusing(bench.store, with: "object-too-large")
        let store = ClusterRepository(store: bucket, keyringDirectory: bench.keyringDirectory).store
        let board = try await StatusBoard.read(of: "demo.example.com", in: store)
        #expect(board.damaged == ["demo.example.com/status/nodes-1/nodeup.json"])
        let spec = try StoreKey("demo.example.com/spec/instancegroups/nodes.json")
        await #expect(throws: StoreError.self) { try await store.read(spec) }
    }

    @Test func aRefusedReportIsOnlyDamagedIfOthersCanBeRead() async throws {
        let bench = try await Bench.withGeneration()
        try await bench.report(.sample("nodes-1", .converged))
        let bucket = refusing(bench.store, with: "store-denied")
        let store = ClusterRepository(store: bucket, keyringDirectory: bench.keyringDirectory).store
        await #expect(throws: StoreError.self) { try await StatusBoard.read(of: "demo.example.com", in: store) }
        try await bench.report(.sample("nodes-2", .converged))
        let board = try await StatusBoard.read(of: "demo.example.com", in: store)
        #expect(board.damaged == ["demo.example.com/status/nodes-1/nodeup.json"])
        #expect(board.reports.map(\.instance) == ["nodes-2"])
    }

    @Test func aTimeOutOfRangeIsRefused() throws {
        let text = String(decoding: try AgentStatus.sample("nodes-1", .converged).encoded(), as: UTF8.self)
        let forged = text.replacing(/"updated":"[^"]*"/, with: #""updated":-1e300"#)
        #expect(throws: DecodingError.self) { try AgentStatus(parsing: Array(forged.utf8)) }
    }

    @Test func theOutputOfACommandIsRawOnlyInAPipe() async throws {
        let text = "\u{1B}[0;32mok\r\n\u{1B}]0;owned\u{7}"
        var bench = try await Bench.withGeneration()
        bench.cloud = TestCloud(outputs: ["nodes-1 id": Array(text.utf8)], isReal: true)
        try await bench.succeed("update cluster demo.example.com --yes")
        let line = "toolbox exec nodes-1 --name demo.example.com -- id"
        #expect(await bench.run(line).exited(0).output == text)
        bench.isTerminal = true
        #expect(await bench.run(line).exited(0).output == "ok\n\u{FFFD}]0;owned\u{FFFD}")
    }
}
