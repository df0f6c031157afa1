// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// Finds the mistakes in a document of the catalogue, in all its branches.
///
/// Filling it in would not show them, since a parameter that is misspelt looks like one that is not set.
struct NotationCheck {
    /// Those of ``Interpolator``, and those that a strategic merge patch has.
    private static let directives: Set<String> = [
        "$if", "$then", "$else", "$each", "$env", "$lines", "$merge", "$patch",
    ]

    /// Those of a pair of a map, of a group in `scaling`, and of the objects in lists of settings.
    private static let itemMembers: Set<String> = ["key", "value", "name", "min", "max", "arn", "username", "groups"]

    /// Every parameter that there is, with any value; those below `spec` are known from kops' schema.
    var parameters: JSONValue
    private var hasItem = false

    init(parameters: JSONValue) { self.parameters = parameters }

    func faults(in value: JSONValue) -> [String] {
        switch value {
        case .string(let text): faults(inText: text)
        case .array(let elements): elements.flatMap(faults)
        case .object(let members):
            members.sorted { $0.key < $1.key }.flatMap { faults(inMember: $0.key, $0.value, beside: members) }
        default: []
        }
    }

    private func faults(inMember name: String, _ value: JSONValue, beside members: [String: JSONValue]) -> [String] {
        if name.hasPrefix("$"), !Self.directives.contains(name) { return ["there is no directive \(name)"] }
        switch name {
        case "$if":
            do {
                return try Condition(value.string ?? "").alternatives.joined().flatMap { faults(inPath: $0.path) }
            } catch {
                return ["\(error)"]
            }
        case "$each": return faults(inPath: (value.string ?? "")[...])
        case "$else" where members["$if"] == .none: return ["$else has no $if"]
        case "$then" where members["$if"] == .none && members["$each"] == .none: return ["$then has no $if or $each"]
        default:
            var inner = self
            inner.hasItem = hasItem || name == "$then" && members["$each"] != .none
            return inner.faults(in: value)
        }
    }

    private func faults(inText text: String) -> [String] {
        guard text.utf8.contains(UInt8(ascii: "$")) else { return [] }
        var found: [String] = []
        var rest = text[...]
        while let (range, content) = Placeholder.first(in: rest) {
            do {
                found += try Placeholder(content).paths.flatMap(faults(inPath:))
            } catch {
                found.append("\(error)")
            }
            rest = rest[range.upperBound...]
        }
        return rest.contains("${") ? found + ["\(rest) has no closing brace"] : found
    }

    private func faults(inPath path: Substring) -> [String] {
        exists(path.split(separator: ".").map(String.init)) ? [] : ["there is no parameter \(path)"]
    }

    private func exists(_ path: [String]) -> Bool {
        switch path.first {
        case nil: return false
        case "item": return hasItem && path.count <= 2 && path.dropFirst().allSatisfy(Self.itemMembers.contains)
        case "index": return hasItem && path.count == 1
        case "spec":
            var type: String? = "cluster"
            for name in path.dropFirst() { type = type.flatMap { Schema.kops.types[$0]?[name]?.type } }
            return type != nil
        default:
            var found: JSONValue? = parameters
            for name in path { found = found?.object?[name] }
            return found != .none
        }
    }
}
