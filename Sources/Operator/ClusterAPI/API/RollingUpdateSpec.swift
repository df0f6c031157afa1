// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// How many machines of an instance group are updated at the same time.
///
/// - Source: kops v1alpha2, `rollingUpdate`.
package struct RollingUpdateSpec: Sendable, Equatable {
    /// How many extra machines may run while others are drained; a percentage is rounded up.
    package var maxSurge: MachineCount?
    /// How many of the group's machines may be out of service; a percentage is rounded down.
    package var maxUnavailable: MachineCount?
    /// Whether rolling updates may drain and replace the machines; `nil` for yes.
    package var drainAndTerminate: Bool?

    package init() {}

    /// The problems of a cluster's settings, or of a group's together with those that it inherits.
    func problems(of group: InstanceGroupSpec? = nil, inheriting cluster: RollingUpdateSpec? = nil) -> [SpecProblem] {
        let path = SpecPath("spec", "rollingUpdate")
        let surge = maxSurge ?? cluster?.maxSurge
        if (maxUnavailable ?? cluster?.maxUnavailable)?.value == 0, surge?.value == 0 {
            let remedy = "allow at least 1 in one of them"
            return [
                SpecProblem(path, "maxSurge and maxUnavailable are both 0, so nothing could be updated", remedy: remedy)
            ]
        }
        guard let group, let maxSurge, maxSurge.value > 0 else { return [] }
        if group.role.role == .controlPlane {
            return [
                SpecProblem.unsupported(
                    path.key("maxSurge"),
                    "control planes are updated one at a time",
                    remedy: "remove it"
                )
            ]
        }
        guard let size = group.maxSize ?? group.minSize, size > 0, !maxSurge.isPercentage, maxSurge.value > size else {
            return []
        }
        return [
            SpecProblem(path.key("maxSurge"), "\(maxSurge) is more than the group has", remedy: "use at most \(size)")
        ]
    }
}

extension RollingUpdateSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("drainAndTerminate", &drainAndTerminate)
        fields.field("maxSurge", &maxSurge)
        fields.field("maxUnavailable", &maxUnavailable)
    }
}
