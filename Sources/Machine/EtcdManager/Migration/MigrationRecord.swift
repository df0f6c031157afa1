// SPDX-License-Identifier: Apache-2.0

/// The state of a migration, stored so that it can be resumed.
public struct MigrationState: Sendable, Equatable, Codable {
    /// The phases in order.
    public enum Phase: String, Sendable, Codable, CaseIterable {
        /// Version 3 was found empty, and nothing has been written yet.
        case planned
        /// Keys are being copied to version 3.
        case copying
        /// Both versions were found equal, key by key.
        case verified
        /// Version 3 is in use; there is no way back.
        case switched
    }

    /// The current phase.
    public var phase: Phase
    /// The etcd cluster's ID.
    public var clusterID: UInt64
    /// The index of the last version 2 change that version 3 is known to include; 0 if none.
    public var index: UInt64 = 0
    /// The number of keys at that index.
    public var keys = 0
}

/// Stores one migration's state durably.
public protocol MigrationRecord: Sendable {
    /// Reads the state; `nil` if there is none or the migration was rolled back.
    func read() async throws -> MigrationState?
    /// Replaces the state.
    func write(_ state: MigrationState?) async throws
}
