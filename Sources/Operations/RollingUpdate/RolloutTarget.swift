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
    /// What machines are launched from, by machine.
    let templates: [String: [String: String]]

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
        templates = machines.reduce(into: [:]) { $0[$1.name] = $1.template }
    }
}
