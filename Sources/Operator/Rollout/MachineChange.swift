// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import NodeBuilders

/// What it takes to bring one machine up to date, and why.
struct MachineChange: Sendable, Equatable {
    var cost = MachineCost.nothing
    var reason = ""
    /// Whether nothing but its agents restarts.
    var isOfAgents = false
}

extension MachineChange {
    /// The most expensive difference between two configurations.
    init(from old: NodeConfig, to new: NodeConfig, isUrgent: Bool = false) {
        self.init(besidesAgentsFrom: old.withoutSuccessor, to: new.withoutSuccessor)
        if isUrgent, DisruptiveChange(from: old, to: new)?.yieldsToUrgency(from: old, to: new) == true {
            self = MachineChange(cost: .restart, reason: "\(reason); its drain is skipped")
        }
        if let agent = Aspect.reason(for: .agent, from: old, to: new) { add(agent: agent) }
    }

    /// Adds the upgrade of an agent, which is done in place.
    mutating func add(agent: String) {
        if cost < .restart {
            self = MachineChange(cost: .restart, reason: "it gets a new \(agent)", isOfAgents: true)
        } else if cost < .replace {
            reason += isOfAgents ? " and \(agent)" : "; it gets a new \(agent)"
        }
    }

    /// Names a taint among the reasons for a drain.
    mutating func add(evictingTaint taint: String) {
        reason += "\(reason.isEmpty ? "" : "; ")the taint \(taint) evicts pods"
        isOfAgents = false
    }

    private init(besidesAgentsFrom old: NodeConfig, to new: NodeConfig) {
        self.init()
        guard old != new else { return }
        let costs: KeyValuePairs<Aspect.Cost, MachineCost> = [.replace: .replace, .drain: .drain, .restart: .restart]
        for (row, cost) in costs {
            guard let reason = Aspect.reason(for: row, from: old, to: new) else { continue }
            self = MachineChange(cost: cost, reason: reason)
            return
        }
        guard new.taking(from: old, where: { $0.cost == .nothing || $0.cost == .agent }) != old else { return }
        self = MachineChange(cost: .reload, reason: "its configuration changes")
    }

    /// A replacement for what a machine was launched with; `nil` if that is the same, or unknown.
    init?(launchedFrom old: LaunchDigest, instead new: LaunchDigest) {
        let changed = new.differences(from: old)
        guard !changed.isEmpty else { return nil }
        self.init(cost: .replace, reason: "it was launched with a different \(changed.joined(separator: " and "))")
    }
}
