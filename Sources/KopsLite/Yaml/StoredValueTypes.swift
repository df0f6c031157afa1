// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// Keeps the values of charts that an earlier release has stored as text, although helm reads them in another way.
///
/// Otherwise an upgrade of kopslite alone would change what a chart gets from the same file.
struct StoredValueTypes {
    private(set) var warnings: [SpecProblem] = []

    /// A cluster's document, given how it reads with its values taken literally, and what the store has.
    mutating func keep(in document: JSONValue, literal: JSONValue, stored: JSONValue) -> JSONValue {
        var document = document
        for list in ["addons", "addonOverrides"] {
            guard var entries = document["spec"]?[list]?.array else { continue }
            for (index, entry) in entries.enumerated() {
                let former = stored["spec"]?[list]?.array?.first { Self.name(of: $0) == Self.name(of: entry) }
                guard let values = entry["values"], let text = literal["spec"]?[list]?[index]?["values"] else {
                    continue
                }
                let path = SpecPath("spec", list).index(index).key("values")
                entries[index]["values"] = keep(values, literal: text, stored: former?["values"], at: path)
            }
            document["spec"]?[list] = .array(entries)
        }
        return document
    }

    private mutating func keep(
        _ value: JSONValue,
        literal: JSONValue,
        stored: JSONValue?,
        at path: SpecPath
    ) -> JSONValue {
        guard value != literal, let stored else { return value }
        if let elements = value.array, let texts = literal.array {
            return .array(
                zip(elements, texts).enumerated().map {
                    keep($1.0, literal: $1.1, stored: stored[$0], at: path.index($0))
                }
            )
        }
        guard var members = value.object, let texts = literal.object else {
            guard stored == literal else { return value }
            warn(at: path, ofText: literal.scalarText ?? "", readAs: value.scalarText ?? "")
            return literal
        }
        for (key, text) in texts.sorted(by: { $0.key < $1.key }) {
            // helm reads a key such as `on` as a Boolean too.
            let flag = "\(["y", "yes", "on", "true"].contains(key.lowercased()))"
            if value[key] == nil, stored[key] != nil {
                warn(at: path.key(key), ofText: key, readAs: flag)
                if texts[flag] == nil { members[flag] = nil }
                members[key] = text
            }
            guard let member = members[key] else { continue }
            members[key] = keep(member, literal: text, stored: stored[key], at: path.key(key))
        }
        return .object(members)
    }

    private mutating func warn(at path: SpecPath, ofText text: String, readAs other: String) {
        let message = "stays the text \"\(text)\", as it is stored, although helm reads it as \(other)"
        warnings.append(SpecProblem(path, message, remedy: "put it in quotes, or write \(other)"))
    }

    private static func name(of entry: JSONValue) -> String? { (entry["name"] ?? entry["chart"])?.string }
}
