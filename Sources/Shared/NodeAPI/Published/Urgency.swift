// SPDX-License-Identifier: Apache-2.0

/// The operator's word that a generation waits for no turn, wave, drain or paused update.
///
/// - Shape: JSON in the generation's manifest, which is signed and names its own number.
package struct Urgency: Codable, Sendable, Equatable {
    /// The option of `update` and `revert` that gives it.
    package static let option = "--urgent"

    /// The instance groups of the control planes, in the order in which those that serve take the generation.
    package let order: [String]

    package init(order: [String]) { self.order = order }
}
