// SPDX-License-Identifier: Apache-2.0

/// What an agent understands; each level includes those before it.
///
/// A setting that older agents would ignore adds a case at the end.
package enum FeatureLevel: Int, CaseIterable, Sendable {
    /// It checks for new generations every minute.
    case following = 1
    /// It applies the operator's tasks and the other settings of their release.
    case tasks
    /// It offers metrics, and passes on the addresses for etcd's.
    case metrics
    /// It checks what runs on the machine, and rolls back settings that fail.
    case health
    /// It gives etcd the operator's variables and quota.
    case etcdVariables
    /// It reports pending reboots, and reboots and repairs machines.
    case maintenance
    /// It shares the control planes' turn and the workers' waves, and nodeup upgrades itself.
    case turns
    /// It takes urgent generations at once, and knows a change by the digest of `TrialSettings`.
    case urgency

    /// The number that the agents of this release report.
    package static let current = allCases.count
}

extension AgentStatus {
    /// Agents without a number have a field for each level.
    package func understands(_ level: FeatureLevel) -> Bool {
        if let featureLevel { return featureLevel >= level.rawValue }
        let fields: [FeatureLevel: Bool] = [
            .following: looksForGenerations != nil, .tasks: takesTasks != nil, .metrics: hasMetrics != nil,
            .health: health != nil,
        ]
        return fields[level] == true
    }
}
