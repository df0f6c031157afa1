// SPDX-License-Identifier: Apache-2.0
package import NodeAPI

/// What a change of one part of its configuration does to a machine; ``all`` has a row for every part.
package struct Aspect: Sendable {
    /// In ascending order.
    package enum Cost: Sendable, Comparable {
        case nothing, reload
        /// The restart of an agent, which the plan names beside any other cost.
        case agent
        case restart, drain, replace
    }

    /// Who takes care that one machine tries the change before the others.
    package enum Guard: Sendable {
        case nobody
        /// nodeup, in the machine's turn or wave.
        case nodeup
        /// protokube, when it hands a static pod to kubelet.
        case pods
        /// etcd's record, when a member restarts.
        case etcd
    }

    /// Why a change has its cost, for the plan; `nil` if this particular change does not.
    typealias Reason = @Sendable (_ old: NodeConfig, _ new: NodeConfig) -> String?

    /// Goes into digests that machines of different releases compare, and so never changes.
    package let key: String
    package let cost: Cost
    package private(set) var guardedBy = Guard.nobody
    /// Whether a machine on which a trial fails gets the former value again.
    package private(set) var goesBack = false
    /// Whether the whole cluster has to agree on it, so that even a group which an update leaves out takes it.
    package private(set) var isShared = false
    let part: ConfigPart
    private let reason: Reason

    init(_ key: String, _ part: ConfigPart, _ cost: Cost, _ reason: String = "") {
        self.init(key, part, cost, because: { _, _ in reason })
    }

    init(_ key: String, _ part: ConfigPart, _ cost: Cost, because reason: @escaping Reason) {
        self.key = key
        self.part = part
        self.cost = cost
        self.reason = reason
    }

    package func differs(from old: NodeConfig, to new: NodeConfig) -> Bool { part.differs(old, new) }

    /// The reason of the first row with some cost that a change incurs; `nil` if there is none.
    package static func reason(for cost: Cost, from old: NodeConfig, to new: NodeConfig) -> String? {
        for aspect in all where aspect.cost == cost && aspect.differs(from: old, to: new) {
            if let reason = aspect.reason(old, new) { return reason }
        }
        return nil
    }

    func guarded(by keeper: Guard) -> Self { changed { $0.guardedBy = keeper } }

    /// nodeup tries it, and takes it back if the machine fails.
    var tried: Self { guarded(by: .nodeup).goingBack }

    var goingBack: Self { changed { $0.goesBack = true } }

    var shared: Self { changed { $0.isShared = true } }

    private func changed(_ edit: (inout Self) -> Void) -> Self {
        var aspect = self
        edit(&aspect)
        return aspect
    }
}
