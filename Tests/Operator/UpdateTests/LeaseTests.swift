// SPDX-License-Identifier: Apache-2.0
import Clouds
import Core
import Foundation
import NodeAPI
import StateStore
import Synchronization
import Testing

@testable import ClusterState
@testable import CommandTesting

/// Two jobs, and the lease that keeps them apart.
struct LeaseTests {
    private static let name = "demo.example.com"
    private static let update = "update cluster \(name) --yes"
    private let layout = ClusterLayout(clusterName: name)

    /// A running cluster whose spec asks for a second worker.
    private func scene() async throws -> Bench {
        var bench = try await Bench.withGeneration()
        bench.cloud = TestCloud(isReal: true)
        await bench.run(Self.update).exited(0)
        await bench.run("edit ig nodes --name \(Self.name) --set spec.minSize=2 --set spec.maxSize=2").exited(0)
        return bench
    }

    private func claim(in bench: Bench, age: Double = 0, renewals: Int = 1, isDeletion: Bool? = nil) async throws {
        var holder = LeaseHolder(author: "other@runner", id: "other", renewed: bench.now - age)
        holder.renewals = renewals
        let record = ClusterLease.Record(holder: holder, isDeletion: isDeletion)
        try await bench.store.write(encodeForStore(record), to: layout.lease(), when: .always)
    }

    private func vacate(in bench: Bench) async throws {
        try await bench.store.write(encodeForStore(ClusterLease.Record()), to: layout.lease(), when: .always)
    }

    private func workers(of bench: Bench) async -> Int { await bench.cloud.machines.count { $0.role == .node } }

    /// Runs a command as a process of its own would, outside of the caller's lease.
    private func beside(_ bench: Bench, _ line: String) async -> Bench.Result {
        var other = bench
        other.clock = TestClock()
        return await Task.detached { [other] in await other.run(line) }.value
    }

    /// Runs something once, after the first write of an object.
    private func after(
        writing key: StoreKey,
        in bench: Bench,
        _ work: @escaping @Sendable () async throws -> Void
    ) async {
        let isDue = Atomic(true)
        await bench.store.hook(after: { request in
            if request.kind == .write, request.key == key, isDue.exchange(false, ordering: .relaxed) {
                try await work()
            }
        })
    }

    @Test("a job waits for as long as the holder renews, whatever its date, and plans anew", arguments: [0.0, 9000])
    func waiting(age: Double) async throws {
        var bench = try await scene()
        let original = bench
        try await claim(in: bench, age: age)
        bench.clock = TestClock { second in
            #expect(await workers(of: original) == 1)
            if second < 90, second.isMultiple(of: 2) { try? await claim(in: original, age: age, renewals: second) }
            guard second == 90 else { return }
            await beside(original, "edit ig nodes --name \(Self.name) --set spec.minSize=3 --set spec.maxSize=3")
                .exited(0)
            try? await vacate(in: original)
        }
        let elapsed = bench.stopwatch()
        let result = await bench.run(Self.update).exited(0)
        #expect(result.notes.contains("waiting for other@runner") && elapsed() == .seconds(90), "\(result.text)")
        #expect(await workers(of: bench) == 3)
    }

    @Test func anExpectedPlanBindsThePlanThatIsMadeAnew() async throws {
        var bench = try await scene()
        let original = bench
        let shown = await bench.run("update cluster \(Self.name)").output
        let digest = try #require(shown.firstMatch(of: /--expect-plan [0-9a-f]+/)).0
        try await claim(in: bench)
        bench.clock = TestClock { _ in
            await beside(original, "edit ig nodes --name \(Self.name) --set spec.minSize=3 --set spec.maxSize=3")
                .exited(0)
            try? await vacate(in: original)
        }
        await bench.run(Self.update, String(digest)).expectRefusal("waiting for", "plan")
        #expect(await workers(of: bench) == 1)
    }

    @Test("the lease of a killed job ends by itself, whatever its date", arguments: [0.0, 9000, -9000])
    func killed(age: Double) async throws {
        let bench = try await scene()
        try await claim(in: bench, age: age)
        let elapsed = bench.stopwatch()
        await bench.run(Self.update).exited(0)
        #expect(await workers(of: bench) == 2)
        #expect(elapsed() <= .seconds(age > 0 ? 5 : 30) && elapsed() > LeaseKeeper.validity)
    }

    @Test(arguments: ["", "{", "[]", #"{"holder": 1}"#]) func aDamagedLeaseHoldsNobodyUp(text: String) async throws {
        let bench = try await scene()
        try await bench.store.write(Array(text.utf8), to: layout.lease(), when: .always)
        let elapsed = bench.stopwatch()
        await bench.run(Self.update).exited(0)
        #expect(await workers(of: bench) == 2 && elapsed() == .zero)
    }

    @Test(arguments: [0.0, -9000], [nil, true]) func anUrgentUpdateOnlyPublishes(
        age: Double,
        isDeletion: Bool?
    ) async throws {
        let bench = try await scene()
        let head = try await bench.store.read(layout.head())
        try await claim(in: bench, age: age, isDeletion: isDeletion)
        let elapsed = bench.stopwatch()
        let result = await bench.run(Self.update, "--urgent").exited(0)
        #expect(
            result.output.contains("have only been published") && elapsed() == .seconds(isDeletion == nil ? 0 : 5),
            "\(result.text)"
        )
        #expect(try await bench.store.read(layout.head()) != head)
        #expect(await workers(of: bench) == 1)
    }

