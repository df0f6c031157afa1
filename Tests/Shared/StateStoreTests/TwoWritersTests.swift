// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import NodeTesting
import Synchronization
import Testing

@testable import StateStore

/// Operators who edit one declaration and publish it concurrently, under all kinds of faults.
@Suite struct TwoWritersTests {
    /// How generations are published: correctly, or with one deliberate mistake.
    enum Publisher: Sendable, Equatable {
        case right
        case headBeforeManifest
        case headWithoutCondition
        case sameNumberAgain
        case objectsAfterHead
    }

    private static let layout = ClusterLayout(clusterName: "a.example.com")
    private static let key = SigningKey(notAfter: .distantFuture)
    private static let now = Date(timeIntervalSince1970: 1_700_000_000)

    struct Violation: Error, CustomStringConvertible {
        let description: String
        init(_ description: String) { self.description = description }
    }

    /// What operators were told had succeeded.
    private final class Acknowledged: Sendable {
        let edits = Mutex<[String]>([])
        let heads = Mutex<[(previous: String?, head: GenerationHead)]>([])
    }

    // MARK: An operator

    private static func operate(
        _ name: String,
        _ store: any StateStore,
        _ publisher: Publisher,
        _ acknowledged: Acknowledged
    ) async throws {
        for round in 0..<2 {
            try await edit("\(name).\(round)", store, acknowledged)
            do {
                try await publish(names(name, round), store, publisher, acknowledged)
            } catch let error as GenerationError where error.code == "generation-raced" {
            } catch is StoreError {
            }
        }
    }

    /// The objects an operator publishes. At first they overlap with the others'; later they do not, so that only the
    /// manifest reveals two publishers with the same number.
    private static func names(_ name: String, _ round: Int) -> [String] {
        ["nodes/\(name).json"] + (round == 0 ? ["spec/cluster.json"] : [])
    }

    private static func edit(_ token: String, _ store: any StateStore, _ acknowledged: Acknowledged) async throws {
        for _ in 0..<3 {
            do {
                let found = try await store.read(layout.cluster())
                let text = String(decoding: found?.bytes ?? [], as: UTF8.self) + token + "\n"
                let condition = found.map { WriteCondition.version($0.version) } ?? .absent
                try await store.write(Array(text.utf8), to: layout.cluster(), when: condition)
                return acknowledged.edits.withLock { $0.append(token) }
            } catch StoreError.conflict {
                continue
            } catch is StoreError {
                // The outcome is unknown, and a retry could apply the edit twice.
                return
            }
        }
    }

    private static func publish(
        _ names: [String],
        _ store: any StateStore,
        _ publisher: Publisher,
        _ acknowledged: Acknowledged
    ) async throws {
        let reader = reader(store)
        let previous = try await reader.head()
        let declared = try await store.read(layout.cluster())?.bytes ?? []
        let objects = Dictionary(uniqueKeysWithValues: names.map { ($0, declared + Array($0.utf8)) })
        let head: GenerationHead
        if publisher == .right {
            head = try await GenerationWriter(store: store, layout: layout, signers: [key], author: "a@b")
                .publish(objects: objects, previous: previous, message: "m", now: now).head
        } else {
            head = try await publishWrongly(objects, previous, store, publisher)
        }
        acknowledged.heads.withLock { $0.append((previous?.head.manifest, head)) }
    }

    /// Publishes like the writer, but breaks one rule.
    private static func publishWrongly(
        _ objects: [String: [UInt8]],
        _ previous: PublishedHead?,
        _ store: any StateStore,
        _ publisher: Publisher
    ) async throws -> GenerationHead {
        let reader = reader(store)
        let taken = publisher == .sameNumberAgain ? 0 : try await reader.numbers().max() ?? 0
        let number = max(previous?.head.generation ?? 0, taken) + 1
        // Reusing a number means overwriting what is there.
        let condition: WriteCondition = publisher == .sameNumberAgain ? .always : .absent
        func writeObjects() async throws {
            for (name, bytes) in objects.sorted(by: { $0.key < $1.key }) {
                try await store.write(bytes, to: layout.object(name, in: number), when: condition)
            }
        }
        if publisher != .objectsAfterHead { try await writeObjects() }
        let manifest = try encodeForStore(
            GenerationManifest(
                cluster: layout.clusterName,
                generation: number,
                parent: previous?.head.manifest,
                created: now.formatted(.iso8601),
                author: "a@b",
                message: "m",
                trust: [key.trusted],
                objects: objects.mapValues(\.sha256)
            )
        )
        let head = try GenerationHead(
            cluster: layout.clusterName,
            generation: number,
            manifest: manifest.sha256,
            signers: [key]
        )
        func writeManifest() async throws {
            try await store.write(manifest, to: layout.manifest(number), when: condition)
        }
        if publisher != .headBeforeManifest { try await writeManifest() }
        let swap = previous.map { WriteCondition.version($0.version) } ?? .absent
        do {
            try await store.write(
                head.encoded(),
                to: layout.head(),
                when: publisher == .headWithoutCondition ? .always : swap
            )
        } catch StoreError.conflict {
            throw GenerationError.raced(cluster: layout.clusterName, expected: "", found: "")
        }
        if publisher == .headBeforeManifest { try await writeManifest() }
        if publisher == .objectsAfterHead { try await writeObjects() }
        return head
    }

