// SPDX-License-Identifier: Apache-2.0

/// How many backups operators have requested, and how many of those requests are answered.
///
/// Every operator increments the counter, and a backup answers all requests made before it was started. Operators need
/// not know of each other, and nobody gets a backup from before their request.
///
/// - Shape: JSON, `etcd/<name>/backup-request.json`.
public struct BackupRequest: Codable, Sendable, Equatable {
    /// The number of the last request.
    public var asked = 0
    /// The number of the last answered request.
    public var answered = 0
    /// The last backup that answered a request.
    public var backup: BackupName?
    /// Why the last attempt failed; `nil` if it succeeded.
    public var trouble: String?

    /// Whether a request is still unanswered.
    public var isOpen: Bool { answered < asked }
}

extension Slot where Value == BackupRequest {
    /// The operators' backup requests; separate from ``command``, so that they do not interfere with a restore.
    public static var backupRequest: Slot { Slot("backup-request.json") }
}
