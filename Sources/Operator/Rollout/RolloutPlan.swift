// SPDX-License-Identifier: Apache-2.0
package import CloudObjects
package import ClusterAPI
package import ClusterState
import Core
package import Machines

/// What a rolling update will do to each instance group.
package struct RolloutPlan: Sendable {
    package struct Machine: Sendable, Equatable {
        /// The name, which is also that of its Node.
        package let name: String
        package let group: String
        package let role: InstanceRole
        /// Its address in the machines' network.
        package let address: String
        /// `running` or `stopped`.
        package let state: String
        /// The generation that it reports; `nil` if it has not reported one.
        package let generation: Int?
        /// What bringing it up to date costs.
        package internal(set) var cost = MachineCost.nothing
        /// Why it costs that; empty if it costs nothing.
        package internal(set) var reason = ""
        /// Whether it has yet to apply the generation, or to be seen ready afterwards.
        package internal(set) var needsUpdate = false
        /// The machine that is launched beside it to take its place; `nil` without a surge, or before its turn.
        ///
        /// Where groups launch machines, every replacement has one, whose name is empty while it is not known.
        package internal(set) var successor: String?
        /// Whether it has been taken out of its group for a surge, and is left to be drained and deleted.
        package internal(set) var isDetached = false
        /// The name that such a machine would have.
        var twin: String?
        /// Whether it works at the moment.
        var isHealthy = true
        /// Whether it has also been seen to work with what it runs.
        var isProven = true
        /// Whether it is replaced only because somebody has asked for it.
        var isForced = false
        /// Whether it is a worker that takes an urgent generation without waiting for others.
        var skipsWaves = false
        /// Whether its cost is only that of new agents.
        package internal(set) var isOfAgents = false
        /// Whether an operator has to upgrade its nodeup.
        var awaitsPackage = false
        /// Whether its nodeup is of the previous release.
        var hasEarlierNodeup = false
        /// Whether it is to be rebooted, unless it is replaced.
        var needsReboot = false
        /// The taints that its Node gets once it is drained.
        var evictingTaints: [String] = []
        /// What the generation alone costs, for a machine that is drained for a reboot or a taint.
        var costBesidesDrain: MachineCost?

        var reboots: Bool { needsReboot && cost < .replace }
        /// What applying the generation costs.
        var updateCost: MachineCost { cost < .replace ? costBesidesDrain ?? cost : cost }

        /// Whether it has been launched as declared, and only has yet to report that it works.
        package var isStarting: Bool { needsUpdate && cost == .nothing && generation == nil && !isDetached }
    }

    package struct Group: Sendable {
        /// The group's completed spec.
        package let spec: InstanceGroup
        /// The machines that stay.
        package internal(set) var machines: [Machine] = []
        /// The machines that have no turn of their own: successors, and those that the group does not need.
        package internal(set) var extra: [Machine] = []
        /// The workers to launch.
        package internal(set) var missing: [String] = []
        /// The workers to drain and delete.
        package internal(set) var surplus: [String] = []
        /// The successors from an earlier run that are outdated themselves, or no longer needed.
        package var spares: [String] = []
        /// The instances in its warm pool to delete, so that none of them becomes a successor.
        package var outdatedWarmed: [String] = []
        /// How many of the machines have a Node; `nil` if Kubernetes was not asked.
        package internal(set) var nodes: Int?
        /// How many machines at a time may get a successor before they are drained.
        package internal(set) var surge = 0
        /// How many machines are updated at a time.
        package internal(set) var width = 1

        package var name: String { spec.metadata.name }
        /// The machines to update, in their order.
        package var outdated: [Machine] { machines.filter(\.needsUpdate) }
        /// The highest cost of any machine.
        package var cost: MachineCost { outdated.map(\.cost).max() ?? .nothing }
        package var isEmpty: Bool {
            outdated.isEmpty && missing.isEmpty && surplus.isEmpty && spares.isEmpty && outdatedWarmed.isEmpty
        }
    }

    /// The groups in their order: control planes first.
    package let groups: [Group]
    /// What became of an earlier rolling update that this one finishes; `nil` if there is none.
    package let unfinished: String?
    /// The machines that rule it out.
    package let outdatedAgents: OutdatedAgents
    /// The rule for the machines that it deletes, and what that has found when the plan was made.
    package private(set) var deletionGuard: DeletionGuard?
    package private(set) var deletionWarnings: [String] = []
    /// What it says of the pods that its drains cannot move.
    package private(set) var immovablePods: [String] = []
    package internal(set) var warnings: [String] = []
    /// The lines that say how the labels and taints of enrolled machines will change.
    package var markings: [String] = []
    /// Why it was made without the Nodes, although it was to look at them.
    package internal(set) var unseenNodes: String?

    /// The machines whose disks are lost.
    package var doomed: [String] {
        groups.flatMap { $0.machines.filter { $0.cost == .replace }.map(\.name) + $0.surplus + $0.spares }
    }

    package mutating func submit(to rule: DeletionGuard) async throws {
        deletionWarnings = try await rule.warnings()
        deletionGuard = rule
    }

    /// Looks for the pods that cannot move, which only a plan that is shown needs.
    package mutating func findImmovablePods(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws {
        let drained = groups.flatMap { $0.outdated.filter { $0.cost >= .drain }.map(\.name) + $0.surplus + $0.spares }
        immovablePods = try await ImmovablePods.warnings(on: drained, of: cluster, in: repository, world)
    }

    package var isEmpty: Bool { unfinished == nil && groups.allSatisfy(\.isEmpty) }

    /// One line for each kind of thing that happens to a group, in the order of the groups.
    package var steps: [String] { groups.flatMap { group in group.steps.map { "\(group.name): \($0)" } } }
}

extension RolloutPlan.Group {
    fileprivate var steps: [String] {
        func step(_ action: String, _ names: [String]) -> [String] {
            names.isEmpty ? [] : ["\(action) \(names.joined(separator: ", "))"]
        }
        var lines = step("delete from the warm pool", outdatedWarmed)
        lines += step("drain and delete", spares) + step("launch", missing)
        let kinds = Dictionary(grouping: outdated) { "\($0.cost) \($0.reboots) \($0.reason)" }.values
        for machines in kinds.sorted(by: { ($0[0].cost, $1[0].reason) > ($1[0].cost, $0[0].reason) }) {
            let (first, count) = (machines[0], Count.of(machines.count, "machine"))
            let isAtOnce = first.cost == .restart && machines.allSatisfy(\.skipsWaves)
            let rate = isAtOnce ? "all at once" : "\(min(width, machines.count)) at a time"
            let pace = first.cost < .restart || machines.count == 1 ? "" : ", \(rate)"
            let extra = first.updateCost < .drain || surge == 0 ? "" : ", with \(Count.of(surge, "extra machine"))"
            let action =
                switch first.cost {
                case .nothing:
                    machines.allSatisfy(\.isStarting) ? "wait for \(count) to start" : "nothing changes on \(count)"
                case .reload: "reload \(count) without disturbing pods"
                case .restart: "restart services on \(count)"
                case .drain: "drain and \(first.reboots ? "reboot" : "update") \(count)"
                case .replace: "drain and replace \(count)"
                }
            lines.append(action + pace + extra + (first.reason.isEmpty ? "" : " (\(first.reason))"))
        }
        return lines + step("drain and delete", surplus)
    }
}
