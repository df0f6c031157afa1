// SPDX-License-Identifier: Apache-2.0

extension Array where Element: Sendable {
    /// Transforms up to `width` elements at once, and keeps their order; the first failure cancels the others.
    package func concurrentMap<Value: Sendable>(
        width: Int,
        _ transform: @escaping @Sendable (Element) async throws -> Value
    ) async throws -> [Value] {
        try await withThrowingTaskGroup(of: (Int, Value).self) { group in
            var waiting = indices[...]
            var values = [Value?](repeating: nil, count: count)
            func start() {
                guard let index = waiting.popFirst() else { return }
                group.addTask { (index, try await transform(self[index])) }
            }
            for _ in 0..<width { start() }
            while let (index, value) = try await group.next() {
                values[index] = .some(value)
                start()
            }
            return values.compactMap { $0 }
        }
    }
}
