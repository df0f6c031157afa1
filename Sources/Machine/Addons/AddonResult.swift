// SPDX-License-Identifier: Apache-2.0

/// The result of one pass for one add-on.
public struct AddonResult: Sendable, Equatable {
    /// What happened to an add-on.
    public enum Outcome: Sendable, Equatable {
        /// This many of its objects were created or changed.
        case applied(changed: Int)
        /// The cluster already matched it.
        case unchanged
        /// At least one object was refused; `reason` names the first, and `retryable` tells whether another attempt may
        /// succeed.
        case failed(reason: String, retryable: Bool)
    }

    /// The add-on's name.
    public var name: String
    /// What happened to it.
    public var outcome: Outcome
}
