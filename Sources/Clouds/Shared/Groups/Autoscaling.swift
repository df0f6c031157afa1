// SPDX-License-Identifier: Apache-2.0

/// A cloud whose groups keep their own size: when a machine leaves one, it launches a successor with a new name.
///
/// Every operation can be repeated.
package protocol Autoscaling: MachineDeleting {
    /// The groups of a cluster, and its machines except those that are being deleted.
    func groups(of clusterName: String) async throws -> AutoscaledGroups
    /// What each group will launch its machines from once `desired` is established.
    func launchDigests(for desired: DesiredCloud) async throws -> [String: LaunchDigest]
    /// Takes a machine out of its group, and leaves it running beside its successor.
    func detach(machine: String, of clusterName: String) async throws
    /// Deletes a machine, and makes its group smaller instead of getting a successor.
    func retire(machine: String, of clusterName: String) async throws
    /// Deletes instances of warm pools, except those that have become machines meanwhile.
    func discard(warmed instances: [String], of clusterName: String) async throws
}

/// A cluster's groups as they were found.
package struct AutoscaledGroups: Sendable {
    /// Sorted by name.
    package var machines: [CloudInventory.Machine]
    /// The instances that wait in warm pools, and are not machines yet.
    package var warmed: [CloudInventory.Machine] = []
    /// How many machines each group tries to have.
    package var capacities: [String: Int] = [:]
    /// What each group launches its next machine from.
    package var launchDigests: [String: LaunchDigest] = [:]
    /// Why a group lacks machines, if the cloud has given a reason.
    package var launchFailures: [String: String] = [:]

    package init(machines: [CloudInventory.Machine]) { self.machines = machines }

    /// The machines that count for a group's capacity.
    package func members(of group: String) -> [CloudInventory.Machine] {
        machines.filter { $0.instanceGroup == group && !$0.isDetached }
    }
}
