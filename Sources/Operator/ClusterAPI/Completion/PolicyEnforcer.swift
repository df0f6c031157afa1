// SPDX-License-Identifier: Apache-2.0

/// Who enforces NetworkPolicies, of which a network has one: the machines on the default network, or else an add-on.
extension ClusterSpec {
    package static let policyAddon = "kube-network-policies"

    /// Whether the machines are the ones to do it, unless it is off; an operator may run the add-on instead.
    package var suitsOwnEnforcer: Bool {
        (networking ?? NetworkingSpec()).kubenet != nil && override(of: Self.policyAddon)?.managed != false
    }

    /// `nil` if the spec leaves it open; an override comes first, as it does for the add-on.
    package var statedPolicyEnforcement: Bool? {
        override(of: Self.policyAddon)?.enabled ?? addonSettings.part("networkPolicies")?.flag("enabled")
    }
}

extension ResolvedCluster {
    /// Whether its machines enforce NetworkPolicies; where the spec is silent, that takes ``keeping(_:)``.
    package var enforcesPolicies: Bool {
        cluster.spec.suitsOwnEnforcer && cluster.spec.statedPolicyEnforcement ?? defaults.enforcesPolicies
    }
}
