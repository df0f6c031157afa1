// SPDX-License-Identifier: Apache-2.0

/// Names a cloud object, whether or not it exists yet.
public struct ObjectReference: Sendable, Hashable, CustomStringConvertible {
    /// The kind of object, such as `volume`.
    public let kind: String
    /// The object's name.
    public let name: String

    /// The kind and the name, such as `volume/a.etcd-main`.
    public var description: String { "\(kind)/\(name)" }
}

/// The value of a cloud object's attribute.
public enum AttributeValue: Sendable, Equatable, CustomStringConvertible {
    case text(String)
    case list([AttributeValue])
    case map([String: AttributeValue])
    /// Another object, which is created before this one and deleted after it.
    case reference(ObjectReference)

    /// The value as a plan shows it.
    public var description: String {
        switch self {
        case .text(let text): text
        case .list, .map: Self.joined(members)
        case .reference(let reference): reference.name
        }
    }

    /// The members of a list or map that another value lacks, as a plan shows them; `nil` if there are none.
    func description(besides other: Self) -> String? {
        let rest = members.filter { !other.members.contains($0) }
        return rest.isEmpty ? nil : Self.joined(rest)
    }

    private var members: [String] {
        switch self {
        case .list(let values): values.map(\.description)
        case .map(let values): values.map { "\($0.key)=\($0.value)" }.sorted()
        case .text, .reference: [description]
        }
    }

    private static func joined(_ members: [String]) -> String {
        members.joined(separator: members.contains { $0.contains(" ") } ? ", " : " ")
    }

    var references: [ObjectReference] {
        switch self {
        case .text: []
        case .list(let values): values.flatMap(\.references)
        case .map(let values): values.values.flatMap(\.references)
        case .reference(let reference): [reference]
        }
    }
}
