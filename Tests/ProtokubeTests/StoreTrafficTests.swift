// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import EtcdManager
import NodeBuilders
import NodeTesting
import StateStore
import Synchronization
import TestSupport
import Testing

@testable import Protokube

/// What a control plane asks of its store, and how long it waits for it.
@Suite struct StoreTrafficTests {
    /// Counts reads; without a base, it never answers them.
    final class CountingStore: StateStore {
        let url = "memory://"
        let base: MemoryStore?
        let reads = Mutex<[String]>([])

        init(_ base: MemoryStore?) { self.base = base }

        func read(_ key: StoreKey) async throws -> StoredObject? {
            reads.withLock { $0.append(key.parts.last ?? "") }
            if let base { return await base.read(key) }
            let (never, end) = AsyncStream.makeStream(of: Void.self)
            for await _ in never {}
            end.finish()
            throw CancellationError()
        }
        func list(_ prefix: StoreKey) async -> [StoreKey] { await base?.list(prefix) ?? [] }
        func remove(_ key: StoreKey, when condition: WriteCondition) {}
        func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
            try await base?.write(bytes, to: key, when: condition) ?? ObjectVersion("")
        }
    }

    @Test func aStoreThatNeverAnswersCostsOneDeadline() async throws {
        let (store, clock) = (CountingStore(nil), SimulatedClock())
        let connection = StoreConnection(url: store.url, clock: clock) { store }
        for _ in 0..<10 { await #expect(throws: StoreError.self) { try await connection.read(StoreKey("a/head")) } }
        #expect(clock.now.offset == StoreConnection.deadline)
        clock.advance(by: StoreConnection.pause)
        _ = try? await connection.read(StoreKey("a/head"))
        #expect(store.reads.withLock(\.count) == 2)
    }

    @Test func aControlPlaneStartsBehindAStoreThatNeverAnswers() async throws {
        let (machine, store) = (RunTests(), CountingStore(nil))
        try await machine.provision()
        _ = try await machine.run.run(once: true)
        await machine.fixture.node.reboot()
        let connection = StoreConnection(url: store.url, clock: SimulatedClock()) { store }
        #expect(try await machine.run(with: connection).run(once: true) == .converged)
        #expect(try await machine.status().failure?.code == "store-unreadable")
    }

    @Test func aRepeatedHeadIsNotTakenForARestoredStore() async throws {
        let fixture = Fixture()
        try await fixture.seal()
        let first = try await fixture.publish(addons: ["bootstrap"])
        let idle = IdleStore(url: "memory://", layout: fixture.layout, now: { .zero }, open: { fixture.store })
        let source = AddonSource(nodeState: fixture.nodeState, clusterState: ClusterState(boot: Bench.boot) { idle })
        _ = await idle.isQuiet(since: .zero)
        await idle.note("main", isIdle: true)
        let before = try await source.current().set.followed
        try await fixture.publish(addons: ["bootstrap"], previous: first)
        #expect(try await source.current().set.followed == before, "the head is repeated")

        let sealed = try await fixture.clusterState.generation(after: before).followed
        #expect(try await source.clusterState.generation(after: sealed).number == 2)
    }

    @Test(.tier(.integration)) func anIdleMemberReadsOnlyTheMarkerUntilSomethingHappens() async throws {
        let machine = RunTests()
        try await machine.provision()
        for _ in 0..<2 { _ = try await machine.run.run(once: true) }
        let (fixture, clock) = (machine.fixture, machine.clock)
        let store = CountingStore(fixture.store)
        let now = clock.stopwatch()
        let idle = IdleStore(url: store.url, layout: fixture.layout, now: now) { store }
        let state = ClusterState(boot: Bench.boot) { idle }
        let site = machine.run.etcdPlaces(state, ["main"], BackgroundQueue(), AddressSuspension())[0]
        let member = EtcdMemberRunner(
            make: { try await site.agent(peers: nil, exits: nil) },
            spec: { try await site.spec() },
            idling: (idle, now)
        )
        func reads(within seconds: Int) async -> Set<String> {
            store.reads.withLock { $0 = [] }
            for _ in 0..<seconds / 8 {
                clock.advance(by: .seconds(8))
                _ = try? await member.look()
            }
            return store.reads.withLock { Set($0) }
        }
        _ = await reads(within: 160)
        #expect(await reads(within: 240) == ["changed"])
        #expect(await member.leads, "somebody takes backups")
        _ = try await site.neededBackups()
        #expect(store.reads.withLock { $0.contains("command.json") }, "pruning must see a command at once")
        #expect(await reads(within: 320).contains("identity.json"), "a change that touches no marker is found too")

        _ = try await RequestedBackups(
            registers: StoreRegisters(layout: fixture.layout, etcdCluster: "main") { fixture.store }
        ).ask()
        #expect(await reads(within: 24).contains("command.json"))
        _ = await reads(within: 80)
        #expect(await reads(within: 48) == ["changed"])
        machine.plane.setEtcdHealthy(false)
        #expect(await reads(within: 8).contains("identity.json"))
    }
}
