// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import EtcdManager
import Foundation
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import KopsLite

/// Deleting machines, whose etcd members leave first.
@Suite(.tier(.integration)) struct MachineRemovalTests {
    /// Shrinks the control plane from three machines to one, by changing the specs or by deleting groups.
    @Test(arguments: [
        "update cluster demo.example.com",
        "delete ig control-plane-local-b control-plane-local-c --name demo.example.com",
    ])
    func membersLeaveBeforeTheirMachinesGo(command: String) async throws {
        var scene = try await EtcdScene()
        let places = EtcdClusterConfig.names.map(scene.place)
        if command.hasPrefix("update") { try await scene.shrink() }
        let (cloud, before) = (scene.bench.cloud, await scene.bench.cloud.log.count)
        scene.bench.clock = TestClock { number in
            // No member may lose its machine.
            for place in places {
                let members = (try? await EtcdScene.members(place)) ?? []
                let machines = await cloud.machines.map(\.name)
                #expect(members.allSatisfy { machines.contains("control-plane-local-\($0)-1") })
            }
            if number % 2 == 0 { try? await EtcdScene.leave(places[number % 4 / 2]) }
        }
        let plan = await scene.bench.run(command)
        #expect(plan.code == 0 && plan.output.contains("In this order:"), "\(plan.text)")
        let result = await scene.bench.run(command, "--yes")
        let name = command.hasPrefix("update") ? "update" : "delete"
        try expectGolden(plan.text + result.text, "shrink-\(name).txt")
        for place in places { #expect(try await EtcdScene.members(place) == ["a"]) }
        #expect(
            await cloud.log.dropFirst(before) == [
                "delete machine control-plane-local-b-1", "delete machine control-plane-local-c-1",
            ]
        )
        // The machines have left nothing behind, and there is nothing left to update.
        #expect(await scene.bench.store.keys.filter { $0.contains("-b-1") || $0.contains("-c-1") }.isEmpty)
        #expect(try await places[0].reporting() == ["a"])
        #expect(
            scene.bench.kube.removals == [
                "/api/v1/nodes/control-plane-local-b-1", "/api/v1/nodes/control-plane-local-c-1",
            ]
        )
        #expect(
            await scene.bench.run("update cluster demo.example.com").exited(0).output
                == "No changes need to be applied\n"
        )
    }

    @Test("an interrupted removal of groups is finished by running it again")
    func interrupted() async throws {
        let scene = try await EtcdScene()
        for name in ["b", "c"] {
            let key = try StoreKey("\(EtcdScene.cluster)/spec/instancegroups/control-plane-local-\(name).json")
            try await scene.bench.store.remove(key, when: .always)
        }
        let lost = await scene.bench.run("update cluster demo.example.com --yes")
        #expect(lost.code == 1 && lost.notes.contains("instance group control-plane-local-b"), "\(lost.text)")
        let plan = await scene.bench.run(
            "delete ig control-plane-local-b control-plane-local-c --name demo.example.com"
        )
        #expect(plan.code == 0 && plan.output.contains("In this order:"), "\(plan.text)")
    }

    @Test("an undeclared machine that still has a member is deleted by the printed command")
    func undeclaredMember() async throws {
        var scene = try await EtcdScene()
        try await scene.shrink()
        let places = EtcdClusterConfig.names.map(scene.place)
        scene.bench.clock = TestClock { _ in for place in places { try? await EtcdScene.leave(place) } }
        let refused = await scene.bench.run("delete instance control-plane-local-b-1 --name demo.example.com --yes")
        #expect(refused.code == 1 && refused.notes.contains("still runs member b"), "\(refused.text)")
        for hint in Remedy.commands(in: refused.notes) { try await scene.bench.obey("\(hint) --yes") }
        #expect(await scene.bench.cloud.machines.count == 2)
    }

    @Test("a timeout deletes nothing, and running the command again continues")
    func resumes() async throws {
        var scene = try await EtcdScene()
        try await scene.shrink()
        let places = EtcdClusterConfig.names.map(scene.place)
        let first = await scene.bench.run("update cluster demo.example.com --yes")
        #expect(first.code == 1 && first.notes.contains("to continue: kopslite update cluster demo.example.com --yes"))
        #expect(await scene.bench.cloud.machines.count == 4)
        scene.bench.clock = TestClock { _ in for place in places { try? await EtcdScene.leave(place) } }
        let second = await scene.bench.run("update cluster demo.example.com --yes")
        #expect(second.code == 0 && !second.output.contains("publish generation"), "\(second.text)")
        #expect(await scene.bench.cloud.machines.count == 2)
    }

    @Test("a deletion of groups that times out is continued by the printed command")
    func resumedDeletion() async throws {
        var scene = try await EtcdScene()
        let first = await scene.bench.run(
            "delete ig control-plane-local-b control-plane-local-c --name demo.example.com --yes"
        )
        #expect(first.code == 1, "\(first.text)")
        let places = EtcdClusterConfig.names.map(scene.place)
        scene.bench.clock = TestClock { _ in for place in places { try? await EtcdScene.leave(place) } }
        let hints = Remedy.commands(in: first.notes)
        #expect(hints.count == 2)
        for hint in hints {
            let result = await scene.bench.run(Remedy.confirmed(hint))
            #expect(result.code == 0, "\(hint): \(result.text)")
        }
        #expect(await scene.bench.cloud.machines.count == 2)
        #expect(
            await scene.bench.run("update cluster demo.example.com").exited(0).output
                == "No changes need to be applied\n"
        )
    }

    /// The update is refused before anything is published, and the suggested command helps.
    @Test func whatCannotBeIsRefusedWithWhatHelps() async throws {
        var scene = try await EtcdScene()
        try await scene.shrink()
        for name in ["b", "c"] {
            _ = await scene.bench.run("toolbox stop control-plane-local-\(name)-1 --name demo.example.com")
        }
        let writes = await scene.bench.store.count
        for option in ["", "--yes"] {
            let result = await scene.bench.run("update cluster demo.example.com", option)
            #expect(result.code == 1)
            #expect(
                result.notes == """
                    error: members b, c cannot leave etcd main of demo.example.com: too few members are running to \
                    keep a quorum
                    member b is not running: machine control-plane-local-b-1 is stopped; start it with kopslite \
                    toolbox start control-plane-local-b-1 --name demo.example.com
                    member c is not running: machine control-plane-local-c-1 is stopped; start it with kopslite \
                    toolbox start control-plane-local-c-1 --name demo.example.com

                    """
            )
        }
        #expect(await scene.bench.store.count == writes)
        #expect(await scene.bench.run("toolbox start control-plane-local-b-1 --name demo.example.com").code == 0)
        #expect(await scene.bench.run("update cluster demo.example.com").code == 0)
    }

    @Test("a declared member keeps its machine even if its group should have none")
    func stillDeclared() async throws {
        var scene = try await EtcdScene()
        try await scene.shrink(members: false)
        let result = await scene.bench.run("update cluster demo.example.com --yes")
        let command = "delete instancegroup control-plane-local-b control-plane-local-c --name demo.example.com"
        #expect(result.code == 1 && result.notes.contains("kopslite \(command)"), "\(result.text)")
        #expect(await scene.bench.cloud.machines.count == 4)
        #expect(await scene.bench.run(command).code == 0)
    }

    @Test("the suggested command brings back a missing machine")
    func goneBefore() async throws {
        var scene = try await EtcdScene()
        try await scene.shrink()
        for name in ["b", "c"] { await scene.bench.cloud.deleteMachine("control-plane-local-\(name)-1", of: "") }
        let refused = await scene.bench.run("update cluster demo.example.com --yes").exited(1)
        #expect(refused.notes.contains("control-plane-local-b-1 does not exist; restore it with kopslite revert 1"))
        #expect(await scene.bench.run("revert 1 --name demo.example.com --yes").code == 0)
        #expect(await scene.bench.cloud.machines.count == 4)
    }

    @Test("control-plane machines are replaced one at a time")
    func replaced() async throws {
        let scene = try await EtcdScene()
        func delete(_ name: String, _ options: String = "--yes") async -> Bench.Result {
            await scene.bench.run("delete instance control-plane-local-\(name)-1 --name demo.example.com", options)
        }
        #expect(await delete("b", "").exited(0).output.contains("etcd main runs without member b"))
        #expect(await delete("b").code == 0)
        // Its turn runs out, so that only etcd objects from here on.
        scene.bench.kube["leases"] = []
        let refused = await delete("c")
        #expect(refused.code == 1 && refused.notes.contains("would have no quorum"), "\(refused.text)")
        #expect(refused.notes.contains("create it again with kopslite update cluster demo.example.com --yes"))
        #expect(await scene.bench.run("update cluster demo.example.com --yes").code == 0)
        // The machine exists again, but its member only counts once it reports itself.
        #expect(await delete("c").code == 1)
        try await scene.bench.report(.sample("control-plane-local-b-1", .converging, agent: "protokube"))
        #expect(await delete("c").code == 1)
        for name in EtcdClusterConfig.names {
            let registers = scene.place(name).registers
            let held = try #require(try await registers.read(.report(of: "b")))
            var report = held.value
            #expect(!report.isRunning)
            report.isRunning = true
            try await registers.write(report, to: .report(of: "b"), replacing: held.version)
        }
        #expect(await delete("c").code == 0)
    }

    @Test("the only control-plane machine can be deleted, because its data is kept")
    func onlyOne() async throws {
        let etcdState = EtcdClusterState(
            clusterName: "c",
            etcdCluster: "main",
            members: [.init(name: "a", machine: "m", hasVote: true)]
        )
        #expect(etcdState.objection(toLosing: "m") == nil)
    }

    /// The command would delete its successor, which has the same name.
    @Test("nobody is told to delete a declared machine again")
    func declared() async throws {
        let scene = try await EtcdScene()
        var bench = scene.bench
        bench.kubeFailure = "connection refused"
        let deleted = await bench.run("delete instance nodes-1 --name demo.example.com --cloudonly --yes")
        #expect(deleted.code == 0 && !deleted.notes.contains("delete instance"), "\(deleted.text)")
    }

    @Test("leftovers of a missing machine can be deleted, but an unknown machine cannot")
    func leftovers() async throws {
        var bench = try await Bench.withCluster()
        try await bench.report(.sample("nodes-9", .failed))
        bench.kubeFailure = "connection refused"
        let line = "delete instance nodes-9 --name demo.example.com"
        #expect(await bench.run(line).exited(0).output.hasPrefix("leftovers of machine/nodes-9"))
        let first = await bench.run(line, "--yes")
        #expect(first.code == 0 && first.notes.contains("once it does: kopslite \(line)\n"), "\(first.text)")
        #expect(await bench.store.keys.filter { !$0.contains("/jobs/") }.count == 3)
        #expect(await bench.run(line).code == 1)
        bench.kubeFailure = nil
        bench.kube.nodes = [["metadata": ["name": "nodes-9"]]]
        #expect(await bench.run(line, "--yes").code == 0)
        #expect(bench.kube.removals == ["/api/v1/nodes/nodes-9"])
    }
}

