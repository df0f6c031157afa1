// SPDX-License-Identifier: Apache-2.0
import Core

/// A principal's policies, read only for what holds whatever the resource and the conditions are.
struct IdentityPolicies {
    private let statements: [JSONValue]

    init(_ documents: [String]) throws {
        statements = try documents.flatMap { Self.members(of: try JSONValue(parsing: Array($0.utf8))["Statement"]) }
    }

    /// Whether no statement allows an action on anything.
    func omit(_ action: String) -> Bool { !concerning(action).contains { $0["Effect"]?.string != "Deny" } }

    /// Whether a statement denies an action on everything, and always.
    func forbid(_ action: String) -> Bool {
        concerning(action).contains { statement in
            let resources = Self.members(of: statement["Resource"]).compactMap(\.string)
            return statement["Effect"]?.string == "Deny" && statement["Condition"]?.object == nil
                && resources.contains("*")
        }
    }

    private func concerning(_ action: String) -> [JSONValue] {
        let name = Array(action.lowercased())
        func isListed(in patterns: JSONValue?) -> Bool {
            Self.members(of: patterns).compactMap(\.string).contains { Self.matches(Array($0.lowercased()), name) }
        }
        return statements.filter { statement in
            guard let exceptions = statement["NotAction"] else { return isListed(in: statement["Action"]) }
            return !isListed(in: exceptions)
        }
    }

    /// A policy may have a single value in the place of a list.
    private static func members(of value: JSONValue?) -> [JSONValue] {
        guard let value else { return [] }
        return value.array ?? [value]
    }

    private static func matches(_ pattern: [Character], _ name: [Character]) -> Bool {
        var ends: Set<Int> = [0]
        for symbol in pattern {
            guard let first = ends.min() else { return false }
            if symbol == "*" {
                ends = Set(first...name.count)
            } else {
                let fitting = ends.filter { $0 < name.count && (symbol == "?" || name[$0] == symbol) }
                ends = Set(fitting.map { $0 + 1 })
            }
        }
        return ends.contains(name.count)
    }
}
