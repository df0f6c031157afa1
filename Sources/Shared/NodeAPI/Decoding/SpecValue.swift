// SPDX-License-Identifier: Apache-2.0
package import Core

package protocol SpecValue: Sendable, Equatable {
    /// The expected form, such as `text`, for error messages.
    static var shape: String { get }
    /// Decodes a value; returns `nil` after adding at least one problem.
    static func decoded(from value: JSONValue, at path: SpecPath, into problems: inout [SpecProblem]) -> Self?
    /// The value as written in a document.
    var encoded: JSONValue { get }
}

/// A value that is written as text, such as a version.
package protocol SpecText: SpecValue, CustomStringConvertible {
    /// Parses the text; `nil` if it does not have the expected form.
    init?(_ text: String)
}

extension SpecText {
    package static func decoded(from value: JSONValue, at path: SpecPath, into problems: inout [SpecProblem]) -> Self? {
        guard let text = String.decoded(from: value, at: path, into: &problems) else { return nil }
        guard let result = Self(text) else {
            problems.append(SpecProblem(path, value: text, isNot: shape))
            return nil
        }
        return result
    }

    package var encoded: JSONValue { .string(description) }
}

extension String: SpecValue {
    package static var shape: String { "text" }

    package static func decoded(from value: JSONValue, at path: SpecPath, into problems: inout [SpecProblem]) -> Self? {
        // Any scalar is accepted as text, like in kops.
        if let text = value.scalarText { return text }
        problems.append(SpecProblem(path, mustBe: "text", found: value.shape))
        return nil
    }

    package var encoded: JSONValue { .string(self) }
}

extension Int: SpecValue {
    package static var shape: String { "a whole number" }

    package static func decoded(from value: JSONValue, at path: SpecPath, into problems: inout [SpecProblem]) -> Self? {
        guard case .int(let number) = value else {
            problems.append(SpecProblem(path, mustBe: "a whole number", found: value.shape))
            return nil
        }
        return number
    }

    package var encoded: JSONValue { .int(self) }
}

extension Bool: SpecValue {
    package static var shape: String { "true or false" }

    package static func decoded(from value: JSONValue, at path: SpecPath, into problems: inout [SpecProblem]) -> Self? {
        guard case .bool(let flag) = value else {
            problems.append(SpecProblem(path, mustBe: "true or false", found: value.shape))
            return nil
        }
        return flag
    }

    package var encoded: JSONValue { .bool(self) }
}

extension Array: SpecValue where Element: SpecValue {
    package static var shape: String { "a list" }

    package static func decoded(from value: JSONValue, at path: SpecPath, into problems: inout [SpecProblem]) -> Self? {
        guard case .array(let elements) = value else {
            problems.append(SpecProblem(path, mustBe: "a list", found: value.shape))
            return nil
        }
        return elements.enumerated().compactMap { number, element in
            Element.decoded(from: element, at: path.index(number), into: &problems)
        }
    }

    package var encoded: JSONValue { .array(map(\.encoded)) }
}

extension Dictionary: SpecValue where Key == String, Value: SpecValue {
    package static var shape: String { "a map" }

    package static func decoded(from value: JSONValue, at path: SpecPath, into problems: inout [SpecProblem]) -> Self? {
        guard case .object(let members) = value else {
            problems.append(SpecProblem(path, mustBe: "a map", found: value.shape))
            return nil
        }
        var result: Self = [:]
        for (name, member) in members.sorted(by: { $0.key < $1.key }) {
            result[name] = Value.decoded(from: member, at: path.key(name), into: &problems)
        }
        return result
    }

    package var encoded: JSONValue { .object(mapValues(\.encoded)) }
}

extension JSONValue: SpecValue {
    package static func decoded(from value: JSONValue, at path: SpecPath, into problems: inout [SpecProblem]) -> Self? {
        value
    }
    package var encoded: JSONValue { self }
    package static var shape: String { "any value" }

    /// The kind of value for error messages; long texts are not quoted.
    package var shape: String {
        switch self {
        case .null: "nothing"
        case .bool(let value): value ? "true" : "false"
        case .int(let value): "the number \(value)"
        case .double(let value): "the number \(value)"
        case .string(let value): value.count > 40 ? "a long string" : "the text \"\(value)\""
        case .array: "a list"
        case .object: "a map"
        }
    }
}