/// The order in which members leave etcd.
@Suite struct DeparturePlanTests {
    /// Tries every cluster of up to five members, with every combination of running and declared members.
    @Test func aQuorumServesAllTheWhileOrNobodyIsToldToLeave() throws {
        let names = ["a", "b", "c", "d", "e"]
        var planned = 0
        for size in [1, 3, 5] {
            for mask in 0..<(1 << (2 * size)) {
                let members = names.prefix(size).enumerated().map { index, name in
                    EtcdClusterState.Member(
                        name: name,
                        machine: "m-\(name)",
                        hasVote: true,
                        trouble: mask >> index & 1 == 1 ? .isDown : nil
                    )
                }
                let declared = names.prefix(size).enumerated().filter { mask >> (size + $0.offset) & 1 == 1 }
                guard !declared.isEmpty else { continue }
                let plan = MemberRemovalPlan(
                    etcdState: EtcdClusterState(clusterName: "c", etcdCluster: "main", members: members),
                    declared: declared.map {
                        .init(name: $0.element, group: "g-\($0.element)", machine: "m-\($0.element)")
                    },
                    surplus: [],
                    commands: UpdateCommands(clusterName: "c")
                )
                guard let departure = try? plan.departure() else { continue }
                planned += 1
                var (voters, serving) = (members.count, members.count { $0.trouble == nil })
                for name in departure.members {
                    #expect(serving >= MembershipView.quorum(of: voters))
                    voters -= 1
                    if members.first(where: { $0.name == name })?.trouble == nil { serving -= 1 }
                    #expect(serving >= MembershipView.quorum(of: voters))
                }
                #expect(Set(departure.members) == Set(names.prefix(size)).subtracting(declared.map(\.element)))
            }
        }
        #expect(planned > 100)
    }

