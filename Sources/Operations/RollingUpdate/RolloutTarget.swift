// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import StateStore

/// What a rolling update brings machines to.
struct RolloutTarget: Sendable {
    let cluster: ResolvedCluster
    /// The number of the generation; for one that is not published yet, any higher than the current one.
    let generation: Int
    /// By instance group.
    let configs: [String: NodeConfig]
    /// What each group launches its machines from; `nil` unless the groups do that by themselves.
    var templates: [String: [String: String]]?
    let machines: [DesiredMachine]
    private let templatesByMachine: [String: [String: String]]

    var isAutoscaled: Bool { templates != nil }
    /// Whether machines can be neither entered nor started, but easily replaced.
    var isInPublicCloud: Bool { isAutoscaled || cluster.facts.launchesWithTickets }

    init(cluster: ResolvedCluster, generation: Int, objects: [String: [UInt8]], machines: [DesiredMachine]) throws {
        self.cluster = cluster
        self.generation = generation
        configs = try cluster.groups.reduce(into: [:]) { configs, group in
            configs[group.metadata.name] = try objects["nodes/\(group.metadata.name).json"].map {
                try JSONDecoder().decode(NodeConfig.self, from: Data($0))
            }
        }
        self.machines = machines
        templatesByMachine = Dictionary(machines.map { ($0.name, $0.template) }) { first, _ in first }
    }

    /// The places in a group: its machines, with a worker and its twin as one.
    func places(of group: InstanceGroup, among launched: [CloudInventory.Machine]) -> [ResolvedMachine] {
        var seen: Set<String> = []
        return cluster.naming(launched).machines(of: group).filter { seen.insert($0.names.min() ?? "").inserted }
    }

    /// What a machine should have been launched from; a local one keeps the default image of its day.
    func template(of place: ResolvedMachine, launchedFrom old: [String: String]) -> [String: String] {
        if let template = templates?[place.group] { return template }
        var template = templatesByMachine[place.name] ?? [:]
        if !isInPublicCloud, (template[MachineRenderer.chosenImage] ?? old[MachineRenderer.chosenImage]) == nil {
            template["image"] = nil
        }
        return template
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
