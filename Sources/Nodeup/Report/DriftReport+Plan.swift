// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeTasks
import StateStore

extension DriftReport {
    /// The differences that a plan found on its machine.
    ///
    /// - Throws: `EncodingError`, which no known plan causes.
    init(_ plan: Plan, for inputs: NodeInputs, checked: Date) throws {
        let differences = plan.entries.compactMap(Difference.init)
        self.init(
            instance: inputs.boot.instance,
            instanceGroup: inputs.config.instanceGroup,
            role: inputs.config.role,
            generation: inputs.followed.number,
            checked: checked,
            total: plan.entries.count,
            digest: try Self.digest(of: differences),
            differences: differences
        )
    }

    /// The digest of the differences, regardless of their order.
    ///
    /// Only the code of a failure counts: its message may name the machine, and two machines with the same fault have
    /// the same drift.
    static func digest(of differences: [Difference]) throws -> String {
        let sorted = differences.sorted { $0.id < $1.id }.map { difference in
            var difference = difference
            difference.failure = difference.failure.map { AgentFailure(code: $0.code, message: "") }
            return difference
        }
        return try JSONEncoder.sorted().encode(sorted).sha256
    }
}

extension DriftReport.Difference {
    /// The difference for one task; `nil` if there is none.
    init?(_ entry: Plan.Entry) {
        let action: DriftReport.Action
        switch entry.action {
        case .none: return nil
        case .create: action = .create
        case .change: action = .change
        case .remove: action = .remove
        case .fail: action = .fail
        }
        self.init(
            id: entry.id.name,
            action: action,
            changes: entry.changes.map(\.description),
            failure: entry.failure.map(AgentFailure.init)
        )
    }
}
