// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import NodeBuilders
import NodeTesting
import StateStore
import SystemPackage
import Testing
import Turns

@testable import Nodeup

/// When a machine follows a new generation, and how much checking for one costs.
@Suite struct FollowRunTests {
    /// A store that records its requests.
    actor CountingStore: StateStore {
        nonisolated let url = "memory://"
        private let store: MemoryStore
        private(set) var requests: [String] = []

        init(_ store: MemoryStore) { self.store = store }
        func read(_ key: StoreKey) async throws -> StoredObject? {
            requests.append("read \(key)")
            return await store.read(key)
        }
        func list(_ prefix: StoreKey) async throws -> [StoreKey] {
            requests.append("list \(prefix)")
            return await store.list(prefix)
        }
        func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
            requests.append("write \(key)")
            return try await store.write(bytes, to: key, when: condition)
        }
        func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
            requests.append("remove \(key)")
            try await store.remove(key, when: condition)
        }
    }

    /// A worker that follows the first generation of a published cluster.
    struct Scene: Sendable {
        let cluster: InputLoaderTests.Scene
        let store: CountingStore
        var node: FakeNode { cluster.fixture.node }

        init() async throws {
            cluster = try await InputLoaderTests.Scene()
            store = CountingStore(cluster.store)
            try await SealedInputs(node: cluster.fixture.node).write(try await cluster.acquire().inputs)
            await cluster.fixture.node.change { $0.put("[Service]\n", at: "/etc/systemd/system/nodeup.service") }
            await cluster.fixture.node.change { $0.put("nameserver 10.0.0.1\n", at: "/etc/resolv.conf") }
            try await report(.converged)
        }

        /// Sets the report of the last run.
        func report(_ phase: AgentPhase, _ code: String? = nil, after age: TimeInterval = 0) async throws {
            let time = Fixture.now.addingTimeInterval(age)
            let status = AgentStatus(
                agent: "nodeup",
                instance: "nodes-1",
                instanceGroup: "nodes",
                phase: phase,
                failure: code.map { AgentFailure(code: $0, message: "m") },
                started: time,
                updated: time
            )
            _ = await StatusReporter.note(status, on: node)
            await node.forgetEffects()
        }

        func publish() async throws { try await cluster.publish(cluster.fixture.inputs.config) }

        /// Whether a check after some seconds restarts nodeup.service.
        func runs(
            after age: TimeInterval = 0,
            isHeld: Bool = false,
            meanwhile resolver: String? = nil
        ) async throws -> Bool {
            let before = await node.effects.count
            let reason = try await FollowRun(
                node: node,
                open: { _ in store },
                lock: { RunLock.Snapshot(isHeld: isHeld, owner: "", began: 0) },
                now: { Fixture.now.addingTimeInterval(age) },
                awaitResolver: { if let resolver { await node.change { $0.put(resolver, at: "/etc/resolv.conf") } } }
            ).run()
            let effects = await node.effects.dropFirst(before)
            #expect(effects.contains("changeUnit nodeup.service restart") == (reason != nil))
            #expect(reason != nil || effects.isEmpty)
            return reason != nil
        }
    }

    @Test func aMachineAtRestAsksOneQuestionAndWritesNothing() async throws {
        let scene = try await Scene()
        for minute in 0..<60 { #expect(try await !scene.runs(after: Double(minute) * 60)) }
        #expect(await scene.node.effects.isEmpty)
        #expect(await scene.store.requests == [String](repeating: "read demo.example.com/head", count: 60))
    }

    @Test func aFalseRingCostsAWaitingMachineOneReadAndNoRun() async throws {
        let scene = try await Scene()
        try await scene.publish()
        #expect(try await scene.runs())
        #expect(try await FollowRun.lastAttempt(on: scene.node)?.generation == 2)
        try await scene.report(.converged, TrialCode.waiting)
        await scene.node.change { $0.put("", at: DoorbellRun.marker) }
        let before = await scene.store.requests.count
        let run = FollowRun(
            node: scene.node,
            open: { _ in scene.store },
            lock: { RunLock.Snapshot(isHeld: false, owner: "", began: 0) },
            now: { Fixture.now }
        )
        #expect(try await run.run() == nil)
        #expect(await scene.store.requests.count == before + 1)
        #expect(try await scene.runs(), "the timer's look still asks for the turn")
    }

    @Test func aNewGenerationIsFollowedAtOnceAndOnce() async throws {
        let scene = try await Scene()
        try await scene.publish()
        #expect(try await !scene.runs(isHeld: true))
        #expect(try await scene.runs())
        // The run that was started has sealed the new generation.
        try await SealedInputs(node: scene.node).write(try await scene.cluster.acquire().inputs)
        #expect(try await !scene.runs(after: 60))
    }

    @Test func whatFailedIsTriedAgainAfterFiveMinutesAndWhatMendsItAtOnce() async throws {
        let scene = try await Scene()
        try await scene.publish()
        #expect(try await scene.runs())
        try await scene.report(.failed, "package-not-found", after: 10)
        #expect(try await !scene.runs(after: 60))
        #expect(try await !scene.runs(after: 300))
        #expect(try await scene.runs(after: 320))
        try await scene.publish()
        #expect(try await scene.runs(after: 380))
    }

    /// After a manual run, for example, nodeup.service itself has not failed and does not retry.
    @Test func whatNobodyTriesAgainIsTriedAgain() async throws {
        let scene = try await Scene()
        try await scene.report(.failed, "disk-full")
        #expect(try await !scene.runs(after: 240))
        #expect(try await scene.runs(after: 300))
    }

    @Test func whatWaitsForAnOperatorWaitsQuietly() async throws {
        let scene = try await Scene()
        try await scene.publish()
        #expect(try await scene.runs())
        try await scene.report(.converged, DisruptiveChange.code)
        #expect(try await !scene.runs(after: 86400))
        // The next generation may not need an operator.
        try await scene.publish()
        #expect(try await scene.runs(after: 86460))
    }

    @Test(arguments: [nil, DisruptiveChange.code])
    func aResolverOnLoopbackThatArrivesLaterIsFollowedOnce(warning: String?) async throws {
        let scene = try await Scene()
        try await scene.report(.converged, warning)
        await scene.node.change { $0.put("nameserver 10.0.0.2\n", at: "/etc/resolv.conf") }
        #expect(try await !scene.runs(), "kubelet reads that file for each pod")
        await scene.node.change {
            $0.put("nameserver 127.0.0.53\n", at: "/etc/resolv.conf")
            $0.put("nameserver 10.0.0.2\n", at: "/run/systemd/resolve/resolv.conf")
        }
        #expect(try await scene.runs())
        var inputs = try await scene.cluster.acquire().inputs
        inputs.facts.resolverFile = "/run/systemd/resolve/resolv.conf"
        try await SealedInputs(node: scene.node).write(inputs)
        #expect(try await !scene.runs(after: 600))
    }

    @Test func aResolverFileCountsAsEmptyOnlyIfItStaysSo() async throws {
        let scene = try await Scene()
        await scene.node.change { $0.put("", at: "/etc/resolv.conf") }
        #expect(try await !scene.runs(meanwhile: "nameserver 10.0.0.1\n"))
        await scene.node.change { $0.put("", at: "/etc/resolv.conf") }
        #expect(try await scene.runs())
        try await scene.report(.failed, "disk-full")
        #expect(try await !scene.runs(after: 60))
    }

    @Test func aHeadThatWasForgedIsToldOfOnceInFiveMinutes() async throws {
        let scene = try await Scene()
        let key = try scene.cluster.layout.head()
        let right = try #require(await scene.cluster.store.read(key))
        try await scene.cluster.store.write(Array("{}".utf8), to: key, when: .always)
        #expect(try await scene.runs())
        try await scene.report(.converged, "generation-head-unreadable", after: 1)
        #expect(try await !scene.runs(after: 60))
        try await scene.cluster.store.write(right.bytes, to: key, when: .always)
        #expect(try await scene.runs(after: 120))
    }

    @Test func aStoreThatIsOutOfReachHasNothingRun() async throws {
        let scene = try await Scene()
        let run = FollowRun(
            node: scene.node,
            open: { throw StoreError.unavailable(url: $0, reason: "no route") },
            lock: { RunLock.Snapshot(isHeld: false, owner: "", began: 0) },
            now: { Fixture.now }
        )
        await #expect {
            _ = try await run.run()
        } throws: { error in
            (error as? Failure)?.code == "store-unreadable"
        }
        #expect(await !scene.node.effects.contains { $0.hasPrefix("changeUnit") })
    }

    @Test func aStoreThatIsOutOfReachShowsInTheMetricsUntilItIsBack() async throws {
        let scene = try await Scene()
        await scene.node.change { $0.putDirectory(FollowNote.path.removingLastComponent()) }
        func check(_ open: @escaping @Sendable (String) throws -> any StateStore) async throws -> String {
            let free = RunLock.Snapshot(isHeld: false, owner: "", began: 0)
            _ = try? await FollowRun(node: scene.node, open: open, lock: { free }, now: { Fixture.now }).run()
            var monitor = MachineMonitor(node: scene.node, log: { _ in }, client: { _ in throw CancellationError() })
            await monitor.pass(at: Fixture.now, elapsed: .zero)
            return String(decoding: try await scene.node.read("/run/kopslite/metrics/nodeup.prom"), as: UTF8.self)
        }
        let cutOff = try await check { throw StoreError.unavailable(url: $0, reason: "no route") }
        #expect(cutOff.contains(#"kind="warning",code="store-unreadable""#))
        #expect(try await !check { _ in scene.store }.contains("kopslite_nodeup_problem"))
    }
}
