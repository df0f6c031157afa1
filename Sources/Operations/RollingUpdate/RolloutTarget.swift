// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Foundation
import StateStore

/// What a rolling update brings machines to.
struct RolloutTarget: Sendable {
    let cluster: ResolvedCluster
    /// The number of the generation; for one that is not published yet, any higher than the current one.
    let generation: Int
    /// By instance group.
    let configs: [String: NodeConfig]
    private let machines: [DesiredMachine]

    init(cluster: ResolvedCluster, generation: Int, objects: [String: [UInt8]], machines: [DesiredMachine]) throws {
        self.cluster = cluster
        self.generation = generation
        configs = try cluster.groups.reduce(into: [:]) { configs, group in
            configs[group.metadata.name] = try objects["nodes/\(group.metadata.name).json"].map {
                try JSONDecoder().decode(NodeConfig.self, from: Data($0))
            }
        }
        self.machines = machines
    }

    /// The places in a group: its machines, with a worker and its twin as one.
    func places(of group: InstanceGroup) -> [ResolvedMachine] {
        var seen: Set<String> = []
        return cluster.machines(of: group).filter { seen.insert($0.names.min() ?? "").inserted }
    }

    /// What a machine would be launched from now.
    func template(of place: ResolvedMachine) -> [String: String] {
        machines.first { $0.name == place.name }?.template ?? [:]
    }
}
