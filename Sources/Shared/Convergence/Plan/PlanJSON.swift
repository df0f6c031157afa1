// SPDX-License-Identifier: Apache-2.0
package import Core

/// The JSON form of ``Plan/json``.
struct PlanJSON: Encodable {
    struct Task: Encodable {
        var id: String
        var action: String
        var changes: [ChangeJSON]
        var failure: FailureJSON?
        var note: String?
    }

    var digest: String
    var total: Int
    var converged: Int
    /// The tasks that have not converged, and the objects that are left although the list no longer has them.
    var tasks: [Task]

    init(plan: Plan) {
        digest = plan.digest
        total = plan.entries.count
        converged = plan.entries.count { $0.action == .none }
        tasks = plan.entries.filter { $0.action != .none || $0.note != nil }.map { entry in
            Task(
                id: entry.id.name,
                action: entry.action.rawValue,
                changes: entry.changes.map(ChangeJSON.init),
                failure: entry.failure.map(FailureJSON.init),
                note: entry.note
            )
        }
    }
}

/// The JSON form of a change, with complete digests but without secrets.
struct ChangeJSON: Encodable {
    var field: String
    var from: String?
    var to: String?
    var diff: String?
    var note: String?

    init(_ change: Change) {
        diff = change.diff
        note = change.note
        field = change.field
        from = change.from?.full
        to = change.to?.full
    }
}

/// The JSON form of a failure.
package struct FailureJSON: Codable, Equatable, Sendable {
    package var kind: String
    package var code: String
    package var message: String
    package var hint: String?

    private enum CodingKeys: String, CodingKey {
        case kind = "class"
        case code
        case message
        case hint
    }

    package init(_ failure: Failure) {
        kind = failure.kind.rawValue
        code = failure.code
        message = failure.chain
        hint = failure.hint
    }
}
