// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core

extension PlanEntry {
    /// The entry for people: one line for a new object, and of a changed one only what differs.
    ///
    /// Its notes stay. It is only for showing, since it is not what an approval compares.
    package var abridged: PlanEntry {
        var entry = self
        guard action == .create else {
            // The cause comes before what follows from it.
            let ordered =
                changes.filter { $0.field.hasPrefix("spec/") } + changes.filter { !$0.field.hasPrefix("spec/") }
            entry.changes = ordered.flatMap { Abridgement.changes(for: $0, isOwn: false) }
            return entry
        }
        entry.changes = []
        guard !name.isEmpty else { return entry }
        let asides = notes.filter { $0.count <= 60 && !$0.hasPrefix("warning") && !$0.hasPrefix("!") }
        let values: [String] = changes.compactMap(Abridgement.fact)
        let facts: [String] = Array(values.prefix(3)) + asides.filter { !$0.isEmpty }
        entry.notes.removeAll { asides.contains($0) }
        if !facts.isEmpty { entry.name += "  (\(facts.joined(separator: ", ")))" }
        return entry
    }
}

/// Shortens the changes of a plan.
private enum Abridgement {
    /// How many values are shown of one attribute, or of one object that follows from the specs.
    private static let limit = 12

    /// What a new object's line says of an attribute, such as `size 20 GiB`; `nil` for most.
    static func fact(_ change: Change) -> String? {
        guard case .text(let value)? = change.to, (1...24).contains(value.count), value != "none",
            ["size", "type", "cidr", "cidr_range"].contains(where: { change.field.hasSuffix($0) })
        else { return nil }
        return "\(change.field) \(value)"
    }

    /// `isOwn` is for what the operator has written, of which nothing is left out.
    static func changes(for change: Change, isOwn: Bool) -> [Change] {
        guard !hasValue(change) else {
            var lines = ValueDifference(keepsDigests: isOwn).changes(for: change)
            if !isOwn { lines = limited(lines) { _ in true } }
            if !lines.isEmpty { lines[lines.count - 1].note = change.note }
            return lines
        }
        let isSpec = isOwn || change.field.hasPrefix("spec/")
        // The objects of a new add-on are new objects too.
        let isOneLine = change.sign == "+" && !change.field.hasPrefix("addons/")
        let parts: [Change] = isOneLine ? [] : change.parts.flatMap { changes(for: $0, isOwn: isSpec) }
        var shown = Change(
            change.sign,
            ValueDifference.clipped(change.field),
            parts: isSpec ? parts : limited(parts, counting: hasValue)
        )
        shown.note = change.note
        return [shown]
    }

    /// A change without a value names an object that comes or goes, or pods that restart.
    private static func hasValue(_ change: Change) -> Bool {
        guard let value = change.to ?? change.from else { return false }
        return value != .omitted
    }

    private static func isURL(_ change: Change) -> Bool {
        guard case .text(let value)? = change.to ?? change.from else { return false }
        return value.contains("://")
    }

    private static func limited(_ changes: [Change], counting isCounted: (Change) -> Bool) -> [Change] {
        let counted = changes.indices.filter { isCounted(changes[$0]) }
        // With another repository, every file has another URL.
        let surplus = Set(counted.dropFirst(limit)).union(counted.filter { isURL(changes[$0]) }.dropFirst(1))
        guard surplus.count > 1 else { return changes }
        let kept: [Change] = changes.indices.filter { !surplus.contains($0) }.map { changes[$0] }
        return kept + [Change("~", "and \(surplus.count) more values")]
    }
}
