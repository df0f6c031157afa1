// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Foundation
import StateStore

/// What a rolling update brings machines to.
struct RolloutTarget: Sendable {
    /// The specs, without any extra machines.
    let cluster: ResolvedCluster
    /// The number of the generation; for one that is not published yet, any higher than the current one.
    let generation: Int
    /// By instance group.
    let configs: [String: NodeConfig]
    private let machines: [DesiredMachine]

    init(cluster: ResolvedCluster, generation: Int, objects: [String: [UInt8]], machines: [DesiredMachine]) throws {
        var cluster = cluster
        cluster.surge = [:]
        self.cluster = cluster
        self.generation = generation
        configs = try cluster.groups.reduce(into: [:]) { configs, group in
            configs[group.metadata.name] = try objects["nodes/\(group.metadata.name).json"].map {
                try JSONDecoder().decode(NodeConfig.self, from: Data($0))
            }
        }
        self.machines = machines
    }

    /// What a machine would be launched from now; for one that is not declared, what its group's have in common.
    func template(of machine: CloudInventory.Machine) -> [String: String] {
        if let declared = machines.first(where: { $0.name == machine.name }) { return declared.template }
        return machines.first { $0.instanceGroup == machine.instanceGroup }?.template.filter { $0.key != "zone" } ?? [:]
    }
}
