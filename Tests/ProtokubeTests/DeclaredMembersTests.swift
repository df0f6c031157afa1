// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import NodeTesting
import StateStore
import Testing

@testable import Protokube

/// Who is declared to be a member of etcd, regardless of what nodeup has sealed.
@Suite struct DeclaredMembersTests {
    private let fixture = Fixture()
    private let clock = SimulatedClock()

    private func publish(_ members: [String]?, after previous: PublishedHead?) async throws -> PublishedHead {
        var config = Fixture.config()
        config.controlPlane?.etcdClusters = [EtcdClusterConfig(name: "main", version: "3.4.23", members: members ?? [])]
        let name = members == nil ? "another" : config.instanceGroup
        return try await GenerationWriter(
            store: fixture.store,
            layout: fixture.layout,
            signers: [Fixture.signingKey],
            author: "test@host"
        ).publish(
            objects: ["nodes/\(name).json": try [UInt8](JSONEncoder().encode(config))],
            previous: previous,
            message: "test",
            now: Date(timeIntervalSince1970: 0)
        )
    }

    @Test func theNewestWordCountsAndIsKeptWithoutAStore() async throws {
        try await fixture.seal()
        let inputs = try await fixture.nodeState.inputs()
        let etcd = try await fixture.nodeState.etcd("main")
        let declared = DeclaredMembers(clusterState: fixture.clusterState, now: clock.stopwatch())
        func members() async -> String {
            clock.advance(by: .seconds(10))
            let (names, generation) = await declared.members(of: etcd, after: inputs)
            return "\(generation): \(names.joined())"
        }
        #expect(await members() == "0: a")
        var head = try await publish(["a", "b", "c"], after: nil)
        #expect(await members() == "1: abc")
        fixture.outage.value = true
        #expect(await members() == "1: abc")
        fixture.outage.value = false
        head = try await publish(["a"], after: head)
        #expect(await members() == "2: a")
        // The machine's instance group is gone, which nodeup will never learn.
        head = try await publish(nil, after: head)
        #expect(await members() == "3: ")
    }
}
