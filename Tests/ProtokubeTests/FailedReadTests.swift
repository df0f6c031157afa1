// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Discovery
import EtcdManager
// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeBuilders
import NodeTesting
import SystemPackage
import Testing

@testable import Protokube

/// A file that cannot be read is not taken for a missing one.
@Suite struct FailedReadTests {
    private let machine = RunTests()
    private let fault = Failure(.transient, code: "io-error", "the disk does not answer")
    private var fixture: Fixture { machine.fixture }

    private var place: EtcdPlace {
        EtcdPlace(
            etcdCluster: "main",
            nodeState: fixture.nodeState,
            clusterState: fixture.clusterState,
            finder: AnnouncementFile(node: fixture.node),
            tools: RunTests.Clean(),
            probe: { _ in (20 << 30, 10 << 30) },
            http: machine.plane,
            now: { .zero },
            backgroundQueue: BackgroundQueue(),
            programs: EtcdVersionCache(),
            declared: DeclaredMembers(clusterState: fixture.clusterState, now: { .zero })
        )
    }

    @Test(arguments: [
        AddonSource.cache, NodePaths.knownEndpoints, NodePaths.manifests.appending("a.json"),
        NodePaths.workingManifests.appending("a.json"), NodePaths.failedManifests.appending("a.json"),
    ]) func onlyAMissingOrDamagedFileCountsAsNone(_ path: FilePath) async throws {
        let (node, pods) = (fixture.node, StaticPods(node: fixture.node, now: { .distantPast }))
        func readAll() async throws {
            _ = try await fixture.source.readCache()
            _ = try await KnownEndpoints(in: NodePaths.knownEndpoints, on: node)
            _ = try await pods.handed("a.json")
            _ = try await pods.working.read("a.json")
            _ = try await ManifestFailure.read("a.json", of: [:], on: node)
        }
        try await readAll()
        await node.change { $0.put("{", at: path) }
        try await readAll()
        await node.fail("read", with: [fault])
        let failure = await #expect(throws: Failure.self) { try await readAll() }
        #expect(failure?.code == fault.code)
    }

    @Test func aMachineIsLeavingEvenIfItsVolumeHasGoneFirst() async throws {
        try await machine.provision()
        let place = place
        #expect(try await !place.isLeaving())
        try await fixture.node.remove(AnnouncementFile.path)
        #expect(try await !place.isLeaving())
        var config = Fixture.config()
        config.controlPlane?.etcdClusters[0].members = ["b"]
        try await fixture.seal(config, generation: 1)
        #expect(try await place.isLeaving())
    }

    @Test func aMemberThatCannotBeAskedDoesNotRestartWithoutItsTurn() async throws {
        try await machine.provision()
        var config = Fixture.config()
        config.controlPlane?.etcdClusters[0].members = ["a", "b", "c"]
        try await fixture.seal(config, generation: 1)
        var place = place
        let turn = machine.run.controlPlaneTurn()
        place.turn = MemberTurn(etcdCluster: "main", turn: turn, identity: "a", address: "", now: { .zero })
        let supervisor = try await place.supervisor(on: place.volume(), of: place.place())
        await fixture.node.fail("read", with: [fault])
        let failure = await #expect(throws: Failure.self) { try await supervisor.admitRestart() }
        #expect(failure?.code == fault.code)
    }
}
