// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import Core

/// Combines two versions of a document that were made from the same base.
///
/// Maps and lists of named maps are merged part by part; any other list is one value.
package struct ThreeWayMerge {
    /// A field that both sides have changed, in different ways.
    package struct Conflict: Equatable {
        let path: SpecPath
        let base: JSONValue?
        let ours: JSONValue?
        let theirs: JSONValue?

        package var line: String {
            let texts = [base, theirs, ours].map { FieldChange.text($0, at: path) }
            return "\(path): was \(texts[0]), theirs is \(texts[1]), yours is \(texts[2])"
        }
    }

    /// The changes of both sides; ours where they conflict.
    package private(set) var merged = JSONValue.null
    package private(set) var conflicts: [Conflict] = []

    package init(base: JSONValue, ours: JSONValue, theirs: JSONValue) {
        merged = merge(base, ours, theirs, at: SpecPath()) ?? ours
    }

    private mutating func merge(
        _ base: JSONValue?,
        _ ours: JSONValue?,
        _ theirs: JSONValue?,
        at path: SpecPath
    ) -> JSONValue? {
        if ours == theirs || theirs == base { return ours }
        if ours == base { return theirs }
        let original = NamedParts(base)
        guard let mine = NamedParts(ours), let other = NamedParts(theirs), mine.isList == other.isList,
            base == nil || original?.isList == mine.isList
        else {
            conflicts.append(Conflict(path: path, base: base, ours: ours, theirs: theirs))
            return ours
        }
        var parts: [(String, JSONValue)] = []
        for name in mine.names(with: other) {
            let place = mine.path(of: name, below: path) ?? other.path(of: name, below: path) ?? path
            if let part = merge(original?[name], mine[name], other[name], at: place) { parts.append((name, part)) }
        }
        return mine.joining(parts)
    }
}
