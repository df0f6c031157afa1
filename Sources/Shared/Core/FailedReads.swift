// SPDX-License-Identifier: Apache-2.0
/// An error that may say that something was read and is damaged, as opposed to not having been read.
package protocol PossibleDamage: Error {
    /// Whether the answer has arrived, so that asking again would bring the same.
    var isDamage: Bool { get }
}

extension DecodingError: PossibleDamage {
    package var isDamage: Bool { true }
}

extension Failure: PossibleDamage {
    package var isDamage: Bool { ["object-forged", "keyring-foreign"].contains(code) }
}

/// The value of a read; `nil` if it is absent or damaged, and an error if it cannot be reached.
package func unlessDamaged<Value>(
    isolation: isolated (any Actor)? = #isolation,
    _ read: () async throws -> Value?
) async throws -> Value? {
    do { return try await read() } catch let error as any PossibleDamage where error.isDamage { return nil }
}

/// The value of a read that only improves a message; `nil` after any error, so it must decide no action and no verdict.
package func forHint<Value>(
    isolation: isolated (any Actor)? = #isolation,
    _ read: () async throws -> Value?
) async -> Value? {
    do { return try await read() } catch { return nil }
}

/// The same for a read that does not suspend.
package func forHint<Value>(_ read: () throws -> Value?) -> Value? { try? read() }
