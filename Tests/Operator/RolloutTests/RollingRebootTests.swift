// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeTesting
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

@Suite(.tier(.integration)) struct RollingRebootTests {
    private static let roll = "rolling-update cluster demo.example.com"
    private static let pending = ["control-plane-local-b-1", "nodes-1", "nodes-2"]

    private func world() async throws -> FleetWorld {
        let world = try await FleetWorld(workers: 3, rollingUpdate: "maxSurge: 2")
        for name in Self.pending { await world.fleet.edit(name) { $0.needsReboot = true } }
        return world
    }

    @Test func onlyTheFlagRebootsAndValidateNamesIt() async throws {
        let world = try await world()
        #expect(
            await world.run("validate cluster demo.example.com").exited(0).text.contains("\(Self.roll) --reboot --yes")
        )
        #expect(try await world.succeed(Self.roll).contains("No rolling-update required."))
        #expect(try await world.succeed("\(Self.roll) --reboot").contains("drain and reboot 2 machines, 1 at a time"))
        #expect(await world.fleet.log == [])
    }

    @Test func eachRebootsOnceWhereverTheCommandIsKilled() async throws {
        for changes in stride(from: 1, to: .max, by: Seeded.isThorough ? 1 : 11) {
            let world = try await world()
            await world.fleet.kill(after: changes)
            _ = await world.run("\(Self.roll) --reboot --yes")
            let wasKilled = await world.fleet.isKilled
            await world.fleet.kill(after: .max)
            try await world.succeed("\(Self.roll) --reboot --yes")
            #expect(await world.fleet.log == Self.pending.map { "reboot \($0)" }, "after \(changes)")
            try await world.expectTidy(workers: 3, "after \(changes)")
            guard wasKilled else { return #expect(changes > 11) }
        }
    }

    @Test func noOtherMachineGoesDuringAnUnattendedReboot() async throws {
        var world = try await world()
        try await world.declare("reboots: {hours: 22:00-04:00}")
        try await world.succeed("update cluster demo.example.com --yes")
        await world.fleet.edit("nodes-3") { $0.annotations["kopslite.io/cordoned-for-event"] = "reboot earlier 1" }
        for line in [
            "delete instance \(Self.pending[0]) --name \(Fleet.cluster)",
            "\(Self.roll) --reboot --validation-timeout 20s",
        ] {
            let result = await world.run("\(line) --yes")
            #expect(result.code == 1 && result.notes.contains("nodes-3 has its turn"), "\(result.text)")
        }
        #expect(await world.fleet.log.allSatisfy { $0.hasPrefix("apply") })
    }

    @Test func noControlPlaneGoesWhileARebootCannotBeRuledOut() async throws {
        var world = try await world()
        try await world.declare("reboots: {hours: 22:00-04:00}")
        try await world.succeed("update cluster demo.example.com --yes")
        await world.fleet.pretend(noAnswerFor: "/api/v1/nodes")
        let result = await world.run("delete instance \(Self.pending[0]) --name \(Fleet.cluster) --yes")
        #expect(result.code == 1 && result.notes.contains("whether the other machines can spare it"), "\(result.text)")
        #expect(await world.fleet.log == [])
    }

    @Test func controlPlanesLearnOfAnUnfinishedRollingUpdate() async throws {
        var world = try await world()
        try await world.declare("reboots: {hours: 22:00-04:00}")
        try await world.succeed("update cluster demo.example.com --yes")
        let marker = try ClusterLayout(clusterName: Fleet.cluster).rolloutMarker()
        await world.fleet.require(available: 3)
        #expect(await world.run("\(Self.roll) --reboot --yes --drain-timeout 3s").code == 1)
        #expect(try await world.bench.store.read(marker) != nil)
        try await world.succeed("\(Self.roll) --abort --yes")
        #expect(try await world.bench.store.read(marker) == nil)
    }
}
