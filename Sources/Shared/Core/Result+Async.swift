// SPDX-License-Identifier: Apache-2.0

extension Result where Failure == any Error {
    /// `init(catching:)` for a body that suspends.
    package init(awaiting body: () async throws -> Success) async {
        do { self = .success(try await body()) } catch { self = .failure(error) }
    }
}
