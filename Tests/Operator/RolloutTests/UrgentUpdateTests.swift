// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import NodeBuilders
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting

/// The CLI's part in changes that are urgent, stuck or costly.
struct UrgentUpdateTests {
    private static let update = "update cluster \(Fleet.cluster)"

    private func urgency(in world: FleetWorld) async throws -> Urgency? {
        try await world.bench.repository.generations(of: Fleet.cluster).current().manifest.urgency
    }

    private func report(
        _ agent: String = "nodeup",
        in world: FleetWorld,
        _ edit: (inout AgentStatus) -> Void
    ) async throws {
        let board = try await StatusBoard.read(of: Fleet.cluster, in: world.bench.store)
        var status = try #require(board.report(of: "nodeup", on: "nodes-1"))
        status.agent = agent
        edit(&status)
        try await world.bench.report(status)
    }

    @Test func theMarkHoldsForOneGeneration() async throws {
        var world = try await FleetWorld(workers: 1)
        try await world.succeed(Self.update + " --urgent --yes")
        #expect(try await urgency(in: world)?.order == EtcdScene.controlPlanes)
        let marked = try await world.bench.repository.generations(of: Fleet.cluster).current().number
        #expect(try await world.succeed(Self.update) == "No changes need to be applied\n")
        try await world.bench.edit("ig nodes", "  role:", "  kubelet: {maxPods: 50}\n  role:")
        try await world.succeed(Self.update + " --yes")
        #expect(try await urgency(in: world) == nil)
        try await world.succeed("revert \(marked) --name \(Fleet.cluster) --yes")
        #expect(try await urgency(in: world) == nil)
        try await world.succeed("revert \(marked) --name \(Fleet.cluster) --urgent --yes")
        #expect(try await urgency(in: world) != nil)
    }

    @Test func thePlanSaysWhatIsSkipped() async throws {
        var world = try await FleetWorld(workers: 1)
        try await world.bench.edit("ig nodes", "  role:", "  kubelet: {topologyManagerPolicy: best-effort}\n  role:")
        let plan = try await world.succeed(Self.update + " --urgent")
        #expect(plan.contains("wait for no turn, wave, drain or paused rolling update"))
        #expect(plan.contains("its drain is skipped") && !plan.contains("drain and"), "\(plan)")
    }

    @Test func aChangeThatHasNotMovedForTenMinutesIsNamedWithTheOption() async throws {
        var world = try await FleetWorld(workers: 1)
        try await world.bench.edit("ig nodes", "  role:", "  kubelet: {maxPods: 50}\n  role:")
        try await world.succeed(Self.update + " --yes")
        try await report(in: world) { $0.failure = AgentFailure(code: TrialCode.waiting, message: "c is down") }
        #expect(await !world.run("validate cluster \(Fleet.cluster)").exited(0).text.contains("--urgent"))
        world.bench.now += 601
        let text = await world.run("validate cluster \(Fleet.cluster)").exited(2).text
        #expect(text.contains("has not moved for ten minutes: c is down"), "\(text)")
        #expect(text.contains("kopslite update cluster \(Fleet.cluster) --urgent"))
    }

    @Test func aWorkerNeitherSpeaksForTheTurnNorKeepsAWaitFromRunningOut() async throws {
        let world = try await FleetWorld(workers: 2)
        let cluster = try await world.bench.repository.resolved(Fleet.cluster)
        var watch = ChangeWatch()
        var moves: [Bool] = []
        for minute in 0..<5 {
            let now = world.now + Double(60 * minute)
            try await report("protokube", in: world) { $0.turn = TurnReport(machine: "c", purposes: ["a"], since: now) }
            try await report(in: world) { status in
                status.updated = now
                status.phase = .converging
            }
            var board = try await StatusBoard.read(of: Fleet.cluster, in: world.bench.store)
            let other = try #require(board.reports.firstIndex { $0.instance == "nodes-2" })
            board.reports[other].failure = AgentFailure(code: TrialCode.waiting, message: "it waits")
            let change = FollowProgress(cluster: cluster, head: board.reports[other].generation ?? 0, board: board)
                .change
            #expect(change.turn == nil)
            moves.append(watch.isMoving(change, at: now))
        }
        #expect(moves == [true, true, true, false, false])
    }
}