    private static func reader(_ store: any StateStore) -> GenerationReader {
        GenerationReader(store: store, layout: layout, trust: HeadTrust([key.trusted], now: { now }))
    }

    // MARK: A run

    /// Runs one schedule and returns what happened.
    private static func run(
        _ seed: UInt64,
        _ publisher: Publisher = .right,
        _ defect: SimulatedStore.Defect = .none
    ) async throws -> SimulatedStore {
        var random = Seeded(seed)
        let store = SimulatedStore(faults: seed % 3 == 0 ? 0 : 15, defect: defect)
        let acknowledged = Acknowledged()
        let names = ["x", "y", "z"].prefix(seed % 4 == 0 ? 3 : 2)
        var last: Generation?
        do {
            try await store.run(
                &random,
                clients: names.map { name in { try await operate(name, $0, publisher, acknowledged) } },
                changed: { key in
                    guard try key == layout.head() else { return }
                    // The current generation is complete at all times.
                    let generation = try await reader(store.snapshot()).current()
                    _ = try await generation.objects()
                    guard generation.number > last?.number ?? 0 else {
                        throw Violation("head went from \(last?.number ?? 0) to \(generation.number)")
                    }
                    // This ensures that every acknowledged edit is in the history of all later heads, not just of the
                    // last.
                    guard generation.manifest.parent == last?.digest else {
                        throw Violation("generation \(generation.number) has a parent that was not in force")
                    }
                    last = generation
                }
            )
            try await check(store, acknowledged)
        } catch {
            throw Violation("\(random): \(error)\n" + store.trace.joined(separator: "\n"))
        }
        return store
    }

    private static func check(_ simulated: SimulatedStore, _ acknowledged: Acknowledged) async throws {
        let store = try await simulated.snapshot()
        let text = String(decoding: try await store.read(layout.cluster())?.bytes ?? [], as: UTF8.self)
        let tokens = text.split(separator: "\n").map(String.init)
        guard Set(tokens).count == tokens.count else { throw Violation("an edit was applied twice: \(tokens)") }
        let edits = acknowledged.edits.withLock { $0 }
        guard tokens.filter({ edits.contains($0) }) == edits else {
            throw Violation("acknowledged \(edits), found \(tokens)")
        }
        let reader = reader(store)
        let heads = acknowledged.heads.withLock { $0 }
        let history = try await reader.history().map(\.digest)
        for (_, head) in heads where !history.contains(head.manifest) {
            throw Violation("generation \(head.generation) was acknowledged but is missing from the history")
        }
        let previous = heads.map { $0.previous ?? "" }
        guard Set(previous).count == previous.count else { throw Violation("two generations have the same parent") }
        // The next publication succeeds.
        let head = try await reader.head()
        let writer = GenerationWriter(store: store, layout: layout, signers: [key], author: "a@b")
        try await writer.publish(objects: ["next": [1]], previous: head, message: "m", now: now)
    }

    // MARK: Tests

    private static let parts = 8

    @Test(arguments: 0..<parts) func noUpdateIsLostAndNoGenerationIsTorn(_ part: Int) async throws {
        let seeds = Seeded.seeds(10_000, sample: 200)
        for seed in seeds where Int(seed) % Self.parts == part || seeds.count == 1 { _ = try await Self.run(seed) }
    }

    @Test(arguments: Seeded.seeds(20)) func aSeedIsARun(_ seed: UInt64) async throws {
        let (once, again) = (try await Self.run(seed), try await Self.run(seed))
        #expect(once.trace == again.trace)
        let objects = try await FrozenStore(once.snapshot()).objects
        #expect(try await FrozenStore(again.snapshot()).objects == objects)
    }

    /// The schedules do contain faults and races; without them they would prove little.
    @Test func everythingHappens() async throws {
        var trace: [String] = []
        for seed in 1...UInt64(150) { trace += try await Self.run(seed).trace }
        for fate in [
            "answered: write", "answerLost: write", "refused: write", "repeatedLater: write", "diedBefore: write",
            "diedAfter: write", "again: write", "answerLost: read", "diedAfter: list", "refused: read",
        ] {
            #expect(trace.contains { $0.contains(fate) }, "\(fate)")
        }
        for object in ["head", "manifest.json", "spec/cluster.json"] {
            for fate in ["answerLost", "diedBefore", "diedAfter", "repeatedLater"] {
                #expect(trace.contains { $0.contains("\(fate): write") && $0.contains(object) }, "\(fate) \(object)")
            }
        }
    }

    /// The test above can fail: it detects each deliberate mistake.
    @Test(arguments: [
        (Publisher.headBeforeManifest, SimulatedStore.Defect.none), (.objectsAfterHead, .none),
        (.headWithoutCondition, .none), (.sameNumberAgain, .none), (.right, .ignoresAbsent), (.right, .ignoresVersions),
    ])
    func whateverRuleIsBrokenIsFound(_ publisher: Publisher, _ defect: SimulatedStore.Defect) async throws {
        for seed in 1...UInt64(10_000) {
            do {
                _ = try await Self.run(seed, publisher, defect)
            } catch is Violation {
                return
            }
        }
        Issue.record("not found in 10,000 schedules")
    }
}
