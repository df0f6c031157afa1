// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// When an etcd cluster is backed up, how long its backups are kept, and where it serves metrics.
package struct EtcdManagerSpec: Sendable, Equatable {
    /// The time between backups, such as `15m`.
    package var backupInterval: String?
    /// The number of days of which a backup is kept.
    package var backupRetentionDays: Int?
    /// The URLs at which each member serves its metrics and its health.
    package var listenMetricsURLs: [String] = []
    /// The settings of kops' etcd-manager itself; only some of its variables have an effect.
    var container = CloudSettings()

    package init() {}
}

extension EtcdManagerSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("backupInterval", &backupInterval)
        fields.field("backupRetentionDays", &backupRetentionDays)
        fields.field("listenMetricsURLs", &listenMetricsURLs)
        container.walk(&fields, names: ["env", "image", "logLevel"])
        fields.remedy = "remove it, protokube manages etcd, not a container"
    }
}
