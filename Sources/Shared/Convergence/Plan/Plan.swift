// SPDX-License-Identifier: Apache-2.0
public import Core
import FoundationEssentials

/// What a run would change, determined without changing anything.
public struct Plan: Sendable {
    /// What will happen to one task's object.
    public enum Action: String, Sendable, Codable {
        /// It is as declared.
        case none
        case create
        case change
        case remove
        /// Only a person can decide; ``Entry/failure`` explains what.
        case fail
    }

    /// One task in a plan.
    public struct Entry: Sendable {
        /// The task.
        public let id: TaskID
        /// What will happen.
        public let action: Action
        /// The changes, in the order in which they will be applied.
        public let changes: [Change]
        /// Why it cannot be planned; `nil` unless the action is ``Action/fail``.
        public let failure: Failure?
        /// Why the object is left as it is, although its list no longer has it; `nil` for all others.
        public let note: String?

        package init(id: TaskID, action: Action, changes: [Change], failure: Failure?, note: String? = nil) {
            (self.id, self.action, self.changes, self.failure, self.note) = (id, action, changes, failure, note)
        }
    }

    /// Every task in the graph's order, whether converged or not.
    public let entries: [Entry]

    package init(entries: [Entry]) { self.entries = entries }

    /// Whether everything is as declared.
    public var isEmpty: Bool { entries.allSatisfy { $0.action == .none } }
    /// The tasks that cannot be planned.
    public var failures: [Entry] { entries.filter { $0.failure != nil } }

    /// The plan for people: the tasks that have not converged with their changes, a summary, and the digest to approve.
    public var text: String {
        entries.map(\.text).joined() + summary + (isEmpty ? "\n" : "\ndigest \(digest)\n")
    }

    /// The summary, such as `61 tasks: 58 unchanged, 1 to create, 2 to change`.
    public var summary: String {
        let parts = [
            (Action.none, "unchanged"), (.create, "to create"), (.change, "to change"), (.remove, "to remove"),
            (.fail, "blocked"),
        ]
        let counted = parts.map { action, words in (entries.count { $0.action == action }, words) }
        return Count.tasks(entries.count, counted)
    }

    /// The plan for programs: one JSON document with sorted keys, the same bytes for the same plan.
    ///
    /// - Throws: `EncodingError`, which should never happen.
    public func json() throws -> String { try JSONText.of(PlanJSON(plan: self)) }

    /// The SHA-256 of all changes and failures in this plan, as 64 hex digits, by which it is approved.
    public var digest: String {
        var parts: [String] = []
        for entry in entries where entry.action != .none {
            parts += [entry.id.name, entry.action.rawValue]
            for change in entry.changes { parts += [change.field, change.from?.full ?? "", change.to?.full ?? ""] }
            if let failure = entry.failure { parts += [failure.code, failure.chain] }
        }
        // Length prefixes keep different plans from producing the same text.
        return parts.map { "\($0.utf8.count):\($0)" }.joined().utf8.sha256
    }

    /// Throws `plan-outdated` unless this is the plan that was approved by its digest.
    package func require(digest expected: String) throws(Failure) {
        guard digest != expected else { return }
        throw Failure(
            .permanent,
            code: "plan-outdated",
            "the plan has changed since it was approved: its digest is \(digest), not \(expected)",
            hint: "review a new plan and approve its digest; nothing has been changed"
        )
    }
}

extension Plan.Entry {
    fileprivate var text: String {
        let sign =
            switch action {
            case .none: note == nil ? "" : "="
            case .create: "+"
            case .change: "~"
            case .remove: "-"
            case .fail: "!"
            }
        guard !sign.isEmpty else { return "" }
        var lines = ["\(sign) \(id)"] + changes.flatMap(\.lines).map { "    \($0)" }
        if let failure { lines += failure.lines.map { "    \($0)" } }
        if let note { lines.append("    \(note)") }
        return lines.joined(separator: "\n") + "\n"
    }
}

extension Failure {
    /// The failure as printed in a plan or report.
    var lines: [String] {
        ["! \(code): \(chain)"] + (hint.map { ["  hint: \($0)"] } ?? [])
    }
}

/// Encodes JSON with sorted keys.
enum JSONText {
    static func of(_ value: some Encodable) throws -> String {
        let encoder = JSONEncoder.sorted(pretty: true)
        encoder.dateEncodingStrategy = .iso8601
        return String(decoding: try encoder.encode(value), as: UTF8.self) + "\n"
    }
}
