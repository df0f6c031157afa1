// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

extension InstanceGroupSpec {
    /// The ARN of the operator's own instance profile, which the machines have instead of their role's.
    var instanceProfile: String? { cloudSettings.part("iam")?.text("profile") }

    /// The ID of the operator's own security group, which the machines have instead of their role's.
    var securityGroupOverride: String? { cloudSettings.text("securityGroupOverride") }

    /// The instance types that the group may launch, in the order of preference; empty for just its `machineType`.
    var mixedInstanceTypes: [String] { cloudSettings.part("mixedInstancesPolicy")?.texts("instances") ?? [] }

    var hasSpotInstances: Bool {
        guard let mix = cloudSettings.part("mixedInstancesPolicy") else { return cloudSettings.text("maxPrice") != nil }
        return mix.number("onDemandAboveBase") ?? 100 < 100
    }
}

extension InstanceRole {
    /// The role's keys in `additionalPolicies` and `externalPolicies`.
    var policyKeys: [String] { self == .controlPlane ? ["master", "control-plane"] : ["node"] }

    /// The one of them that such a field has.
    func policyKey(in field: CloudSettings?) -> String {
        policyKeys.first { field?.values[$0] != nil } ?? policyKeys[0]
    }

    /// Whether the cluster needs an IAM role for it, because not all of its groups bring their own profile.
    func needsIAMRole(among groups: [InstanceGroup]) -> Bool {
        let own = groups.filter { $0.spec.role.role == self && !$0.spec.role.isBastion }
        return own.isEmpty || own.contains { $0.spec.instanceProfile == nil }
    }
}

extension ClusterSpec {
    var leavesTerminationHandlerOpen: Bool { cloudSettings.part("nodeTerminationHandler") == nil }

    /// The fields of `nodeTerminationHandler`; `nil` if it is absent or turned off.
    var terminationHandler: CloudSettings? {
        cloudSettings.part("nodeTerminationHandler").flatMap { $0.flag("enabled") == false ? nil : $0 }
    }
}
