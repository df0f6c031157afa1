// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// Fills parameters into a document that has been parsed, so that no value can change its structure.
///
/// The notation is described in `Documentation.docc/Catalogue.md`.
struct Interpolator {
    var parameters: JSONValue

    /// The document with its parameters; `nil` if its condition does not hold, or it needs a parameter that is not set.
    func filled(_ value: JSONValue?) -> JSONValue? {
        switch value {
        case .string(let text)?: return substituted(text)
        case .array(let elements)?:
            let filled = elements.flatMap { element -> [JSONValue] in
                guard let result = self.filled(element) else { return [] }
                return element.array == nil ? result.array ?? [result] : [result]
            }
            return filled.isEmpty && !elements.isEmpty ? .none : .array(filled)
        case .object(let members)?: return filled(members)
        default: return value
        }
    }

    private func filled(_ members: [String: JSONValue]) -> JSONValue? {
        if let condition = members["$if"]?.string, !holds(condition) { return filled(members["$else"]) }
        if let path = members["$each"]?.string {
            let pairs = value(at: path)?.object?.sorted { $0.key < $1.key }.map {
                ["key": .string($0), "value": $1] as JSONValue
            }
            let results = (pairs ?? value(at: path)?.array ?? []).compactMap { item in
                var inner = self
                inner.parameters["item"] = item
                return inner.filled(members["$then"])
            }
            return results.isEmpty ? .none : .array(results)
        }
        if let chosen = members["$then"] { return filled(chosen) }
        if let lines = members["$lines"] {
            return filled(lines)?.array.map { .string($0.compactMap(\.scalarText).map { $0 + "\n" }.joined()) }
        }
        if let variables = members["$env"] {
            return filled(variables)?.object.map { variables in
                .array(
                    variables.sorted { $0.key < $1.key }.map {
                        ["name": .string($0), "value": .string($1.scalarText ?? "")]
                    }
                )
            }
        }
        var result = filled(members["$merge"])?.object ?? [:]
        for (name, member) in members where !["$if", "$else", "$merge"].contains(name) { result[name] = filled(member) }
        return result.isEmpty && !members.isEmpty ? .none : .object(result)
    }

    private func substituted(_ text: String) -> JSONValue? {
        var (result, rest) = ("", text[...])
        while let start = rest.firstRange(of: "${"), let end = rest[start.upperBound...].firstIndex(of: "}") {
            guard let found = evaluated(rest[start.upperBound..<end]) else { return .none }
            if start.lowerBound == text.startIndex, text.index(after: end) == text.endIndex { return found }
            result += rest[..<start.lowerBound] + Self.text(of: found)
            rest = rest[text.index(after: end)...]
        }
        return .string(result + rest)
    }

    /// Parameters of which the first that is set counts, as in `a ?? b`, and then a filter.
    private func evaluated(_ expression: Substring) -> JSONValue? {
        let parts = expression.split(separator: " | ")
        guard let found = parts.first?.split(separator: " ?? ").lazy.compactMap({ value(at: $0) }).first else {
            return .none
        }
        switch parts.dropFirst().first {
        case "text": return .string(Self.text(of: found))
        case "json": return .string(Self.json(found, pretty: false))
        case "prettyJSON": return .string(Self.json(found, pretty: true))
        case "not": return .bool(found != .bool(true))
        default: return found
        }
    }

    /// A list is joined by commas, and so is a map, as `key=value`.
    private static func text(of value: JSONValue) -> String {
        let pairs = value.object?.sorted { $0.key < $1.key }.map { "\($0.key)=\(text(of: $0.value))" }
        return value.scalarText ?? (pairs ?? value.array?.map(text) ?? []).joined(separator: ",")
    }

    private static func json(_ value: JSONValue, pretty: Bool) -> String {
        String(decoding: (try? value.encoded(pretty: pretty)) ?? [], as: UTF8.self)
    }

    private func holds(_ condition: String) -> Bool {
        condition.split(separator: " || ").contains { $0.split(separator: " && ").allSatisfy(holds) }
    }

    private func holds(_ test: Substring) -> Bool {
        let words = test.split(separator: " ")
        guard words.count == 3 else {
            let found = value(at: test.drop { $0 == "!" }) ?? false
            return [false, 0, "", [], [:]].contains(found) == test.hasPrefix("!")
        }
        let found = value(at: words[0])?.scalarText
        switch words[1] {
        case "==": return found == String(words[2])
        case "!=": return found != String(words[2])
        case "<": return Int(found ?? "") ?? 0 < Int(words[2]) ?? 0
        default: return Int(found ?? "") ?? 0 >= Int(words[2]) ?? 0
        }
    }

    private func value(at path: some StringProtocol) -> JSONValue? { parameters.member(at: path) }
}

extension JSONValue {
    /// The value at a path such as `kubeDNS.nodeLocalDNS`; `nil` if it is missing or null.
    func member(at path: some StringProtocol) -> JSONValue? {
        var found = self
        for name in path.split(separator: ".") {
            guard let next = found[String(name)], next != .null else { return .none }
            found = next
        }
        return found
    }
}
