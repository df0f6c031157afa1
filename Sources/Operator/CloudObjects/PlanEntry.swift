// SPDX-License-Identifier: Apache-2.0
package import Convergence

/// One resource in the plan of an update, with its changes.
package struct PlanEntry: Sendable, Equatable, Comparable, CustomStringConvertible {
    package enum Action: String, Sendable {
        case create
        case modify
        case delete
        case start
    }

    package var action: Action
    /// `network`, `volume` or `machine` in a cloud; otherwise the whole resource, such as `keyset/kubernetes-ca`.
    package var kind: String
    /// The name in the cloud, unique in the cluster; empty for anything else.
    package var name: String
    /// The changes as a dry run shows them.
    package var changes: [Change]
    package var notes: [String]
    package internal(set) var cost = MachineCost.nothing
    /// What an operator should know although the change can be made; unlike notes, it is also shown with `--yes`.
    package var warnings: [String] = []
    /// Those notes of a preview for which the update itself would be refused.
    package var obstacles: [String] = []
    /// Why a change that an update can do without was not made, in a report of its progress.
    package var refusal: String?
    /// The changes in full, which may be made once this entry is approved.
    package var approves: [Change]
    /// The declared attributes of a cloud object.
    var values: [String: AttributeValue] = [:]
    /// Those of them whose changes are approved by their new values, since more is not known yet.
    var open: Set<String> = []

    package init(_ action: Action, _ kind: String, _ name: String = "", changes: [Change] = [], notes: [String] = []) {
        (self.action, self.kind, self.name) = (action, kind, name)
        (self.changes, self.approves, self.notes) = (changes, changes, notes)
    }

    /// The entry as the engine approves it.
    package var approval: Plan.Entry {
        let id = ResourceReference(kind: kind, name: name).task(deleting: action == .delete)
        return Plan.Entry(id: id, action: action == .create ? .create : .change, changes: approves, failure: nil)
    }

    /// This approved entry with the changes that its open attributes have come to in a later plan.
    func resolved(by later: PlanEntry?) -> PlanEntry {
        guard let later else { return self }
        var entry = self
        entry.approves += later.approves.filter { change in
            guard open.contains(change.field), let new = later.values[change.field] else { return false }
            return values[change.field]?.allows(new) == true
        }
        return entry
    }

    /// The lines that a dry run prints below the resource.
    package var details: [String] {
        let lines: [String] = notes + changes.flatMap(\.lines)
        return cost == .nothing ? lines : lines + ["cost: \(cost)"]
    }

    /// What changes, such as `machine/nodes-1`.
    package var resource: String { name.isEmpty ? kind : "\(kind)/\(name)" }
    /// The line without details, such as `create machine nodes-1`.
    package var description: String { "\(action.rawValue) \(name.isEmpty ? kind : "\(kind) \(name)")" }
    package static func < (left: Self, right: Self) -> Bool { left.resource < right.resource }
}

extension [PlanEntry] {
    /// These changes with warnings about all of them.
    package func warning(of lines: [String]) -> Self {
        var plan = self
        if !plan.isEmpty { plan[0].warnings += lines }
        return plan
    }
}
