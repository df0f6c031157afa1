// SPDX-License-Identifier: Apache-2.0
package import NodeAPI

/// Asks that the dead workers of a group be replaced.
package struct RepairSpec: Sendable, Equatable {
    /// For how long a worker has to be dead.
    var after: String?

    package init() {}

    var seconds: Int? { CloudSettings.seconds(in: after ?? "10m") }

    func problems(of group: InstanceGroupSpec) -> [SpecProblem] {
        let path = SpecPath("spec", "repair")
        if group.role != SpecRole(.node) {
            return [SpecProblem.unsupported(path, "only workers are repaired", remedy: "remove it")]
        }
        if group.cloudSettings.texts("suspendProcesses").contains("Launch") {
            return [
                SpecProblem(
                    path,
                    "the group would launch no successor",
                    remedy: "take Launch out of spec.suspendProcesses"
                )
            ]
        }
        if let seconds, seconds >= 60 { return [] }
        return [
            SpecProblem(
                path.key("after"),
                mustBe: "whole seconds, and at least a minute",
                remedy: "use a time such as 10m"
            )
        ]
    }
}

extension RepairSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) { fields.field("after", &after) }
}

extension ResolvedCluster {
    /// For how many seconds the workers of the groups that ask for repair have to be dead, by group.
    package var repairDelays: [String: Int] {
        groups.reduce(into: [:]) { $0[$1.metadata.name] = $1.spec.repair?.seconds }
    }

    /// `nil` unless the specs ask for any, and during a takeover.
    package var maintenance: MaintenanceConfig? {
        let config = MaintenanceConfig(reboots: cluster.spec.reboots?.window, repairs: repairDelays)
        return config == MaintenanceConfig() || takeover != nil ? nil : config
    }
}
