// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeOS
import NodeTesting
import StateStore
import Synchronization
import Testing
import Turns

@testable import Nodeup
@testable import TurnTesting

/// The law for nodeup's reads.
///
/// Whichever read fails, a run changes nothing that it leaves alone without the fault. It ends with the same machine, or
/// says that it has not, and a repetition without the fault then ends with that machine.
struct ReadLaw {
    /// The prefixes of the paths whose contents differ from run to run.
    static let journals = [
        "/run/", "/var/lib/kopslite/journal.jsonl", "/var/lib/kopslite/nodeup-status.json",
        "/var/lib/kopslite/trial.json",
    ]

    let machine: FakeMachine
    var answers: [String: String?] = [:]
    var ignored = journals
    /// The code with which the run ends without a fault.
    var verdict: String?
    /// Reads that every sample has, at their first occurrence.
    var pinned: [String] = []
    var sampleSize = 12
    /// Returns the code of a failure or a warning that it reports.
    let run: (FaultyWorld) async throws -> String?

    /// Tries a sample of the faults, or all of them in the soak, or if the environment has `FAULT_POINTS=all`.
    func check(_ name: String) async throws {
        let sound = await FaultyWorld(machine, answers: answers)
        let found = await outcome(in: sound)
        try #require(found == verdict, "\(name) without a fault")
        let points = sound.faults.points
        let allowed = await sound.changes()
        let expected = try await sound.contents(ignoring: ignored)

        var random = Seeded(Seeded.seeds(1)[0])
        var chosen = points
        if !Seeded.isThorough, ProcessInfo.processInfo.environment["FAULT_POINTS"] != "all" {
            chosen = points.filter { pinned.contains($0.read) && $0.occurrence == 1 && $0.extent == .thisRead }
            #expect(chosen.count == pinned.count, "\(name) has to read \(pinned)")
            chosen += points.shuffled(using: &random).prefix(sampleSize)
        }
        print("\(name): \(chosen.count) of \(points.count) faults, \(random)")

        for point in chosen {
            let label: Comment = "\(name), \(point), \(random)"
            let world = await FaultyWorld(machine, answers: answers, failingAt: point)
            let isReported = await outcome(in: world) != verdict
            #expect(await world.changes().subtracting(allowed).sorted() == [], label)
            if try await world.contents(ignoring: ignored) == expected { continue }
            #expect(isReported, label)
            _ = await outcome(in: world)
            let difference = try await world.contents(ignoring: ignored).symmetricDifference(expected)
            #expect(difference.isEmpty, "\(label): \(difference.sorted().map { $0.prefix(200) })")
        }
    }

    /// Ends the fault with the run.
    private func outcome(in world: FaultyWorld) async -> String? {
        defer { world.faults.end() }
        do { return try await run(world) } catch { return (error as? Failure)?.code ?? "\(error)" }
    }
}

/// Counts the reads of a run, and decides which of them fail.
final class ReadFaults: Sendable {
    /// It is named by its read, since reads in parallel have no fixed order.
    struct Point: Sendable {
        enum Extent: CaseIterable { case once, thisRead, allReads }

        let read: String
        let occurrence: Int
        let extent: Extent
    }

    private struct State {
        var counts: [String: Int] = [:]
        var hasBegun = false
        var hasEnded = false
    }

    let point: Point?
    private let state = Mutex(State())

    init(at point: Point?) { self.point = point }

    /// Every fault that the reads so far could have had.
    var points: [Point] {
        state.withLock { $0.counts }.sorted { $0.key < $1.key }.flatMap { read, count in
            (1...count).flatMap { number in
                Point.Extent.allCases.map { Point(read: read, occurrence: number, extent: $0) }
            }
        }
    }

    func end() { state.withLock { $0.hasEnded = true } }

    func fails(_ read: String) -> Bool {
        state.withLock { state in
            guard !state.hasEnded else { return false }
            state.counts[read, default: 0] += 1
            guard let point else { return false }
            if state.hasBegun { return point.extent == .allReads || point.extent == .thisRead && read == point.read }
            state.hasBegun = read == point.read && state.counts[read] == point.occurrence
            return state.hasBegun
        }
    }
}

/// A machine with its programs and its API server, whose reads may fail.
struct FaultyWorld: CommandRunner {
    let node: FakeNode
    let faults: ReadFaults
    let api = FakeTurnAPI(controlPlanes: ["c1"], workers: ["nodes-1"])
    private let programs: TestPrograms

    init(_ machine: FakeMachine, answers: [String: String?] = [:], failingAt point: ReadFaults.Point? = nil) async {
        node = FakeNode(machine)
        faults = ReadFaults(at: point)
        programs = TestPrograms(answers)
        await node.beforeRead { [faults] read in
            if faults.fails(read) { throw Failure(.permanent, code: "input-output-error", "cannot \(read)") }
        }
    }

    /// A program that only looks may fail, or not run at all.
    func result(of command: Command) async throws -> CommandResult {
        guard !Self.isChange("\(command)"), faults.fails("run \(command)") else {
            return try await programs.result(of: command)
        }
        if faults.point?.extent == .once { return CommandResult(code: 4) }
        throw Failure(.transient, code: "command-timeout", "`\(command)` does not end")
    }

    private static func isChange(_ line: String) -> Bool {
        ["-restore ", " delete ", " flush ", " rm "].contains { line.contains($0) }
    }

    /// What has been done to the machine, apart from nodeup's own notes.
    func changes() async -> Set<String> {
        let operations = ["write", "install", "link", "remove", "changeUnit", "setSysctl", "unmount"]
        let effects = await node.effects.filter { effect in
            operations.contains { effect.hasPrefix("\($0) ") }
                && ![" /run/", " /var/lib/kopslite/"].contains { effect.contains($0) }
        }
        return Set(effects.map { $0.replacing(" restart", with: " start") } + programs.lines.filter(Self.isChange))
    }

    /// The machine's files and units, the commands that have changed something, and what others know of its trial.
    func contents(ignoring paths: [String]) async throws -> Set<String> {
        let lines = await node.snapshot().filter { line in !paths.contains { line.hasPrefix($0) } }
            .map { $0.contains(" active false ") ? $0.replacing("outdated true", with: "outdated false") : $0 }
        let isSettled = try await MachineGateSite.note(on: node).isSettled
        let trial = "trial \(api.trial(of: "nodes-1")?.phase.rawValue ?? "none"), settled \(isSettled)"
        return Set(lines + programs.lines.filter(Self.isChange) + [trial])
    }
}

/// A store whose reads may fail.
struct FaultyStore: StateStore {
    let base: any StateStore
    let faults: ReadFaults
    var isOffline = false

    var url: String { base.url }

    func read(_ key: StoreKey) async throws -> StoredObject? {
        try admit("get \(key)")
        return try await base.read(key)
    }

    func list(_ prefix: StoreKey) async throws -> [StoreKey] {
        try admit("list \(prefix)")
        return try await base.list(prefix)
    }

    func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
        try await base.write(bytes, to: key, when: condition)
    }

    func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        try await base.remove(key, when: condition)
    }

    private func admit(_ read: String) throws {
        if faults.fails(read) || isOffline { throw StoreError.unavailable(url: url, reason: "503") }
    }
}
