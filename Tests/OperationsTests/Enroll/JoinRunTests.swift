// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import NodeOS
import NodeTesting
import StateStore
import SystemPackage
import Testing

@testable import CommandTesting
@testable import Nodeup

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
}
