// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import EtcdRecords
import NodeAPI

/// What an operator can change of a member, and what can go back; the release cannot, since the data follows it.
struct EtcdSettings: Codable, Sendable, Equatable {
    var milliCPU: Int?
    var memoryBytes: Int?
    var metricsURLs: [String]?
    var quotaBytes: Int?
    var variables: [String: String]?

    init(_ etcd: EtcdClusterConfig) {
        milliCPU = etcd.milliCPU
        memoryBytes = etcd.memoryBytes
        metricsURLs = etcd.metricsURLs
        quotaBytes = etcd.quotaBytes
        variables = etcd.variables
    }
}

/// Settings with which a member has failed, and which no other member tries until there is a later generation.
///
/// - Shape: JSON, `etcd/<name>/failed-settings.json`.
struct FailedEtcdSettings: Codable, Sendable, Equatable {
    var settings: EtcdSettings
    var generation: Int
    var member: String
    var error: String
    /// What that member has gone back to.
    var working: EtcdSettings
}

extension Slot where Value == FailedEtcdSettings {
    static var failedSettings: Slot { Slot("failed-settings.json") }
}
