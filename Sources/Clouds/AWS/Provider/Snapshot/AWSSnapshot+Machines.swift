// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Clouds
import ClusterAPI

extension AWSSnapshot {
    /// The changes that terminate neither a retained machine, nor a detached one whose group is still declared.
    func target(declared: [Target.Object], found: [Target.Object], retaining retained: Set<String>) throws -> Target {
        let machines = inventory.machines.filter { retained.contains($0.name) }
        let held = Set(machines.map { account.names.group($0.instanceGroup, role: $0.role) })
        let references = Set(declared.map { $0.reference })
        let groups = Set(declared.filter { $0 is AutoscalingGroup }.map { $0.reference.name })
        let unchanged = found.filter { $0 is AutoscalingGroup && held.contains($0.reference.name) }
        return try Target(
            declared: declared.map { object in unchanged.first { $0.reference == object.reference } ?? object },
            found: found.filter { object in
                if let instance = object as? DetachedInstance {
                    return !groups.contains(instance.group) && !held.contains(instance.group)
                }
                return references.contains(object.reference) || !held.contains(object.reference.name)
            }
        )
    }
}