    @Test("a replacement joins before the old member leaves")
    func exchanged() throws {
        func plan(_ trouble: MachineHealth.Trouble?) -> MemberRemovalPlan {
            MemberRemovalPlan(
                etcdState: EtcdClusterState(
                    clusterName: "c",
                    etcdCluster: "main",
                    members: [.init(name: "a", machine: "m-a", hasVote: true, trouble: trouble)]
                ),
                declared: [.init(name: "b", group: "g-b", machine: "m-b")],
                surplus: ["m-a"],
                commands: UpdateCommands(clusterName: "c")
            )
        }
        #expect(try plan(nil).departure()?.members == ["a"])
        #expect(throws: CommandFailure.self) { try plan(.isStopped).departure() }
    }

    @Test("a member can neither move to another group nor be renamed")
    func renamed() throws {
        func refusal(_ declared: MemberRemovalPlan.Declared) -> String {
            let plan = MemberRemovalPlan(
                etcdState: EtcdClusterState(
                    clusterName: "c",
                    etcdCluster: "main",
                    members: [.init(name: "a", machine: "m-1", hasVote: true)]
                ),
                declared: [declared],
                surplus: ["m-1"],
                commands: UpdateCommands(clusterName: "c")
            )
            do { return "\(String(describing: try plan.departure()))" } catch { return "\(error)" }
        }
        #expect(refusal(.init(name: "a", group: "g", machine: "m-2")).contains("members cannot move to another group"))
        #expect(
            refusal(.init(name: "x", group: "g", machine: "m-1")).contains(
                "in etcdClusters, rename the member of g to a"
            )
        )
    }
}
