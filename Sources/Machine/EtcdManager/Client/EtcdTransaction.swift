// SPDX-License-Identifier: Apache-2.0

/// Changes that are made together or not at all.
///
/// - Source: etcd v3.4 `etcdserverpb/rpc.proto`, `TxnRequest`; a transaction must not change a key twice.
public struct EtcdTransaction: Sendable, Equatable {
    /// The default limit for conditions and for changes (`--max-txn-ops`).
    public static let capacity = 128

    /// A requirement for the changes.
    public enum Condition: Sendable, Equatable {
        /// The key was last changed by this revision; 0 if it must not exist.
        case modRevision(key: [UInt8], Int64)
    }

    /// A change.
    public enum Change: Sendable, Equatable {
        /// Sets a key, which is deleted when `lease` ends; 0 means no lease.
        case put(key: [UInt8], value: [UInt8], lease: Int64)
        /// Deletes a key.
        case delete(key: [UInt8])
    }

    /// The conditions, all of which must hold.
    public var conditions: [Condition]
    /// The changes, all made in one revision.
    public var changes: [Change]

    /// Creates a transaction.
    public init(conditions: [Condition] = [], changes: [Change]) {
        self.conditions = conditions
        self.changes = changes
    }
}

/// The result of a transaction.
public struct EtcdOutcome: Sendable, Equatable {
    /// Whether the conditions held and the changes were made.
    public var isDone: Bool
    /// The revision afterwards.
    public var revision: Int64
}
