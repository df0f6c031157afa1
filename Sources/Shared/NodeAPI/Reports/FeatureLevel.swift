// SPDX-License-Identifier: Apache-2.0

/// The number by which agents tell their release; every release raises it.
package enum FeatureLevel {
    /// What the agents of this release report.
    package static let current = 9
    /// What those of the one predecessor report, which this release can work with.
    package static let predecessor = 8
    package static let predecessorRelease = "0.5.0"
}

extension AgentStatus {
    package var isSupported: Bool { featureLevel ?? 0 >= FeatureLevel.predecessor }
}
