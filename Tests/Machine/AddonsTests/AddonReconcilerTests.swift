// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import FoundationEssentials
import KubeAPI
import NodeTesting
import TestSupport
import Testing

struct AddonReconcilerTests {
    /// Stores objects as they are written, and fails all changes after a number of them.
    private actor Server: AddonCluster {
        var objects: [String: JSONValue] = [:]
        private var changesLeft = Int.max

        var names: [String] { objects.keys.filter { $0 != AddonInventory.reference.name }.sorted() }
        func fail(after changes: Int) { changesLeft = changes }
        func find(_ object: ObjectReference) -> JSONValue? { objects[object.name] }
        func objects(matching rule: PruneRule) -> [JSONValue] { [] }
        func amend(_ object: ObjectReference, by patch: JSONValue) throws -> JSONValue {
            throw AddonError.permanent("no object here has an installer")
        }
        func hasNodes() -> Bool { true }
        func remove(_ object: ObjectReference) throws { try change(object.name, to: .none) }

        func write(_ object: JSONValue, isDryRun: Bool) throws -> JSONValue {
            var stored = object
            stored["metadata"]?["creationTimestamp"] = "2026-01-01T00:00:00Z"
            if !isDryRun { try change(object.objectName, to: stored) }
            return stored
        }

        private func change(_ name: String, to object: JSONValue?) throws {
            guard changesLeft > 0 else { throw AddonError.transient("no answer") }
            changesLeft -= 1
            objects[name] = object
        }
    }

    private let server = Server()

    private func set(_ addons: [String: [String]], generation: Int = 1, created: String = "2026") -> AddonSet {
        let addons = addons.sorted { $0.key < $1.key }.map { name, objects in
            let kinds = objects.map { $0.first?.isUppercase == true ? $0 : "ConfigMap" }
            return Addon(
                name: name,
                objects: zip(kinds, objects).map {
                    ["apiVersion": "v1", "kind": .string($0), "metadata": ["name": .string($1)]]
                }
            )
        }
        var set = AddonSet(addons, owner: "cluster")
        set.revision = AddonSet.Revision(number: generation, created: created)
        return set
    }

    @discardableResult
    private func reconcile(_ set: AddonSet, after seconds: Double = 0) async throws -> [AddonReconciler.Outcome] {
        var reconciler = AddonReconciler(set, in: server, clock: SimulatedClock())
        reconciler.now = { Date(timeIntervalSince1970: 1_767_225_600 + seconds) }
        return try await reconciler.reconcile()
    }

    @Test(.tier(.integration), arguments: Seeded.seeds(100)) func passesThatAreCutOffLeaveNothingBehind(
        seed: UInt64
    ) async throws {
        var generator = Seeded(seed)
        for generation in 1...6 {
            let owners = (0..<8).map { ("o\($0)", ["a", "b", "c", nil].randomElement(using: &generator) ?? nil) }
            let addons = Dictionary(grouping: owners.filter { $0.1 != nil }) { $0.1 ?? "" }.mapValues { $0.map(\.0) }
            await server.fail(after: generation < 6 ? Int.random(in: 0...10, using: &generator) : .max)
            try await reconcile(set(addons, generation: generation))
            if generation == 6 { #expect(await server.names == addons.values.joined().sorted(), "\(generator)") }
        }
    }

    @Test func aControlPlaneThatLagsChangesNothingButARestoredClusterDoes() async throws {
        try await reconcile(set(["a": ["new"]], generation: 9, created: "2026-02"))
        #expect(try await reconcile(set(["a": ["old"]], generation: 8, created: "2026-01")).isEmpty)
        #expect(await server.names == ["new"])
        try await reconcile(set(["a": ["restored"]], generation: 1, created: "2026-03"))
        #expect(await server.names == ["restored"])
    }

    @Test func anAddonThatIsTakenOverStaysWhenItLeavesTheSet() async throws {
        try await reconcile(set(["a": ["kept"], "b": ["gone"]]))
        var released = set([:])
        released.released = ["custom.a"]
        try await reconcile(released)
        try await reconcile(set([:]))
        #expect(await server.names == ["kept"])
    }

    @Test func aWebhookAndPruningWaitAWhileForNewPods() async throws {
        try await reconcile(set(["a": ["old"]]))
        let next = set(["a": ["ValidatingWebhookConfiguration", "Deployment"]])
        #expect(try await reconcile(next, after: 60).map(\.isWaiting) == [true])
        #expect(await server.names == ["Deployment", "old"])
        try await reconcile(next, after: 121)
        #expect(await server.names == ["Deployment", "ValidatingWebhookConfiguration"])
    }
}
