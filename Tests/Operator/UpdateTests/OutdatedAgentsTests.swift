// SPDX-License-Identifier: Apache-2.0
import Clouds
import Foundation
import NodeAPI
import NodeTesting
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// A cluster has to pass through the predecessor, and nothing takes it back beyond that.
struct OutdatedAgentsTests {
    private static let name = Fleet.cluster
    private static let update = "update cluster \(name) --yes"

    private func report(level: Int?, of machine: String, agent: String = "nodeup", in bench: Bench) async throws {
        var status = AgentStatus.sample(machine, .converged, agent: agent)
        status.generation = try await bench.repository.generations(of: Self.name).current().number
        status.featureLevel = level
        try await bench.report(status)
    }

    private func changedWorld() async throws -> FleetWorld {
        var world = try await FleetWorld(workers: 2)
        try await world.bench.edit("ig nodes", "  role:", "  kubelet: {maxPods: 50}\n  role:")
        return world
    }

    @Test(arguments: [("nodes-1", "nodeup", nil), ("\(EtcdScene.controlPlanes[1])-1", "protokube", 7)])
    func whatPublishesOrRollsIsRefusedBeforeAnyWrite(machine: String, agent: String, level: Int?) async throws {
        let world = try await changedWorld()
        try await report(level: level, of: machine, agent: agent, in: world.bench)
        let before = await world.bench.store.objects
        for command in [
            Self.update, Self.update + " --target store", "update cluster \(Self.name)",
            "reconcile cluster \(Self.name) --yes", "revert 1 --name \(Self.name) --yes",
            "rolling-update cluster \(Self.name) --yes --force",
        ] {
            await world.run(command).expectRefusal(
                "the agents of \(machine) are older than 0.5.0",
                "with kopslite 0.5.0"
            )
        }
        #expect(await world.bench.store.objects == before)
        #expect(await world.fleet.log.isEmpty)
        #expect(await world.run("validate cluster \(Self.name)").exited(2).text.contains("[agents-too-old]"))
        try await world.succeed("get instances \(Self.name)")
    }

    @Test func thePredecessorPassesAndSoDoesTheReportOfAMachineThatIsGone() async throws {
        let world = try await changedWorld()
        try await report(level: 8, of: "nodes-1", in: world.bench)
        try await report(level: nil, of: "nodes-9", in: world.bench)
        try await world.succeed(Self.update + " --target store")
        try await world.succeed(Self.update)
        try await world.succeed("rolling-update cluster \(Self.name)")
    }

    @Test func aWorkerThatLiesLocksNobodyOut() async throws {
        let world = try await changedWorld()
        try await report(level: 1, of: "nodes-2", in: world.bench)
        #expect(await world.run(Self.update + " --urgent").exited(0).notes.contains("the agents of nodes-2 are older"))
        await world.run(Self.update).expectRefusal("kopslite delete instance nodes-2")
        try await world.succeed("delete instance nodes-2 --name \(Self.name) --yes")
        try await world.succeed(Self.update)
    }

    /// Publishes the current generation again as an earlier release would, with other agents.
    private func publish(agents digit: Character, byPredecessor: Bool, in bench: Bench) async throws {
        let generations = try await bench.repository.generations(of: Self.name)
        var objects = try await generations.current().objects()
        var lock = try await PastGeneration(generations.current()).lock
        for index in lock.assets.indices where lock.agents[lock.assets[index].name] != nil {
            lock.assets[index].sha256 = String(repeating: digit, count: 64)
        }
        objects[AssetLock.objectName] = try encodeForStore(lock)
        let roles = byPredecessor ? try await generations.history().last?.object(named: "addons/bootstrap.json") : nil
        objects["addons/bootstrap.json"] = roles ?? Array("[]".utf8)
        let keyring = try await bench.repository.currentKeyring(of: Self.name)
        try await GenerationWriter(store: bench.store, keyring: keyring, author: "earlier")
            .publish(objects: objects, previous: generations.head(), message: "earlier", now: bench.now)
    }

    /// The second generation is one of 0.4.0, and 0.5.0 has published the third with those agents from a file repository.
    @Test(arguments: [(2, false), (3, false), (4, true), (5, true)])
    func aRevertBringsBackNoAgentsOlderThanThePredecessors(generation: Int, areBack: Bool) async throws {
        var bench = try await UpgradeScene("1.34.3").bench
        func agents() async throws -> [String] {
            try await PastGeneration(bench.repository.generations(of: Self.name).current()).lock.agents.values.map(
                \.sha256
            ).sorted()
        }
        for (digit, isOfPredecessor) in [("a", false), ("a", true), ("b", true), ("b", true)] as [(Character, Bool)] {
            try await publish(agents: digit, byPredecessor: isOfPredecessor, in: bench)
        }
        let predecessors = try await agents()
        // A worker's word does not close the way back.
        bench.cloud = TestCloud(machines: [
            .init(
                name: "nodes-1",
                instanceGroup: "nodes",
                role: .node,
                zone: "local-a",
                address: "10.64.0.3",
                state: "running"
            )
        ])
        try await report(level: 1, of: "nodes-1", in: bench)
        await bench.refuse(Self.update + " --accept-new-digests", saying: "agents-too-old")
        try await bench.succeed(Self.update + " --accept-new-digests --urgent")
        try await report(level: FeatureLevel.current, of: "nodes-1", in: bench)
        let current = try await agents()
        try #require(current != predecessors)
        let revert = await bench.run("revert \(generation) --name \(Self.name) --yes").exited(0)
        #expect(try await agents() == (areBack ? predecessors : current))
        #expect(revert.notes.contains("so the present ones stay") != areBack)
    }
}
