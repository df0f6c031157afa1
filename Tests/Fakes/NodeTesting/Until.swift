// SPDX-License-Identifier: Apache-2.0

/// Returns once a condition holds, which another task brings about.
///
/// - Throws: `CancellationError` when the test's time limit ends it, and what `condition` throws.
public func until(_ condition: () async throws -> Bool) async throws {
    while try await !condition() {
        try Task.checkCancellation()
        await Task.yield()
    }
}
