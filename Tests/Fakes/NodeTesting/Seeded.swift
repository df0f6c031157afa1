// SPDX-License-Identifier: Apache-2.0
import Convergence
import FoundationEssentials
import NodeTasks

/// A reproducible source of randomness; its description belongs in every failure message.
public struct Seeded: RandomNumberGenerator, Sendable, CustomStringConvertible {
    /// The seed that determines all numbers.
    public let seed: UInt64
    private var generator: SeededGenerator

    /// Creates a generator from a seed.
    public init(_ seed: UInt64) {
        self.seed = seed
        generator = SeededGenerator(seed: seed)
    }

    /// Whether `TEST_THOROUGH` asks for everything that tests normally take a sample of (`make soak`).
    public static let isThorough = ProcessInfo.processInfo.environment["TEST_THOROUGH"] == "1"

    /// Seeds for a test's arguments: only `TEST_SEED` if it is set, otherwise 1 to `count`, or a sample of them.
    public static func seeds(_ count: Int, sample: Int? = nil) -> [UInt64] {
        if let text = ProcessInfo.processInfo.environment["TEST_SEED"], let seed = UInt64(text) { return [seed] }
        let count = isThorough ? count : sample ?? count
        return (1...UInt64(max(1, count))).map(\.self)
    }

    /// The next number.
    public mutating func next() -> UInt64 { generator.next() }
    /// The environment variable that repeats the test.
    public var description: String { "TEST_SEED=\(seed)" }
}
