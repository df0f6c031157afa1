// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import MetalMachine
import NodeOS
import NodeTasks
import NodeTesting
import Platform
import StateStore
import SystemPackage
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Nodeup
@testable import Toolbox

@Suite("joining on the machine") struct JoinRunTests {
    private let node = FakeNode(FakeMachine())

    private func join(_ document: JoinDocument, _ bench: Bench) async -> String? {
        let run = JoinRun(
            document: document,
            store: bench.store,
            node: node,
            runner: SubprocessRunner(),
            now: bench.now
        )
        return await refusalCode { try await run.apply() }
    }

    @Test("a full disk leaves the document good")
    func fullDisk() async throws {
        let bench = try await Bench.withMetal()
        let document = try await bench.exportJoin()
        await node.fail("write", with: [Failure(.transient, code: "disk-full", "no space left")])
        #expect(await join(document, bench) == "disk-full")
        try await JoinTicket(of: document, in: bench.store).check()
    }

    @Test("a machine whose document somebody else has just used does not count as joined")
    func usedDocument() async throws {
        let bench = try await Bench.withMetal()
        let document = try await bench.exportJoin()
        _ = try await JoinTicket(of: document, in: bench.store).redeem()
        #expect(await join(document, bench) == "join-document-used")
        try await JoinRun.refuseMember(node)
    }

    @Test("a launched machine finds its address and its provider ID, and keeps the credentials in its ticket")
    func launched() async throws {
        let bench = try await Bench.withMetal()
        let enrolled = try await bench.exportJoin()
        var keys = try await JoinTicket(of: enrolled, in: bench.store).redeem()
        keys.credentials = Data("own".utf8)
        var boot = enrolled.boot
        (boot.address, boot.placement) = ("", MachinePlacement(providerID: "a:///\(JoinDocument.instanceID)"))
        var document = JoinDocument(
            boot: boot,
            role: enrolled.role,
            volumes: [],
            credentials: Data("join".utf8),
            expires: bench.now + 60
        )
        document.network = "10.9.0.0/24"
        try await JoinTicket(of: document, in: bench.store).issue(keys)
        let routes = "|-- 10.9.0.0\n/24 link UNICAST\n|-- 10.8.0.2\n/32 host LOCAL\n|-- 10.9.0.7\n/32 host LOCAL\n"
        for (path, text) in ["/proc/net/fib_trie": routes, "/var/lib/cloud/data/instance-id": "42\n"] {
            try await FileTask(FilePath(path), content: .bytes(Array(text.utf8))).converge(on: node)
        }
        let run = JoinRun(
            document: document,
            store: bench.store,
            node: node,
            runner: SubprocessRunner(),
            now: bench.now
        )
        try await LaunchedJoin(run: run, clock: TestClock()) { _ in }.apply()
        let found = try await BootConfig(from: FilePath(BootConfig.path), on: node, otherwise: nil) { _ in
            MetalPlatform()
        }
        #expect(found.address == "10.9.0.7" && found.placement?.providerID == "a:///42")
        #expect(try await node.read(FilePath(BootConfig.credentialsPath)) == Array("own".utf8))
    }

    @Test("the token in user-data only reaches tickets and agents") func joinToken() async throws {
        var machine = TokenHolder.Machine(cluster: "a.b", role: .node)
        machine.onlyJoins = true
        let store = TokenHolder("join", machine: machine).view(of: MemoryStore())
        try await store.write([1], to: StoreKey("a.b/join/control-plane/c.json"), when: .always)
        #expect(try await store.read(StoreKey("a.b/agents/c/0")) == nil)
        for key in ["a.b/head", "a.b/private/node/c", "a.b/status/join/nodeup.json", "c.d/join/node/c.json"] {
            await #expect(throws: StoreError.self) { try await store.read(StoreKey(key)) }
        }
    }
}
