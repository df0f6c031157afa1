// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
import ClusterState
import Core
import Foundation
import Machines

/// What a rolling update brings machines to.
package struct RolloutTarget: Sendable {
    let cluster: ResolvedCluster
    /// The number of the generation; for one that is not published yet, any higher than the current one.
    let generation: Int
    /// By instance group.
    let configs: [String: NodeConfig]
    /// What each group launches its machines from; empty unless the groups do that by themselves.
    package var groupDigests: [String: LaunchDigest] = [:]
    /// Whether machines take it by themselves even if it costs a drain.
    package var isUrgent = false
    let machines: [DesiredMachine]
    private let machineDigests: [String: LaunchDigest]

    package init(
        cluster: ResolvedCluster,
        generation: Int,
        objects: [String: [UInt8]],
        machines: [DesiredMachine]
    ) throws {
        self.cluster = cluster
        self.generation = generation
        configs = try Self.configs(of: cluster, in: objects)
        self.machines = machines
        machineDigests = Dictionary(machines.map { ($0.name, $0.launchDigest) }) { first, _ in first }
    }

    /// The configurations among a generation's objects, by instance group.
    static func configs(of cluster: ResolvedCluster, in objects: [String: [UInt8]]) throws -> [String: NodeConfig] {
        try cluster.groups.reduce(into: [:]) { configs, group in
            configs[group.metadata.name] = try objects["nodes/\(group.metadata.name).json"].map {
                try JSONDecoder().decode(NodeConfig.self, from: Data($0))
            }
        }
    }

    /// The labels and taints that control planes keep on a group's Nodes; `nil` unless its machines are enrolled.
    func enrolledMarks(of group: String) -> NodeAttributes? {
        guard cluster.launching.roster == .enrollment else { return nil }
        return cluster.groups.compactMap { configs[$0.metadata.name]?.controlPlane?.nodeMarks?[group] }.first
    }

    /// The places in a group: its machines, with a worker and its twin as one.
    func places(of group: InstanceGroup, among launched: [CloudInventory.Machine]) -> [ResolvedMachine] {
        var seen: Set<String> = []
        return cluster.naming(launched).machines(of: group).filter { seen.insert($0.names.min() ?? "").inserted }
    }

    /// What a machine should have been launched from.
    func digest(of place: ResolvedMachine, launchedFrom old: LaunchDigest) -> LaunchDigest {
        let digest = groupDigests[place.group] ?? machineDigests[place.name] ?? LaunchDigest()
        return cluster.launcher.expected(digest, ofMachineFrom: old)
    }

    /// Whether a machine is in one of the subnets of its group; where the spec names no network, the cloud has to tell.
    func hasSubnet(of machine: CloudInventory.Machine) -> Bool {
        let subnets = cluster.groups.first { $0.metadata.name == machine.instanceGroup }?.spec.subnets ?? []
        return cluster.certain.spec.subnets.contains { subnet in
            let isInside =
                IPv4Address(machine.address).flatMap { subnet.cidr?.contains($0) } ?? !machine.isOutsideItsGroup
            return subnets.contains(subnet.name) && subnet.covers(zone: machine.zone) && isInside
        }
    }
}
