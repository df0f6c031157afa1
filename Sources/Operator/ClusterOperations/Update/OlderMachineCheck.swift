// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Foundation
import NodeBuilders
import Turns

/// Refuses settings that the nodeup of a running machine is too old to know, and so would ignore without a word.
struct OlderMachineCheck {
    let cluster: ResolvedCluster
    let board: StatusBoard

    /// Checks the objects of the next generation.
    func run(publishing objects: [String: [UInt8]], over inForce: CurrentConfiguration?) throws {
        for level in FeatureLevel.allCases { try check(needing: level, in: objects, over: inForce) }
        try checkMaintenance(over: inForce?.nodes.values.lazy.compactMap(\.controlPlane).first?.maintenance)
    }

    /// Control planes give out the turns, and every machine has to follow the order to reboot.
    private func checkMaintenance(over old: MaintenanceConfig?) throws {
        guard let new = cluster.maintenance else { return }
        let reboots = new.reboots != nil && old?.reboots == nil
        let group = new.repairs.keys.filter { old?.repairs[$0] == nil && cluster.facts.launching == .byGroups }.min()
        guard let field = reboots ? "spec.reboots" : group.map({ "spec.repair of \($0)" }) else { return }
        let older = cluster.machines.filter { machine in
            (reboots || machine.role == .controlPlane)
                && machine.role.agents.contains {
                    board.report(of: $0, on: machine.name)?.understands(.maintenance) == false
                }
        }
        try MachineReplacement(of: older.map(\.name), in: cluster.name)?.refuse(
            "have an agent that is too old for \(field), so leave that out until they are replaced"
        )
    }

    private func check(
        needing level: FeatureLevel,
        in objects: [String: [UInt8]],
        over inForce: CurrentConfiguration?
    ) throws {
        let older = cluster.machines.filter { machine in
            board.report(of: "nodeup", on: machine.name)?.understands(level) == false
        }
        for (group, machines) in Dictionary(grouping: older, by: \.group).sorted(by: { $0.key < $1.key }) {
            guard let old = inForce?.nodes[group], let bytes = objects["nodes/\(group).json"] else { continue }
            let new = try JSONDecoder().decode(NodeConfig.self, from: Data(bytes))
            let before = Aspect.settings(of: old.withoutSuccessor, needing: level)
            let after = Aspect.settings(of: new.withoutSuccessor, needing: level)
            guard let setting = after.filter({ before[$0] != $1 }).keys.min() else { continue }
            try MachineReplacement(of: machines.map(\.name), in: cluster.name)?
                .refuse(
                    "have a nodeup that is too old for the change of \(setting), so leave that out until they are replaced"
                )
        }
    }
}
