// SPDX-License-Identifier: Apache-2.0
import Core

/// Names a cloud object, whether or not it exists yet.
package struct ResourceReference: Sendable, Hashable, CustomStringConvertible {
    /// The kind of object, such as `volume`.
    package let kind: String
    package let name: String

    package init(kind: String, name: String) { (self.kind, self.name) = (kind, name) }

    /// The kind and the name, such as `volume/a.etcd-main`.
    package var description: String { "\(kind)/\(name)" }
}

/// The value of a cloud object's attribute.
package enum AttributeValue: Sendable, Equatable, CustomStringConvertible {
    case text(String)
    case number(Int)
    case flag(Bool)
    /// A long text, of which a plan shows only a digest.
    case file(String)
    /// What is not known until the plan is applied, with the words that a plan shows for it.
    case unknown(String)
    case list([AttributeValue])
    case map([String: AttributeValue])
    /// Another object, which is created before this one and deleted after it.
    case reference(ResourceReference)

    /// A value of which nothing is known yet.
    package static let pending = unknown("(known after apply)")

    /// A list of texts in no particular order.
    package static func texts(_ texts: some Sequence<String>) -> Self { .list(Set(texts).sorted().map(Self.text)) }

    /// A map of texts.
    package static func texts(byKey texts: [String: String]) -> Self { .map(texts.mapValues(Self.text)) }

    /// The value as a plan shows it.
    package var description: String {
        switch self {
        case .text(let text), .unknown(let text): text
        case .number(let number): "\(number)"
        case .flag(let flag): "\(flag)"
        case .file(let text): "\(text.utf8.count) bytes, SHA-256 \(text.utf8.sha256.prefix(16))"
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
        case .text, .number, .flag, .file, .unknown, .reference: [description]
        }
    }

    private static func joined(_ members: [String]) -> String {
        members.joined(separator: members.contains { $0.contains(" ") } ? ", " : " ")
    }

    /// Whether any part of it is unknown.
    var isOpen: Bool {
        switch self {
        case .unknown: true
        case .list(let values): values.contains(where: \.isOpen)
        case .map(let values): values.values.contains(where: \.isOpen)
        case .text, .number, .flag, .file, .reference: false
        }
    }

    /// Whether another value differs from this one only where this one is unknown.
    func allows(_ other: Self) -> Bool {
        switch (self, other) {
        case (.unknown, _): true
        case (.list(let own), .list(let others)): own.elementsEqual(others) { $0.allows($1) }
        case (.map(let own), .map(let others)):
            own.count == others.count && own.allSatisfy { key, value in others[key].map(value.allows) == true }
        default: self == other
        }
    }

    package var references: [ResourceReference] {
        switch self {
        case .text, .number, .flag, .file, .unknown: []
        case .list(let values): values.flatMap(\.references)
        case .map(let values): values.values.flatMap(\.references)
        case .reference(let reference): [reference]
        }
    }
}
