// SPDX-License-Identifier: Apache-2.0
package import Core

/// The value of a flag as written in a specification.
package enum FlagValue: Sendable, Hashable {
    case bool(Bool)
    case int(Int)
    case text(String)
    case list([String])
    case map([String: String])
    /// A value with a structure of its own, such as `extraConfig`.
    case document(JSONValue)

    /// The value as written after `--name=`.
    ///
    /// - Source: kops `pkg/flagbuilder`: lists joined by commas, maps as `k=v` sorted by key.
    package var argument: String {
        switch self {
        case .bool(let flag): flag ? "true" : "false"
        case .int(let number): String(number)
        case .text(let text): text
        case .list(let elements): elements.joined(separator: ",")
        case .map(let members):
            members.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }.joined(separator: ",")
        case .document: ""
        }
    }

    /// Hashes the value as it is written on a command line.
    package func hash(into hasher: inout Hasher) { hasher.combine(argument) }

    /// The elements of a list, or else the value itself.
    var elements: [String] { if case .list(let elements) = self { elements } else { [argument] } }

    /// The members of a map; none for other values.
    var members: [String: String] { if case .map(let members) = self { members } else { [:] } }

    /// Overrides another value of the same field; like in kops, maps are merged and anything else is replaced.
    func over(_ other: FlagValue) -> FlagValue {
        if case .document(let own) = self { return .document(other.encoded.overlaid(with: own)) }
        guard case .map(let members) = self, case .map(let others) = other else { return self }
        return .map(others.merging(members) { $1 })
    }

    var encoded: JSONValue {
        switch self {
        case .bool(let flag): .bool(flag)
        case .int(let number): .int(number)
        case .text(let text): .string(text)
        case .list(let elements): elements.encoded
        case .map(let members): members.encoded
        case .document(let document): document
        }
    }
}