    @Test func aPlanAndAnUpdateWithoutChangesTakeNoLease() async throws {
        let bench = try await scene()
        await bench.run(Self.update).exited(0)
        try await claim(in: bench)
        let (writes, elapsed) = (await bench.store.count, bench.stopwatch())
        await bench.run("update cluster \(Self.name)").exited(0)
        await bench.run(Self.update).exited(0)
        #expect(await bench.store.count == writes && elapsed() == .zero)
    }

    @Test func aHolderThatHasLostItStopsBeforeItsNextWrite() async throws {
        let bench = try await scene()
        let head = try await bench.store.read(layout.head())
        let later = Bench.Recorder()
        let isTaken = Atomic(false)
        await bench.store.hook(after: { request in
            guard request.kind == .write, request.key.parts[1] != "jobs" else { return }
            guard !isTaken.exchange(true, ordering: .relaxed) else { return later.add("\(request.key)") }
            try await bench.clock.sleep(for: .seconds(26))
            try await claim(in: bench)
        })
        await bench.run(Self.update).expectRefusal("other@runner has taken over the lease")
        #expect(try await bench.store.read(layout.head()) == head && later.all.isEmpty, "\(later.all)")
        #expect(await workers(of: bench) == 1)
    }

    @Test func anUpdateFailsIfTheHeadMovesWhileItChangesTheCloud() async throws {
        let bench = try await scene()
        await after(writing: try layout.head(), in: bench) {
            await beside(bench, "edit ig nodes --name \(Self.name) --set spec.minSize=3 --set spec.maxSize=3").exited(0)
            await beside(bench, Self.update + " --urgent").exited(0)
        }
        await bench.run(Self.update).expectRefusal("while this one changed the cloud", "run it again")
        await bench.run(Self.update).exited(0)
        #expect(await workers(of: bench) == 3)
    }

    @Test("a job that has waited for a deletion creates nothing", arguments: [true, false])
    func afterDeletion(isFinished: Bool) async throws {
        var bench = try await scene()
        let original = bench
        try await claim(in: bench, isDeletion: true)
        bench.clock = TestClock { second in
            guard isFinished, second == 3 else { return }
            await beside(original, "delete cluster \(Self.name) --yes --without-keyring").exited(0)
        }
        await bench.run(Self.update).expectRefusal("other@runner has been deleting")
        #expect(await workers(of: bench) == (isFinished ? 0 : 1))
        #expect(await bench.store.keys.isEmpty == isFinished)
    }

    @Test func anUrgentUpdatePublishesNothingBesideALiveDeletion() async throws {
        var bench = try await scene()
        let (original, head) = (bench, try await bench.store.read(layout.head()))
        try await claim(in: bench, isDeletion: true)
        bench.clock = TestClock { try? await claim(in: original, renewals: $0 + 1, isDeletion: true) }
        await bench.run(Self.update, "--urgent").expectRefusal("has been deleting")
        #expect(try await bench.store.read(layout.head()) == head)
    }

    @Test func aNewClusterWaitsForTheDeletionOfItsNamesake() async throws {
        var bench = Bench()
        let original = bench
        try await claim(in: bench, isDeletion: true)
        bench.clock = TestClock { second in
            #expect(await original.store.keys.count == 1)
            if second == 3 { try? await original.store.remove(layout.lease(), when: .always) }
        }
        let result = await bench.run("create cluster \(Self.name) --zones local-a --kubernetes-version 1.20.2")
        #expect(result.exited(0).notes.contains("waiting for other@runner"))
    }

    @Test func aLeaseMakesNoClusterExistOrCountAsUpdated() async throws {
        let bench = Bench()
        try await claim(in: bench)
        await bench.refuse("delete cluster \(Self.name) --yes", saying: "no clusters found")
        await bench.run("create cluster \(Self.name) --zones local-a --kubernetes-version 1.20.2").exited(0)
        #expect(try await bench.repository.wasNeverUpdated(Self.name))
    }

    @Test func aDeletionRemovesItsLeaseLastAndCanBeRepeatedUntilThen() async throws {
        let bench = try await scene()
        let lease = try layout.lease()
        await bench.store.hook(before: { request in
            if request.kind == .remove, request.key == lease { throw StoreError.unavailable(url: "", reason: "down") }
        })
        await bench.run("delete cluster \(Self.name) --yes").exited(1)
        #expect(await bench.store.keys == ["\(lease)"])
        await bench.store.hook()
        await bench.run("delete cluster \(Self.name) --yes").exited(0)
        #expect(await bench.store.keys == [])
    }

    @Test func itIsNotHeldDuringADrain() async throws {
        var bench = try await scene()
        await bench.run(Self.update).exited(0)
        bench.kube = TestKube(nodes: await bench.cloud.machines.map { TestKube.readyNode($0.name) })
        await bench.run("edit ig nodes --name \(Self.name) --set spec.minSize=1 --set spec.maxSize=1").exited(0)
        let isHeld = Atomic(false)
        let cordons = Bench.Recorder()
        await bench.store.hook(after: { request in
            guard request.kind == .write, request.key.parts[1] == "jobs" else { return }
            isHeld.store(String(decoding: request.bytes, as: UTF8.self).contains("holder"), ordering: .relaxed)
        })
        bench.kube.hooks.before = { request in
            if request.method == "PATCH", request.path.contains("nodes-2") {
                cordons.add("\(isHeld.load(ordering: .relaxed))")
            }
        }
        await bench.run(Self.update).exited(0)
        #expect(await workers(of: bench) == 1 && Set(cordons.all) == ["false"], "\(cordons.all)")
    }
}
