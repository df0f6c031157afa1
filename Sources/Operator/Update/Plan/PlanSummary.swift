// SPDX-License-Identifier: Apache-2.0
import Addons
import CloudObjects
import Clouds
package import ClusterAPI
import ClusterState
import Core
package import Rollout
import StateStore

/// How many objects a plan changes, and what it costs the machines.
package struct PlanSummary {
    private let plan: UpdatePlan
    private let rollout: RolloutPlan
    private let cluster: ResolvedCluster

    /// The rolling update is the one that would follow the plan.
    package init(of plan: UpdatePlan, _ rollout: RolloutPlan, for cluster: ResolvedCluster) {
        self.plan = plan
        self.rollout = rollout
        self.cluster = cluster
    }

    /// The sentence that says how many machines are touched, and how.
    package var machines: String {
        guard plan.found != nil else { return "Machines: not counted, since this target leaves them to you." }
        let unneeded: [String] = rollout.groups.flatMap { $0.surplus + $0.spares }
        let deleted = Set(plan.removal.machines + unneeded)
        let costs: [MachineCost] = rollout.groups.flatMap(\.outdated).filter { !deleted.contains($0.name) }.map(\.cost)
        func count(_ cost: MachineCost) -> Int { costs.count { $0 == cost } }
        let counts: [(Int, String)] = [
            (created, "create"), (plan.changes.count { $0.action == .start }, "start"),
            (count(.reload), "reload without disturbing pods"), (count(.restart), "restart"),
            (count(.drain), "drain"), (count(.replace), "replace"), (deleted.count, "delete"),
        ]
        // Bastions are in no inventory.
        let hasOthers = !cluster.bastions.isEmpty || plan.changes.contains { $0.cost > .nothing }
        let none = hasOthers ? "no control plane or worker is touched" : "none is touched"
        let silent = plan.launched.count { !deleted.contains($0.name) && plan.board.decisive(of: $0.name) == nil }
        var sentences = ["Machines: \(Self.list(counts) ?? none)."]
        if count(.drain) + count(.replace) > 0 { sentences.append("Only a rolling update drains or replaces them.") }
        if silent > 0, plan.changes.publishes {
            sentences.append("For \(Count.of(silent, "machine")) without a report, a restart or drain is not counted.")
        }
        return sentences.joined(separator: " ")
    }

    /// The sentence that counts the objects.
    package static func objects(in plan: UpdatePlan) -> String {
        let created = plan.changes.count { $0.action == .create }
        let deleted = plan.changes.count { $0.action == .delete }
        let counts: [(Int, String)] = [
            (created, "create"), (plan.changes.count - created - deleted, "modify"), (deleted, "delete"),
        ]
        return "Objects: \(list(counts) ?? "none changes")."
    }

    /// The sentence that names what a new cluster runs; `nil` once it has a generation.
    package static func software(in plan: UpdatePlan, of cluster: ResolvedCluster) -> String? {
        guard plan.standing.place.number == 0, plan.changes.publishes else { return nil }
        let names = plan.desired.objects.keys.compactMap(AddonIndex.key).map { Addon.Origin.split($0).name }.sorted()
            .joined(separator: ", ")
        return "Software: Kubernetes \(cluster.servedVersion)\(names.isEmpty ? "" : ", with the add-ons \(names)")."
    }

    /// The machines that the groups lack.
    private var created: Int {
        guard cluster.launching.providesMachines else { return 0 }
        let staying = plan.launched.filter { !plan.removal.machines.contains($0.name) }
        return cluster.groups.reduce(0) { (sum: Int, group: InstanceGroup) -> Int in
            let present = staying.count { $0.instanceGroup == group.metadata.name }
            return sum + max(0, (group.spec.minSize ?? 0) - present)
        }
    }

    private static func list(_ counts: [(Int, String)]) -> String? {
        let parts: [String] = counts.filter { $0.0 > 0 }.map { "\($0.0) to \($0.1)" }
        return parts.isEmpty ? nil : parts.joined(separator: ", ")
    }
}

extension UpdatePlan {
    /// The ``text`` for people: one line for each new object, and of changed ones only what differs.
    package var abridgedText: String {
        var plan = self
        plan.changes = changes.map(\.abridged)
        return plan.text
    }
}
