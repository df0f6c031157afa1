// SPDX-License-Identifier: Apache-2.0
import Catalogue
import ClusterAPI
import Core
import Foundation

/// The passwords among the values of charts, which no plan shows, since plans end up in the logs of pipelines.
struct ChartSecrets {
    /// The lists of a cluster's spec whose entries have `values`.
    private static let fields = ["addons", "addonOverrides"]

    private let texts: Set<String>
    /// How a chart may write those that are long enough to be told from other text, the longest first.
    private let spellings: [String]

    /// Those of some versions of a cluster's spec.
    init(in specs: [JSONValue]) {
        let entries = specs.flatMap { spec in Self.fields.flatMap { spec["spec"]?[$0]?.array ?? [] } }
        self.init(entries.flatMap { ChartValues.secrets(in: $0["values"] ?? .null) })
    }

    private init(_ secrets: [String]) {
        texts = Set(secrets).subtracting([""])
        let all = texts.filter { $0.count >= 4 }.flatMap { text in
            let lines = text.split(whereSeparator: \.isNewline).map { $0.trimmingCharacters(in: .whitespaces) }
            let quoted = String(FieldChange.text(.string(text)).dropFirst().dropLast())
            // helm's toJson also escapes what means something in HTML.
            let escaped = quoted.replacing("&", with: #"\u0026"#).replacing("<", with: #"\u003c"#)
                .replacing(">", with: #"\u003e"#)
            return lines.filter { $0.count >= 4 }
                + [text, quoted, escaped, PercentEncoding.encode(text), Data(text.utf8).base64EncodedString()]
        }
        spellings = Set(all).sorted { ($0.count, $0) > ($1.count, $1) }
    }

    /// A change of an object that a chart has rendered, without them.
    func hidden(in change: FieldChange) -> FieldChange {
        FieldChange(path: change.path, old: change.old.map(hidden), new: change.new.map(hidden))
    }

    /// A part of a cluster's spec without them.
    static func hidden(in value: JSONValue, below names: [String]) -> JSONValue {
        guard fields.contains(where: { ["spec", $0].starts(with: names.prefix(2)) }) else { return value }
        if names.contains("values") {
            // The name of a variable is not at hand if only its value changes.
            let key = names.last == "value" ? "password" : names.last ?? ""
            return Self(ChartValues.secrets(in: value, below: key)).hidden(value)
        }
        if let elements = value.array { return .array(elements.map { hidden(in: $0, below: names) }) }
        if let members = value.object {
            return .object(members.reduce(into: [:]) { $0[$1.key] = hidden(in: $1.value, below: names + [$1.key]) })
        }
        return value
    }

    private func hidden(_ value: JSONValue) -> JSONValue {
        if let elements = value.array { return .array(elements.map(hidden)) }
        if let members = value.object { return .object(members.mapValues(hidden)) }
        // A template that does not quote a password makes a number of it.
        if value.scalarText.map(texts.contains) == true { return .string(Secrets.mask) }
        guard let text = value.string else { return value }
        return .string(spellings.reduce(text) { $0.replacing($1, with: Secrets.mask) })
    }
}
