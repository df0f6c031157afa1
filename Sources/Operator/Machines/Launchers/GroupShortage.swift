// SPDX-License-Identifier: Apache-2.0

package import Clouds
package import ClusterAPI

/// An instance group with fewer machines than its minimum, although the cloud is trying to launch them.
package struct GroupShortage: Sendable, Equatable {
    package let group: String
    package let role: InstanceRole
    /// Why launches fail; `nil` if the cloud has given no reason.
    package let failure: String?

    /// Asks the cloud only if machines are missing.
    package static func all(
        of cluster: ResolvedCluster,
        among machines: [CloudInventory.Machine],
        in cloud: any Cloud
    ) async throws -> [Self] {
        let short = cluster.groups.filter { group in
            machines.count { $0.instanceGroup == group.metadata.name } < group.spec.minSize ?? 0
        }
        guard !short.isEmpty else { return [] }
        let found = try await cluster.launcher.groups(of: cluster.name, in: cloud)
        return short.compactMap { group in
            let name = group.metadata.name
            let least = group.spec.minSize ?? 0
            // Otherwise it takes an update.
            guard found.launchFailures[name] != nil || found.capacities[name] ?? 0 >= least else { return nil }
            return Self(group: name, role: group.spec.role.role, failure: found.launchFailures[name])
        }
    }

    /// What an operator is told.
    package var text: String { failure ?? "the cloud is still launching its machines" }
}
