// SPDX-License-Identifier: Apache-2.0
package import Core

/// An object in a specification.
///
/// A single list of fields is used for decoding and encoding, so they cannot diverge.
package protocol FieldObject: SpecValue {
    init()
    /// Visits every supported field once.
    mutating func walk(_ fields: inout FieldWalker)
    /// Whether a field that the walk leaves over has a meaning elsewhere, and so is no misspelling.
    static func isForeign(_ name: String, at path: SpecPath) -> Bool
}

extension FieldObject {
    package static var shape: String { "a map" }

    package static func isForeign(_ name: String, at path: SpecPath) -> Bool { false }

    /// Returns whatever could be decoded, even if there are problems; `nil` only if the value is not a map.
    package static func decoded(from value: JSONValue, at path: SpecPath, into problems: inout [SpecProblem]) -> Self? {
        guard case .object(let members) = value else {
            problems.append(SpecProblem(path, mustBe: "a map", found: value.shape))
            return nil
        }
        var fields = FieldWalker(reading: members, at: path)
        var result = Self()
        result.walk(&fields)
        fields.rejectUnknownFields(isForeign: isForeign)
        problems += fields.problems
        return result
    }

    package var encoded: JSONValue {
        var fields = FieldWalker()
        var copy = self
        copy.walk(&fields)
        return .object(fields.members)
    }
}

/// Visits the fields of an object to decode or encode them.
///
/// A `null` counts as absent, as in Kubernetes.
package struct FieldWalker {
    private let isReading: Bool
    private let path: SpecPath
    private var known: [String] = []
    /// When decoding, the fields not visited yet; when encoding, the fields so far.
    private(set) var members: [String: JSONValue]
    package private(set) var problems: [SpecProblem] = []
    /// The remedy for fields of kops that are not supported here.
    package var remedy = "remove it"

    init() {
        self.isReading = false
        self.path = SpecPath()
        self.members = [:]
    }

    package init(reading members: [String: JSONValue], at path: SpecPath) {
        self.isReading = true
        self.path = path
        self.members = members.filter { $0.value != .null }
    }

    package mutating func field<Value: SpecValue>(_ name: String, _ value: inout Value?) {
        if isReading {
            value = claim(name)
        } else {
            members[name] = value?.encoded
        }
    }

    package mutating func required<Value: SpecValue>(_ name: String, _ value: inout Value, remedy: String? = nil) {
        guard isReading else {
            members[name] = value.encoded
            return
        }
        if members[name] == nil {
            known.append(name)
            problems.append(SpecProblem(path.key(name), "is missing", remedy: remedy))
        } else if let found: Value = claim(name) {
            value = found
        }
    }

    /// A field that keeps its value if it is absent, and is always written.
    package mutating func defaulted<Value: SpecValue>(_ name: String, _ value: inout Value) {
        var stated: Value? = value
        field(name, &stated)
        value = stated ?? value
    }

    /// A list that is omitted when empty.
    package mutating func field<Element: SpecValue>(_ name: String, _ value: inout [Element]) {
        var optional: [Element]? = value.isEmpty ? nil : value
        field(name, &optional)
        value = optional ?? []
    }

    /// A map that is omitted when empty.
    package mutating func field<Element: SpecValue>(_ name: String, _ value: inout [String: Element]) {
        var optional: [String: Element]? = value.isEmpty ? nil : value
        field(name, &optional)
        value = optional ?? [:]
    }

    /// Fields of kops that are not supported here, with a specific remedy.
    package mutating func refuse(_ names: String..., remedy: String) {
        guard isReading else { return }
        for name in names where members.removeValue(forKey: name) != nil {
            problems.append(SpecProblem.unsupported(path.key(name), "is not supported", remedy: remedy))
        }
    }

    /// Refuses a field that has been visited, for its value.
    package mutating func reject(_ name: String, remedy: String) {
        problems.append(SpecProblem.unsupported(path.key(name), "is not supported", remedy: remedy))
    }

    /// Reports every field that was not visited.
    package mutating func rejectUnknownFields(isForeign: (String, SpecPath) -> Bool) {
        for name in members.keys.sorted() {
            let path = path.key(name)
            problems.append(
                isForeign(name, path)
                    ? SpecProblem.unsupported(path, "is not supported", remedy: remedy)
                    : SpecProblem.unknown(name, among: known, at: path)
            )
        }
    }

    /// A map with a reader of its own; an empty one is not written.
    package mutating func field<Element>(
        _ name: String,
        _ value: inout [String: Element],
        encode: (Element) -> JSONValue,
        decode: (JSONValue, SpecPath, inout [SpecProblem]) -> [String: Element]
    ) {
        if !isReading {
            if !value.isEmpty { members[name] = .object(value.mapValues(encode)) }
            return
        }
        known.append(name)
        guard let found = members.removeValue(forKey: name) else { return }
        value = decode(found, path.key(name), &problems)
    }

    /// A field that can be stated but not changed: if present, it must have one of the values.
    ///
    /// - Note: Only the first value is written, and only if `written` is set, as for fields that kops always shows.
    package mutating func fixed(_ name: String, _ values: JSONValue..., written: Bool = false) {
        guard isReading else {
            // Not `written ? value : nil`, where the nil literal could become a JSON null.
            if written { members[name] = values[0] }
            return
        }
        known.append(name)
        guard let found = members.removeValue(forKey: name), !values.contains(found) else { return }
        let wanted = values.map(\.text).joined(separator: " or ")
        problems.append(SpecProblem(path.key(name), mustBe: wanted, found: found.shape))
    }

    private mutating func claim<Value: SpecValue>(_ name: String) -> Value? {
        known.append(name)
        guard let found = members.removeValue(forKey: name) else { return nil }
        return Value.decoded(from: found, at: path.key(name), into: &problems)
    }
}

extension JSONValue {
    /// A scalar as written in a document.
    fileprivate var text: String {
        if case .string(let text) = self { "\"\(text)\"" } else { scalarText ?? shape }
    }
}
