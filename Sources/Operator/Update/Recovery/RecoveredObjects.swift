// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
package import StateStore

/// What a recovery has shown and written, and so all that its update may sign.
package struct RecoveredObjects: Sendable {
    /// The store has other objects than the recovery has written.
    package struct Mismatch: Error {
        package let keys: [StoreKey]
    }

    private let digests: [StoreKey: String]

    init(_ entries: [(key: StoreKey, bytes: [UInt8])]) {
        digests = entries.reduce(into: [:]) { $0[$1.key] = $1.bytes.sha256 }
    }

    /// Compares them with a pinned view of the store, which shows the update the same.
    ///
    /// - Throws: ``Mismatch``.
    func require(in view: ClusterRepository, of cluster: String) async throws {
        // Control planes that still run write the machines' addresses.
        let keys = Set(try await view.writtenByOperators(of: cluster)).union(digests.keys)
            .filter { ProtectedObject(at: $0) != .addresses }
        let found = try await view.authenticated.base.read(Array(keys))
        let changed = keys.filter { found[$0]?.bytes.sha256 != digests[$0] }
        guard changed.isEmpty else { throw Mismatch(keys: changed.sorted()) }
    }
}
