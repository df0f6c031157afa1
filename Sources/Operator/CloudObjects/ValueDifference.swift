// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core

/// Says in short lines how two values differ, however long they are.
struct ValueDifference {
    /// How many characters the values of one line have at most.
    private static let width = 100

    /// Whether digests are the operator's own words.
    let keepsDigests: Bool

    /// The changes to show instead of one, of which there is at least one.
    func changes(for change: Change) -> [Change] {
        let field = Self.clipped(change.field)
        var old = change.from.map { Self.namingTexts(in: $0.description, as: "old") }
        var new = change.to.map { Self.namingTexts(in: $0.description, as: "new") }
        var lines: [Change] = []
        if let earlier = Self.launch(in: old), let later = Self.launch(in: new) {
            let names = Set(earlier.parts.keys).union(later.parts.keys).sorted()
            let parts: [String] = names.filter { earlier.parts[$0] != later.parts[$0] }
            lines = [Change("~", "what new machines are launched with: \(parts.joined(separator: ", "))")]
            old = earlier.rest
            new = later.rest
            if old == new { return lines }
        }
        var isJSON = false
        if case .json? = change.to ?? change.from { isJSON = true }
        if Self.fit(old, new) { return lines + [line(field, old, new, isJSON: isJSON)] }
        let (before, after) = (Self.document(old), Self.document(new))
        let areDocuments = (before == nil) == (old == nil) && (after == nil) == (new == nil)
        let found =
            areDocuments ? between(before, and: after, at: field) : members(of: field, old, new, isJSON: isJSON)
        return lines + (found.isEmpty ? [Change("~", "\(field), in its order or spelling")] : found)
    }

    /// The beginning of a long text.
    static func clipped(_ text: String) -> String { text.count > 160 ? "\(text.prefix(160))…" : text }

    private static func fit(_ old: String?, _ new: String?) -> Bool { (old?.count ?? 0) + (new?.count ?? 0) <= width }

    private func line(_ field: String, _ old: String?, _ new: String?, isJSON: Bool) -> Change {
        func shown(_ value: String) -> Change.Shown {
            let text = Self.clipped(
                keepsDigests ? value : value.replacing(/(?:sha256:)?[0-9a-f]{64,}/, with: "(digest)")
            )
            return isJSON ? .json(text) : .text(text)
        }
        let (before, after) = (old.map(shown), new.map(shown))
        return before == after ? Change("~", field) : Change(field, from: before, to: after)
    }

    /// The smallest parts in which two documents differ.
    private func between(_ old: JSONValue?, and new: JSONValue?, at path: String) -> [Change] {
        guard old != new else { return [] }
        let (before, after) = (old.map(Self.text), new.map(Self.text))
        let isShort = Self.fit(before, after)
        // What is absent is compared as if it were empty.
        let (first, second) = (old ?? Self.empty(like: new), new ?? Self.empty(like: old))
        if !isShort, let left = first.object, let right = second.object {
            return Set(left.keys).union(right.keys).sorted().flatMap { (key: String) -> [Change] in
                between(left[key], and: right[key], at: "\(path).\(key)")
            }
        }
        guard !isShort else { return [line(path, before, after, isJSON: true)] }
        guard let left = first.array, let right = second.array else {
            return members(of: path, before, after, isJSON: true)
        }
        let gone = left.indices.filter { !right.contains(left[$0]) }
        let come = right.indices.filter { !left.contains(right[$0]) }
        if gone.isEmpty, come.isEmpty { return [Change("~", "\(path), in its order")] }
        if gone.count == come.count, come.allSatisfy({ right[$0].object != nil }) {
            return zip(gone, come).flatMap { between(left[$0], and: right[$1], at: "\(path)[\($1)]") }
        }
        let removed: [Change] = gone.flatMap { between(left[$0], and: nil, at: "\(path)[\($0)]") }
        let added: [Change] = come.flatMap { between(nil, and: right[$0], at: "\(path)[\($0)]") }
        return removed + added
    }

    /// The members that only one of two lists has; a plan separates them by commas, or else by spaces.
    private func members(of field: String, _ old: String?, _ new: String?, isJSON: Bool) -> [Change] {
        var gone: [String] = old.map { [$0] } ?? []
        var come: [String] = new.map { [$0] } ?? []
        for separator in [", ", " "] where gone.count <= 1 && come.count <= 1 && !Self.fit(gone.first, come.first) {
            let left: [String] = gone.first?.split(separator: separator).map { String($0) } ?? []
            let right: [String] = come.first?.split(separator: separator).map { String($0) } ?? []
            // A quoted text that comes or goes as a whole is no list.
            if isJSON, left.isEmpty || right.isEmpty { break }
            gone = left.filter { !right.contains($0) }
            come = right.filter { !left.contains($0) }
        }
        if gone.count == 1, come.count == 1 {
            let shared = zip(gone[0], come[0]).prefix { $0 == $1 }.count
            let skipped = shared > 140 ? shared - 20 : 0
            let mark = skipped > 0 ? "…" : ""
            let before = mark + String(gone[0].dropFirst(skipped))
            let after = mark + String(come[0].dropFirst(skipped))
            let whole = line(field, before, after, isJSON: isJSON)
            if Self.fit(whole.from?.description, whole.to?.description) { return [whole] }
            gone = [before]
            come = [after]
        }
        let removed: [Change] = gone.map { line(field, $0, nil, isJSON: isJSON) }
        let added: [Change] = come.map { line(field, nil, $0, isJSON: isJSON) }
        return removed + added
    }

    private static func document(_ text: String?) -> JSONValue? {
        guard let text, text.hasPrefix("{") || text.hasPrefix("[") else { return nil }
        return try? JSONValue(parsing: Array(text.utf8))
    }

    private static func empty(like other: JSONValue?) -> JSONValue {
        other?.array == nil ? JSONValue.object([:]) : JSONValue.array([])
    }

    private static func text(_ value: JSONValue) -> String {
        String(decoding: (try? value.encoded(pretty: false)) ?? [], as: UTF8.self)
    }

    /// The value with words in place of what ``AttributeValue/file(_:)`` shows.
    private static func namingTexts(in value: String, as age: String) -> String {
        value.replacing(/[0-9]+ bytes, SHA-256 [0-9a-f]+/, with: "(\(age) text)")
    }

    /// The digests of what machines are launched from, if they are among some tags, and the other tags.
    private static func launch(in tags: String?) -> (parts: [String: String], rest: String?)? {
        // The pattern alone would take quadratic time on a policy, which has no spaces.
        guard let tags, tags.contains("launched-from="),
            let tag = tags.firstMatch(of: /[^ ]*launched-from=(\{[^}]*\}|[^,]*)/)
        else { return nil }
        var parts: [String: String] = [:]
        for pair in String(tag.output.1).matches(of: /([A-Za-z][A-Za-z \-]*)"?[=:]"?([^ ",}]+)/) {
            parts[String(pair.output.1).replacing("-", with: " ")] = String(pair.output.2)
        }
        var rest = tags
        rest.removeSubrange(tag.range)
        let others: [Substring] = rest.split(separator: ", ")
        return (parts, others.isEmpty ? nil : others.joined(separator: ", "))
    }
}
