// SPDX-License-Identifier: Apache-2.0

/// What an agent offers to Prometheus; the raw value is its name without the prefix.
package enum Metric: String, CaseIterable, Sendable {
    case machine = "machine_info"
    case nodeupHeartbeat = "nodeup_heartbeat_timestamp_seconds"
    case lastRunTime = "nodeup_last_run_timestamp_seconds"
    case lastRunDuration = "nodeup_last_run_duration_seconds"
    case lastRunSuccess = "nodeup_last_run_success"
    case generation = "nodeup_generation"
    case problem = "nodeup_problem"
    case driftedTasks = "nodeup_drifted_tasks"
    case rebootRequired = "reboot_required"
    case certificateExpiry = "certificate_expiry_timestamp_seconds"
    case certificateOverdue = "certificate_renewal_overdue"
    case policyDrops = "policy_dropped_packets_total"
    case protokubeHeartbeat = "protokube_heartbeat_timestamp_seconds"
    case stepFailing = "protokube_step_failing"
    case memberUp = "etcd_member_up"
    case quorum = "etcd_has_quorum"
    case volumeSize = "etcd_volume_size_bytes"
    case volumeFree = "etcd_volume_free_bytes"
    case volumeRequired = "etcd_volume_required_bytes"
    case databaseUsed = "etcd_database_used_bytes"
    case quota = "etcd_quota_bytes"
    case backupInterval = "etcd_backup_interval_seconds"
    case lastBackup = "etcd_last_backup_timestamp_seconds"
    case lastProvenBackup = "etcd_last_proven_backup_timestamp_seconds"
    case damagedBackups = "etcd_damaged_backups"
    case generationExpiry = "generation_expiry_timestamp_seconds"
    case authorityExpiry = "ca_expiry_timestamp_seconds"
    case addonHealthy = "addon_healthy"
    case addonAvailable = "addon_available"
    case carrierUp = "discovery_carrier_up"

    package var name: String { "kopslite_\(rawValue)" }

    package var type: String { rawValue.hasSuffix("_total") ? "counter" : "gauge" }

    /// The names of its labels, besides `machine`.
    package var labels: [String] {
        switch self {
        case .machine: ["instance_group", "role"]
        case .problem: ["kind", "code"]
        case .certificateExpiry, .certificateOverdue: ["path"]
        case .policyDrops: ["direction"]
        case .stepFailing: ["step", "code"]
        case .memberUp: ["etcd_cluster", "member"]
        case .quorum, .volumeSize, .volumeFree, .volumeRequired, .databaseUsed, .quota, .lastBackup, .lastProvenBackup,
            .damagedBackups, .backupInterval:
            ["etcd_cluster"]
        case .authorityExpiry: ["keyset"]
        case .addonHealthy, .addonAvailable: ["origin", "addon"]
        case .carrierUp: ["carrier"]
        default: []
        }
    }

    package var help: String {
        switch self {
        case .machine: "Always 1."
        case .nodeupHeartbeat: "When nodeup wrote its metrics."
        case .lastRunTime: "When the last run ended."
        case .lastRunDuration: "The last run's duration."
        case .lastRunSuccess: "Whether the last run converged."
        case .generation: "The machine's generation."
        case .problem: "Present for a failure, warning or drain."
        case .driftedTasks: "Tasks that have drifted."
        case .rebootRequired: "Whether the machine needs a reboot."
        case .certificateExpiry: "When the certificate expires."
        case .certificateOverdue: "Whether renewal is overdue."
        case .policyDrops: "Packets that NetworkPolicies have dropped."
        case .protokubeHeartbeat: "When protokube last reported."
        case .stepFailing: "Present while a step fails."
        case .memberUp: "Whether the member serves."
        case .quorum: "Whether a majority serves."
        case .volumeSize: "The volume's size."
        case .volumeFree: "The volume's free space."
        case .volumeRequired: "The free space that etcd needs."
        case .databaseUsed: "The database's size in use."
        case .quota: "The database's limit."
        case .backupInterval: "The time between backups."
        case .lastBackup: "The newest backup's time, or 0."
        case .lastProvenBackup: "The newest proven backup's time, or 0."
        case .damagedBackups: "Damaged backups since the proven one."
        case .generationExpiry: "When the generation expires, if it does."
        case .authorityExpiry: "When the CA or the signing key expires."
        case .addonHealthy: "Whether the add-on is fully ready."
        case .addonAvailable: "Whether each workload has a ready pod."
        case .carrierUp: "Whether the carrier works."
        }
    }
}
