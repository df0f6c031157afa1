// SPDX-License-Identifier: Apache-2.0
import EtcdRecords
import StateStore

/// What `validate` could not read.
///
/// Each failure is a problem of its own, and keeps no other read from being made.
package struct UncheckedParts: Sendable {
    private let cluster: String
    package private(set) var problems: [ValidationReport.Problem] = []

    package init(of cluster: String) { self.cluster = cluster }

    /// The value of a read; `nil` if it fails, which is noted.
    @discardableResult
    package mutating func checking<Value>(_ subject: String, _ read: () async throws -> Value?) async throws -> Value? {
        do { return try await read() } catch { try note(subject, error) }
        return nil
    }

    /// Runs a check that can only warn, so that its failure is a warning too: the verdict does not depend on it.
    package static func warnings(
        _ subject: String,
        of cluster: String,
        _ check: () async throws -> [ValidationReport.Problem]
    ) async throws -> [ValidationReport.Problem] {
        var unchecked = UncheckedParts(of: cluster)
        return try await unchecked.checking(subject, check) ?? unchecked.problems
    }

    /// Throws only a cancellation.
    package mutating func note(_ subject: String, _ error: any Error) throws {
        if error is CancellationError { throw error }
        let message = "\(subject) could not be checked: \(CommandFailure.reason(of: error))"
        problems.append(.init(kind: "Cluster", name: cluster, message: message))
    }
}

extension Error {
    /// Whether the store has given no answer, so that nothing is known about the object.
    package var isOutage: Bool {
        switch self as any Error {
        case StoreError.unavailable, RegisterError.unavailable, is CancellationError: true
        default: false
        }
    }
}
