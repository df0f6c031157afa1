// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import Convergence
@testable import NodeTasks

/// Users and their groups.
struct AccountTaskTests {
    private func converge(_ tasks: [any NodeTask], on node: FakeNode) async throws -> ConvergeReport {
        let options = ConvergeOptions(clock: SimulatedClock(), random: Seeded(1))
        return try await NodeTaskGraph(tasks).converge(on: node, reader: node, options: options)
    }

    /// Without its group, a user would be created with another one.
    @Test(arguments: [UserTask("web"), UserTask("ops", groups: ["web"]), UserTask("ops", groups: ["800"])])
    func aUserNeedsItsGroups(user: UserTask) async throws {
        let node = FakeNode()
        await node.fail("setGroup", with: [Failure(.permanent, code: "gid-taken", "cannot create group web")])
        let report = try await converge([user, GroupTask("web", gid: 800)], on: node)
        #expect(report.rootFailures.map(\.id) == ["group:web"])
        #expect(report.summary == "2 tasks: 1 failed, 1 not reached", "\(report.text)")
        #expect(await node.machine.users[user.name] == nil)
    }

    /// As with chown(1), a name counts before a number.
    @Test(arguments: [(["4"], ["adm"]), (["4", "adm"], ["adm"]), (["7"], ["7"]), (["50"], ["7"])])
    func aGroupMayBeGivenByItsNumber(declared: [String], wanted: [String]) async throws {
        var machine = FakeMachine()
        machine.groups["adm"] = GroupEntry(name: "adm", gid: 4)
        machine.groups["7"] = GroupEntry(name: "7", gid: 50)
        machine.groups["seven"] = GroupEntry(name: "seven", gid: 7)
        let node = FakeNode(machine)
        let tasks: [any NodeTask] = [UserTask("ops", groups: declared)]
        let report = try await converge(tasks, on: node)
        #expect(report.changedCount == 1, "\(report.text)")
        #expect(await node.machine.users["ops"]?.groups == wanted)
        #expect(try await NodeTaskGraph(tasks).plan(on: node).isEmpty)
    }

    @Test(arguments: ["0", "root"], ["0", "root"])
    func anOwnerMayBeGivenByNameOrNumber(owner: String, group: String) async throws {
        var machine = FakeMachine()
        machine.put("x", at: "/f")
        let task = FileTask("/f", contents: "x", owner: owner, group: group)
        #expect(try await NodeTaskGraph([task]).plan(on: FakeNode(machine)).isEmpty)
    }
}
