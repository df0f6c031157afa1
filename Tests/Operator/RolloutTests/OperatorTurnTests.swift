// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Convergence
import Core
import FoundationEssentials
import NodeBuilders
import NodeTasks
import Testing
import Turns

@testable import ClusterState
@testable import CommandTesting
@testable import Machines
@testable import TurnTesting

/// The CLI's part in turns, waves and the upgrade of agents.
struct OperatorTurnTests {
    private static let machines = EtcdScene.controlPlanes.map { $0 + "-1" }
    private static let delete = "delete instance \(machines[0]) --name \(Fleet.cluster) --yes"
    private static let roll =
        "rolling-update cluster \(Fleet.cluster) --yes --force --instance-group-roles control-plane --validation-timeout 10s"

    @Test(arguments: [delete, roll]) func noControlPlaneIsDeletedInAnothersTurn(command: String) async throws {
        let world = try await FleetWorld(workers: 1)
        let turn = ControlPlaneTurn(api: OperatorAPI(api: world.fleet.api)) { world.now }
        #expect(try await turn.take(for: .apiServer, on: Self.machines[1], at: "", change: "new") == nil)
        let result = await world.run(command)
        #expect(result.code == 1 && result.notes.contains("\(Self.machines[1]) has had the turn for a restart"))
        #expect(await world.fleet.log.isEmpty)
        try await turn.giveBack(.apiServer, on: Self.machines[1])
        try await world.succeed(command)
        #expect(await world.fleet.log.first == "delete \(Self.machines[0])")
    }

    @Test func theLiveCheckOverrulesTheReports() async throws {
        let world = try await FleetWorld(workers: 1)
        let found = await world.fleet.machines
        let survey = ControlPlaneSurvey(
            services: [.etcd("events"), .apiServer],
            machines: Self.machines.map { name in
                let serving: Set<ControlPlaneSurvey.Service> =
                    name == Self.machines[2] ? [.apiServer] : [.etcd("events"), .apiServer]
                return .init(member: name, address: found[name]?.found.address ?? "", serving: serving)
            }
        )
        await world.fleet.pretend(survey: try JSONValue(parsing: Array(JSONEncoder().encode(survey))))
        await world.run(Self.delete).expectRefusal("etcd events does not serve")
        #expect(await world.fleet.log.isEmpty)
        try await world.succeed(Self.delete + " --cloudonly")
    }

    @Test(arguments: [(nil, 2), ("maxSurge: 3", 2), ("maxUnavailable: 25%", 5)])
    func restartsGoInWaves(limit: String?, wave: Int) async throws {
        var world = try await FleetWorld(workers: 20, rollingUpdate: limit)
        try await world.bench.edit("ig nodes", "  role:", "  kubelet: {maxPods: 50}\n  role:")
        let plan = try await world.succeed("reconcile cluster \(Fleet.cluster)")
        #expect(plan.contains("restart services on 20 machines, \(wave) at a time"), "\(plan)")
    }

    /// Makes a worker report another nodeup than the generation has.
    private func report(in world: FleetWorld, _ edit: (inout AgentStatus) -> Void) async throws {
        let board = try await StatusBoard.read(of: Fleet.cluster, in: world.bench.store)
        var status = try #require(board.report(of: "nodeup", on: "nodes-1"))
        edit(&status)
        try await world.bench.report(status)
    }

    @Test(arguments: [(false, "restart\tit gets a new nodeup"), (true, "apt-get install")])
    func anOlderNodeupIsShownAndReplacesNothing(isPackaged: Bool, text: String) async throws {
        let world = try await FleetWorld(workers: 1)
        try await report(in: world) { status in
            status.programDigest = "older"
            status.isPackaged = isPackaged
        }
        let table = try await world.succeed("get instances \(Fleet.cluster)").replacing(/\t+/, with: "\t")
        #expect(table.contains(text) && !table.contains("replace"), "\(table)")
    }

    @Test func progressIsShownAndKeepsAWaitFromRunningOut() async throws {
        var world = try await FleetWorld(workers: 2)
        try await world.bench.edit("ig nodes", "  role:", "  kubelet: {maxPods: 50}\n  role:")
        try await world.succeed("update cluster \(Fleet.cluster) --yes")
        try await world.fleet.follow()
        try await world.fleet.tick()
        try await report(in: world) { status in
            status.generation = 2
            status.failure = AgentFailure(code: TrialCode.waiting, message: "it waits")
        }
        let progress = try #require(
            await FollowProgress(of: world.bench.repository.resolved(Fleet.cluster), in: world.bench.repository)
        )
        #expect(progress.change.isMoving(at: world.now + 179) && !progress.change.isMoving(at: world.now + 180))
        for command in ["watch cluster \(Fleet.cluster) --once", "validate cluster \(Fleet.cluster)"] {
            #expect(await world.run(command).exited(0).text.contains("generation 3: 4 done, 1 waiting, 0 rolled back"))
        }
    }
}
