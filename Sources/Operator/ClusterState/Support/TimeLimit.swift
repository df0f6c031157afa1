// SPDX-License-Identifier: Apache-2.0
import HTTP

/// Ends a request that somebody cannot wait for.
package enum TimeLimit {
    /// Runs a request, which has to end when it is cancelled; `nil` sets no limit.
    ///
    /// - Throws: `FetchError` if the time is up.
    package static func within<Value: Sendable>(
        _ limit: Duration?,
        _ request: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        guard let limit else { return try await request() }
        return try await withThrowingTaskGroup(of: Value.self) { group in
            group.addTask(operation: request)
            group.addTask {
                try await ContinuousClock().sleep(for: limit)
                throw FetchError(.transient, code: "timeout", "no answer within \(limit.components.seconds) s")
            }
            defer { group.cancelAll() }
            guard let value = try await group.next() else { throw CancellationError() }
            return value
        }
    }
}
