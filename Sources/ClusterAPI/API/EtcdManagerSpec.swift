// SPDX-License-Identifier: Apache-2.0

/// When an etcd cluster is backed up, and how long its backups are kept.
public struct EtcdManagerSpec: Sendable, Equatable {
    /// The time between backups, such as `15m`.
    public var backupInterval: String?
    /// The number of days of which a backup is kept.
    public var backupRetentionDays: Int?

    /// Creates settings without any field set.
    public init() {}
}

extension EtcdManagerSpec: SpecObject {
    mutating func walk(_ fields: inout FieldWalker) {
        fields.field("backupInterval", &backupInterval)
        fields.field("backupRetentionDays", &backupRetentionDays)
        fields.remedy = "remove it, protokube manages etcd, not a container"
    }
}
