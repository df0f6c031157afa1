// SPDX-License-Identifier: Apache-2.0
/// The name of a sealed copy of a cluster's specs and keys, which says how new it is.
package struct RecoveryCopyName: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The largest number in a name; anybody who writes to the store can choose a name.
    package static let limit = 1 << 48

    package let generation: Int
    /// When it was written, in seconds since 1970; enrolled hosts change without a generation.
    package let time: Int

    package init(generation: Int, time: Int) {
        self.generation = generation
        self.time = time
    }

    package init?(_ text: String) {
        let numbers = text.split(separator: "-").compactMap { Int($0) }
        guard numbers.count == 2, text == "\(numbers[0])-\(numbers[1])", numbers.allSatisfy({ $0 <= Self.limit }) else {
            return nil
        }
        self.init(generation: numbers[0], time: numbers[1])
    }

    /// Those in a store, oldest first.
    package static func all(of layout: ClusterLayout, in store: any StateStore) async throws -> [Self] {
        let folder = try layout.recoveryCopies()
        let keys = try await store.list(folder).filter { $0.parts.count == folder.parts.count + 1 }
        return keys.compactMap { $0.parts.last.flatMap(Self.init) }.sorted()
    }

    /// Whether it is later by both numbers; a recovery from an old source goes back to a lower generation.
    package func supersedes(_ other: Self) -> Bool {
        self != other && generation >= other.generation && time >= other.time
    }

    package var description: String { "\(generation)-\(time)" }

    package static func < (left: Self, right: Self) -> Bool {
        (left.generation, left.time) < (right.generation, right.time)
    }
}
