// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import NodeTesting
import TestSupport
import Testing

@testable import EtcdManager
@testable import EtcdRecords
@testable import EtcdSimulation

/// Whatever happens to any one object below `etcd/` while agents run, etcd keeps serving every acknowledged write.
@Suite(.tier(.integration)) struct EtcdMutationTests {
    /// Every value that each object has had, by path and version.
    private typealias History = [String: [Int: any Sendable]]

    /// A flipped object, or another cluster's: `StoreMutationTests` shows that both fail their authentication.
    private struct Rejected {}

    private let schedule = Schedule(seed: 1)

    @Test(arguments: Seeded.isThorough ? [1, 3, 5] : [3])
    func noWriteIsLost(members: Int) async throws {
        let (world, history) = try await restoredCluster(of: members)
        #expect(
            Set(history.keys).isSuperset(of: [
                "identity.json", "lease.json", "claims.json", "command.json", "reports/a.json",
            ])
        )
        for (path, values) in history.sorted(by: { $0.key < $1.key }) {
            await expectNoLoss(in: world, "\(path) is deleted") { $0.store.slots[path] = nil }
            await expectNoLoss(in: world, "\(path) is rejected") { $0.put(Rejected(), at: path) }
            let older = values.sorted { $0.key < $1.key }.dropLast()
            for index in stride(from: 0, to: older.count, by: older.count / (Seeded.isThorough ? 64 : 3) + 1) {
                let value = older[index].value
                await expectNoLoss(in: world, "\(path) is \(value) again") { $0.put(value, at: path) }
            }
        }
        await expectNoLoss(in: world, "the backups are deleted") { $0.backups = [] }
        await expectNoLoss(in: world, "the backups are altered") {
            for index in $0.backups.indices { $0.backups[index].isRotten = true }
        }
    }

    @Test(arguments: [1, 3], [false, true])
    func aRestoreFromAnAlteredOrDeletedBackupIsRefused(members: Int, isDeleted: Bool) async throws {
        var world = try await restoredCluster(of: members).0
        // Names are counted, so a second backup keeps that of the first from being used again.
        world.backUp(0)
        let earlier = try #require(world.record)
        var command = OperatorCommand(id: "3", restore: world.backups[0].name)
        (command.number, command.epoch) = (3, earlier.epoch)
        if isDeleted { world.backups.removeFirst() } else { world.backups[0].isRotten = true }
        world.commands.insert(command.id)
        world.put(command, at: Slot.command.path)
        let limit = world.turn + 10_000
        await schedule.run(&world) { world in world.turn == limit || world.record?.lastCommand == "3" }
        let record = try #require(world.record)
        #expect(record.refusal?.reason.code == (isDeleted ? "backup-not-found" : "backup-differs"))
        world = await expectNoLoss(in: world, "the restore is refused") { _ in }
        #expect(world.record?.epoch == earlier.epoch && world.record?.operation == nil)
    }

    @Test(arguments: [1, 3], [false, true])
    func anAbandonedRestoreIsNotRevived(members: Int, hasBegun: Bool) async throws {
        var (world, history) = try await restoredCluster(of: members)
        world.backUp(0)
        let earlier = try #require(world.record)
        var (restore, abandon) = (
            OperatorCommand(id: "3", restore: world.backups.last?.name), OperatorCommand(id: "4", restore: nil)
        )
        (restore.number, restore.epoch, abandon.number) = (3, earlier.epoch, 4)
        let begun = try #require(LeaderStep.beginRestore(restore).record(after: earlier, token: earlier.fence))
        world.commands.formUnion([restore.id, abandon.id])
        world.put(begun, at: Slot.record.path)
        world.put(abandon, at: Slot.command.path)
        try await settle(&world, after: abandon.id, &history)
        for _ in 0..<10 { world.write(at: 0) }
        world = await expectNoLoss(in: world, "the record and the command are put back") {
            $0.put(hasBegun ? begun : earlier, at: Slot.record.path)
            $0.put(restore, at: Slot.command.path)
        }
        #expect(world.record?.epoch == earlier.epoch && world.record?.operation == nil)

        (restore.id, restore.number) = ("5", 5)
        world.commands.insert(restore.id)
        world.put(restore, at: Slot.command.path)
        try await settle(&world, after: restore.id, &history)
        #expect(world.record?.epoch == earlier.epoch + 1, "a new command is still carried out")
    }

    /// A cluster with a restore behind it, so that the older copies include those that once discarded data.
    private func restoredCluster(of members: Int) async throws -> (World, History) {
        var world = World(seed: schedule.seed, traced: false)
        (world.isHostile, world.sharesDisks) = (false, false)
        world.spec.members = Array(World.members.prefix(members))
        var history: History = [:]
        try await settle(&world, after: nil, &history)
        world.backUp(0)
        for (number, backup) in [(1, world.backups.last?.name), (2, nil)] {
            var command = OperatorCommand(id: "\(number)", restore: backup)
            (command.number, command.epoch) = (number, world.record?.epoch)
            world.commands.insert(command.id)
            world.put(command, at: Slot.command.path)
            try await settle(&world, after: command.id, &history)
        }
        try #require(world.record?.epoch == 2)
        for _ in 0..<10 { world.write(at: 0) }
        return (world, history)
    }

    private func settle(_ world: inout World, after command: String?, _ history: inout History) async throws {
        let limit = world.turn + 10_000
        await schedule.run(&world) { world in
            for (path, slot) in world.store.slots { history[path, default: [:]][slot.version] = slot.value }
            return world.turn == limit || world.isConverged && world.record?.lastCommand == command
        }
        try #require(world.turn < limit)
    }

    @discardableResult
    private func expectNoLoss(in before: World, _ what: Comment, _ mutate: (inout World) -> Void) async -> World {
        var (world, isMutated) = (before, false)
        await schedule.run(&world) { world in
            // By then every agent has made a pass; afterwards there is time for another one to take the lease.
            if !isMutated, world.now > before.now + .seconds(5) {
                mutate(&world)
                isMutated = true
            }
            return world.now > before.now + LeaderLease.length * 2
        }
        let promised = before.etcd.acknowledged.union(world.etcd.acknowledged)
        let holders = world.volumes.compactMap(\.data).count {
            $0.cluster == before.etcd.lawful
                && promised.isSubset(of: world.etcd.logs[$0.cluster].writes(upTo: $0.index))
        }
        let (violations, serves) = (world.violations, world.isAvailable)
        #expect(violations == [] && serves, what)
        #expect(!promised.isEmpty && holders > before.spec.members.count / 2, what)
        return world
    }
}

extension World {
    fileprivate mutating func put(_ value: any Sendable, at path: String) {
        store.versions += 1
        store.slots[path] = (value, store.versions)
    }
}
