// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials

/// What a control plane tells the others about a generation through the store, which needs no API.
///
/// - Shape: JSON at `etcd/trials/<instance group>.json`.
package struct TrialReport: Codable, Sendable, Equatable {
    package let machine: String
    package let generation: Int
    package let phase: Trial.Phase
    /// Whether the API has answered its request for this generation, which is thus older than a later outage.
    package let wasAnswered: Bool
    /// Whether its API server served before the change.
    package let served: Bool
    /// Changes with every report; only that counts, since clocks differ.
    package let heartbeat: Date
}
