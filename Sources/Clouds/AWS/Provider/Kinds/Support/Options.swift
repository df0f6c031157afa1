// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// Single values of a resource, each by its path in AWS' API, such as `Monitoring.Enabled`.
///
/// CloudFormation has the same paths, and Terraform has them in snake case, so one list serves every target.
struct Options<Path: RawRepresentable<String> & CaseIterable & Hashable & Sendable>: Sendable {
    private var values: [Path: JSONValue] = [:]

    init() {}

    /// Reads every path from a response, in which EC2 begins names in lower case.
    init(_ found: AWSAnswer) {
        for path in Path.allCases {
            let names = path.rawValue.split(separator: ".").map(String.init)
            let spellings = [names, names.map { $0.prefix(1).lowercased() + $0.dropFirst() }]
            let texts = spellings.map { $0.reduce(found) { $0.part($1) }.text }
            values[path] = texts.first { !$0.isEmpty }.map(JSONValue.string)
        }
    }

    func text(_ path: Path) -> String? { values[path].map { $0.string ?? $0.line } }

    mutating func set(_ path: Path, _ text: String?) { values[path] = text.map(JSONValue.string) }
    mutating func set(_ path: Path, _ number: Int?) { values[path] = number.map(JSONValue.int) }
    mutating func set(_ path: Path, _ flag: Bool?) { values[path] = flag.map(JSONValue.bool) }
    mutating func remove(_ path: Path) { values[path] = nil }

    /// One attribute for all of them, so that a value that is no longer declared is a change too.
    var attribute: AttributeValue {
        .map(values.keys.reduce(into: [:]) { $0[$1.rawValue] = .text(text($1) ?? "") })
    }

    /// As calls and CloudFormation take them.
    var document: JSONValue {
        func setting(_ path: ArraySlice<Substring>, to value: JSONValue, in object: JSONValue) -> JSONValue {
            guard let name = path.first.map(String.init) else { return value }
            var object = object
            object[name] = setting(path.dropFirst(), to: value, in: object[name] ?? [:])
            return object
        }
        return values.reduce([:]) { setting($1.key.rawValue.split(separator: ".")[...], to: $1.value, in: $0) }
    }

    var terraform: [String: HCL] { Self.body(of: document) }

    private static func body(of object: JSONValue) -> [String: HCL] {
        (object.object ?? [:]).reduce(into: [:]) { body, member in
            let name = member.key.map { $0.isUppercase ? "_\($0.lowercased())" : "\($0)" }.joined().dropFirst()
            body[String(name)] =
                switch member.value {
                case .object: .block(Self.body(of: member.value))
                case .string(let text): .text(text)
                default: .expression(member.value.line)
                }
        }
    }
}

extension AttributeValue {
    /// Texts in no particular order.
    static func set(_ texts: Set<String>) -> Self { .list(texts.sorted().map(Self.text)) }

    /// The attributes that have a value, as one; a plan only compares what is declared, and would miss a removal.
    static func stated(_ attributes: [String: AttributeValue?]) -> Self {
        let stated = attributes.compactMapValues(\.self).filter { !$0.value.description.isEmpty }
        return stated.isEmpty ? .text("none") : .map(stated)
    }
}
