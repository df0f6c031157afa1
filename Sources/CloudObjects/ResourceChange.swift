// SPDX-License-Identifier: Apache-2.0
import Convergence

/// A line of a plan.
public struct ResourceChange: Sendable, Equatable, Comparable, CustomStringConvertible {
    /// The kind of change.
    public enum Action: String, Sendable {
        case create
        case modify
        case delete
        case start
    }

    /// The kind of change.
    public var action: Action
    /// `network`, `volume` or `machine` in a cloud; otherwise the whole resource, such as `keyset/kubernetes-ca`.
    public var kind: String
    /// The name in the cloud, unique in the cluster; empty for anything else.
    public var name: String
    /// Details for a dry run, as pairs of field and value.
    public var details: [String]
    /// What the change costs the machines; the details end with it unless it is nothing.
    public internal(set) var cost = MachineCost.nothing
    /// What the engine may do once this change is approved.
    var approves: [Change] = []

    /// Creates a value from its parts.
    public init(_ action: Action, _ kind: String, _ name: String = "", details: [String] = []) {
        self.action = action
        self.kind = kind
        self.name = name
        self.details = details
    }

    /// What changes, such as `machine/nodes-1`.
    public var resource: String { name.isEmpty ? kind : "\(kind)/\(name)" }
    /// The line without details, such as `create machine nodes-1`.
    public var description: String { "\(action.rawValue) \(name.isEmpty ? kind : "\(kind) \(name)")" }
    /// Compares the resources.
    public static func < (left: Self, right: Self) -> Bool { left.resource < right.resource }
}
