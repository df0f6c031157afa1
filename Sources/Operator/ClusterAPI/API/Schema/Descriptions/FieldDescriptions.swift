// SPDX-License-Identifier: Apache-2.0

/// What a supported field does, and what holds while it is not set.
package struct FieldDescription: Sendable, Equatable {
    package let sentence: String
    /// A value in backticks, a phrase, `none` or `required`.
    package let standard: String

    /// The default, if it is one value.
    package var literal: String? {
        standard.hasPrefix("`") && standard.hasSuffix("`") ? String(standard.dropFirst().dropLast()) : nil
    }
}

/// The table of the supported fields, from which `explain`, the reference and the JSON Schema are made.
///
/// A line that is not indented names types of ``Schema``. Each indented line below it describes a field of all of them, as
/// `NAME = DEFAULT # SENTENCE`. A row without a default has the one that follows the types after `=`, or else none.
enum FieldDescriptions {
    /// Each is keyed by `TYPE.FIELD`.
    static let rows: [(key: String, description: FieldDescription)] = [
        ClusterDescriptions.rows, GroupDescriptions.rows, CloudDescriptions.rows, AddonDescriptions.rows,
        NetworkDescriptions.rows, KubeletDescriptions.rows, ControlPlaneDescriptions.rows,
    ].flatMap { parsed($0) }

    static let all: [String: FieldDescription] = rows.reduce(into: [:]) { $0[$1.key] = $1.description }

    private static func parsed(_ text: String) -> [(key: String, description: FieldDescription)] {
        var rows: [(key: String, description: FieldDescription)] = []
        var types: [Substring] = []
        var fallback = "none"
        for line in text.split(separator: "\n") {
            let halves = line.split(separator: " # ")
            let head = halves[0].split(separator: " = ")
            let names: [Substring] = head[0].split(separator: " ")
            let stated: String? = head.count > 1 ? String(head[1]) : nil
            guard line.hasPrefix(" ") else {
                types = names
                fallback = stated ?? "none"
                continue
            }
            let sentence: String = halves.dropFirst().joined(separator: " # ")
            let description = FieldDescription(sentence: sentence, standard: stated ?? fallback)
            for type in types { rows.append((key: "\(type).\(names[0])", description: description)) }
        }
        return rows
    }
}
