// SPDX-License-Identifier: Apache-2.0
package import Clouds
import ClusterAPI
import Machines

extension RolloutPlanner {
    /// Looks for the instances in warm pools, which costs no call unless a group has one.
    package mutating func findWarmed(in cloud: any Cloud) async throws {
        let cluster = target.cluster
        guard cluster.groups.contains(where: { WarmPool(of: $0.spec, in: cluster.cluster.spec) != nil })
        else { return }
        warmed = try await cluster.launcher.groups(of: cluster.name, in: cloud).warmed
    }

    /// The instances in a group's pool that would have to be replaced as soon as they became machines.
    func outdatedWarmed(of group: String) -> [String] {
        let digest = target.groupDigests[group] ?? LaunchDigest()
        return warmed.filter { instance in
            guard instance.instanceGroup == group else { return false }
            return options.isForced || !target.hasSubnet(of: instance)
                || MachineChange(launchedFrom: instance.launchDigest, instead: digest) != nil
        }
        .map(\.name)
    }
}
