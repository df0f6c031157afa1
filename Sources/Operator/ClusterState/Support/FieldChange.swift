// SPDX-License-Identifier: Apache-2.0
import CloudObjects
package import ClusterAPI
package import Convergence
package import Core
import Foundation

/// A field that differs between two versions of a document.
package struct FieldChange: Equatable {
    package let path: SpecPath
    /// `nil` if the field is added.
    package let old: JSONValue?
    /// `nil` if the field is removed.
    package let new: JSONValue?

    /// The smallest fields that differ.
    package static func between(_ old: JSONValue?, and new: JSONValue?, at path: SpecPath = SpecPath()) -> [Self] {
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

    /// The change as a plan shows it; of a text of several lines, only those that differ.
    package var change: Change {
        let name = path.description.onOneLine
        let old = self.old.map { ChartSecrets.hidden(in: $0, below: path.names) }
        let new = self.new.map { ChartSecrets.hidden(in: $0, below: path.names) }
        if let before = old?.string, let after = new?.string, (before + after).contains("\n") {
            return Change("~", "\(name):", parts: Self.difference(from: before, to: after))
        }
        return Change(name, from: old.map { .json(Self.text($0)) }, to: new.map { .json(Self.text($0)) })
    }

    /// The lines that differ between two texts, without context; removed lines come before added ones.
    private static func difference(from old: String, to new: String) -> [Change] {
        let before = old.split(separator: "\n", omittingEmptySubsequences: false)
        let after = new.split(separator: "\n", omittingEmptySubsequences: false)
        guard before.count + after.count <= 500 else { return roughDifference(from: before, to: after) }
        let edits = after.difference(from: before).map { edit -> (place: Int, sign: String, line: Substring) in
            switch edit {
            case .remove(let offset, let line, _): (2 * offset, "-", line)
            case .insert(let offset, let line, _): (2 * offset + 1, "+", line)
            }
        }
        return edits.sorted { $0.place < $1.place }.map {
            Change($0.sign, $0.line.trimmingCharacters(in: .whitespaces))
        }
    }

    /// The same in linear time, since the shortest difference takes quadratic time; it is longer where lines have moved.
    private static func roughDifference(from before: [Substring], to after: [Substring]) -> [Change] {
        var (old, new) = (before[...], after[...])
        // How much more often the rest of the old text has each line than the rest of the new one.
        var surplus: [Substring: Int] = [:]
        for line in before { surplus[line, default: 0] += 1 }
        for line in after { surplus[line, default: 0] -= 1 }
        var changes: [Change] = []
        while let line = old.first ?? new.first {
            if old.first == new.first {
                (old, new) = (old.dropFirst(), new.dropFirst())
            } else if let added = new.first,
                old.isEmpty || surplus[line, default: 0] <= 0 && surplus[added, default: 0] < 0
            {
                surplus[added, default: 0] += 1
                changes.append(Change("+", new.removeFirst().trimmingCharacters(in: .whitespaces)))
            } else {
                surplus[line, default: 0] -= 1
                changes.append(Change("-", old.removeFirst().trimmingCharacters(in: .whitespaces)))
            }
        }
        return changes
    }

    /// A spec's value as a message may show it.
    package static func text(_ value: JSONValue?, at path: SpecPath) -> String {
        text(value.map { ChartSecrets.hidden(in: $0, below: path.names) })
    }

    /// A value in one line of JSON.
    package static func text(_ value: JSONValue?) -> String {
        guard let bytes = try? value?.encoded(pretty: false) else { return "not set" }
        return String(decoding: bytes, as: UTF8.self)
    }
}
