// SPDX-License-Identifier: Apache-2.0
import Foundation
import NodeTesting
import Synchronization
import Testing

/// Chooses the trials of a law, and reports all its violations together.
///
/// A trial is named `cloud | command | request | fault`. These variables change the choice:
/// - `TEST_SEED`: another sample.
/// - `FAULT_POINTS`: a number of trials for every command, or `all`.
/// - `FAULT_ONLY`: all trials whose name has these texts in its parts, such as `aws | delete | | lost`.
/// - `FAULT_VERBOSE=1`: longer differences.
final class Sample: Sendable {
    private static let environment = ProcessInfo.processInfo.environment.filter { !$0.value.isEmpty }
    private static let wanted = environment["FAULT_ONLY"].map { text in
        text.split(separator: "|", omittingEmptySubsequences: false).map { $0.trimmingCharacters(in: .whitespaces) }
    }
    /// The trials of each command, if the environment decides that.
    private static let points: Int? =
        environment["FAULT_POINTS"].map { Int($0) ?? .max } ?? (wanted == nil ? nil : .max)
    static let isVerbose = environment["FAULT_VERBOSE"] == "1"

    private let size: (commands: Int, trials: Int)
    private let seed = Seeded(Seeded.seeds(1)[0])
    /// How many trials the last command had to choose from.
    private let candidates = Mutex(0)
    private let violations = Mutex<[String]>([])

    /// Without those variables, it has so many commands, with so many trials each; in the soak, all commands.
    init(commands: Int, trials: Int, inSoak: Int) {
        size = (Self.points ?? (Seeded.isThorough ? inSoak : nil)).map { (.max, $0) } ?? (commands, trials)
    }

    private static func isWanted(_ name: [String]) -> Bool {
        zip(name, wanted ?? []).allSatisfy { $1.isEmpty || $0.contains($1) }
    }

    /// Numbers that depend on the seed and on a name, but not on what else runs.
    func random(for name: [String]) -> Seeded {
        Seeded(name.joined().utf8.reduce(seed.seed) { $0 &* 31 &+ UInt64($1) })
    }

    /// Checks the chosen commands, and records one issue for all that they violate.
    func check<Command>(
        _ all: [Command],
        named name: (Command) -> [String],
        _ body: (Command) async throws -> Void
    ) async {
        var random = random(for: all.flatMap(name))
        for command in all.filter({ Self.isWanted(name($0)) }).shuffled(using: &random).prefix(size.commands) {
            let start = ContinuousClock.now
            do {
                try await body(command)
                let count = candidates.withLock { $0 }
                let seconds = (ContinuousClock.now - start).components.seconds
                let title = name(command).joined(separator: " | ")
                print("law: \(title): \(min(count, size.trials)) of \(count) trials in \(seconds) s, \(seed)")
            } catch {
                report("it cannot be tried: \(error)", in: name(command))
            }
        }
        let lines = violations.withLock { $0 }.sorted()
        guard !lines.isEmpty else { return }
        let advice = "FAULT_ONLY='…' with the beginning of a line repeats it"
        Issue.record("\(lines.count) violations with \(seed); \(advice):\n\(lines.joined(separator: "\n"))")
    }

    /// The chosen trials of a command in their order, with as many of each sort as of any other.
    func choose<Trial>(_ all: [Trial], named name: (Trial) -> [String], sort: (Trial) -> String) -> [Trial] {
        let wanted = all.filter { Self.isWanted(name($0)) }
        var (random, seen) = (random(for: all.first.map(name) ?? []), [String: Int]())
        let ranks = wanted.indices.shuffled(using: &random).map { index in
            seen[sort(wanted[index]), default: 0] += 1
            return (index: index, rank: seen[sort(wanted[index]), default: 0])
        }
        let chosen = ranks.sorted { $0.rank < $1.rank }.prefix(size.trials).map(\.index)
        candidates.withLock { $0 = wanted.count }
        return chosen.sorted().map { wanted[$0] }
    }

    func report(_ violation: String?, in name: [String]) {
        guard let violation else { return }
        let text = Self.isVerbose ? violation : violation.split(whereSeparator: \.isNewline).joined(separator: " ")
        violations.withLock { $0.append((name + [text]).joined(separator: " | ")) }
    }
}

/// The result of a body that cannot return one.
func result<Value: Sendable>(
    on copies: Stage.Copies,
    of body: @escaping @Sendable (Stage, Contents.Observer) async throws -> Value
) async throws -> Value {
    let slot = Slot<Value>()
    try await copies { stage in
        let value = try await body(stage, Contents.Observer(of: stage))
        slot.value.withLock { $0 = value }
    }
    guard let value = slot.value.withLock({ $0 }) else { throw CancellationError() }
    return value
}

private final class Slot<Value: Sendable>: Sendable {
    let value = Mutex<Value?>(nil)
}
