// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Eviction

/// What the Nodes of enrolled machines lack of their groups' labels and taints; other machines have nothing pending.
///
/// protokube makes these changes, except for taints that evict pods, which a rolling update adds after a drain.
struct PendingMarks {
    let target: RolloutTarget
    /// By name.
    let nodes: [String: JSONValue]

    /// The taints for which a machine has to be drained.
    func evictingTaints(of machine: CloudInventory.Machine) -> [String] {
        guard let node = nodes[machine.name], let marks = target.enrolledMarks(of: machine.instanceGroup) else {
            return []
        }
        return NodeMarking.evictingTaints(among: marks.taints, missingOn: node)
    }

    /// The part of a plan that lists the changes, once for all machines that get the same ones.
    func lines(about machines: [CloudInventory.Machine]) throws -> [String] {
        let kinds = try Dictionary(grouping: machines, by: changes).filter { !$0.key.isEmpty }
        let parts = kinds.map { (names: $0.value.map(\.name).sorted().joined(separator: ", "), changes: $0.key) }
        let lines = parts.sorted { $0.names < $1.names }.flatMap { part in
            ["  \(part.names)"] + part.changes.map { "    \($0.onOneLine)" }
        }
        return lines.isEmpty ? [] : ["Will change the labels and taints of Nodes:"] + lines
    }

    private func changes(of machine: CloudInventory.Machine) throws -> [String] {
        guard let node = nodes[machine.name], let marks = target.enrolledMarks(of: machine.instanceGroup) else {
            return []
        }
        let marking = NodeMarking(marks: marks, generation: target.generation)
        let immediate = try marking.sparingPods(on: node).changes(to: node)
        return try marking.changes(to: node).map { immediate.contains($0) ? $0 : "\($0) (waits for a rolling update)" }
    }
}
