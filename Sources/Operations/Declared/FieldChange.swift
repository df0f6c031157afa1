// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// A field that differs between two versions of a document.
struct FieldChange: Equatable {
    let path: SpecPath
    /// `nil` if the field is added.
    let old: JSONValue?
    /// `nil` if the field is removed.
    let new: JSONValue?

    /// The smallest fields that differ.
    static func between(_ old: JSONValue?, and new: JSONValue?, at path: SpecPath = SpecPath()) -> [Self] {
        guard old != new else { return [] }
        let (before, after) = (NamedParts(old), NamedParts(new))
        guard let parts = after ?? before, areComparable(old, new) else {
            return [Self(path: path, old: old, new: new)]
        }
        return parts.names(with: before).flatMap { name in
            let place = parts.path(of: name, below: path) ?? before?.path(of: name, below: path) ?? path
            return between(before?[name], and: after?[name], at: place)
        }
    }

    /// Whether comparing their parts shows the whole difference, which it does not for a new order or an empty map.
    private static func areComparable(_ old: JSONValue?, _ new: JSONValue?) -> Bool {
        guard let old, let new else { return NamedParts(old ?? new)?.names.isEmpty == false }
        guard let before = NamedParts(old), let after = NamedParts(new) else { return false }
        return before.isList == after.isList
            && before.names.filter { after[$0] != nil } == after.names.filter { before[$0] != nil }
    }

    /// The change in one line; in a text of several lines, also those that differ.
    var lines: [String] {
        let path = path.description.onOneLine
        guard let old else { return ["+ \(path): \(Self.text(new))"] }
        guard let new else { return ["- \(path): \(Self.text(old))"] }
        guard let before = old.string, let after = new.string, (before + after).contains("\n") else {
            return ["~ \(path): \(Self.text(old)) -> \(Self.text(new))"]
        }
        return ["~ \(path):"] + UpdatePlan.difference(from: before, to: after).map { "    \($0)" }
    }

    /// A value in one line of JSON.
    static func text(_ value: JSONValue?) -> String {
        guard let bytes = try? value?.encoded(pretty: false) else { return "not set" }
        return String(decoding: bytes, as: UTF8.self)
    }
}
