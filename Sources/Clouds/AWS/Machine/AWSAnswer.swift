// SPDX-License-Identifier: Apache-2.0
import ObjectStores

/// A part of a response in XML; what is absent reads as empty.
package struct AWSAnswer: Sendable {
    private let element: XMLElement?

    init(parsing bytes: [UInt8]) { element = XMLElement(parsing: bytes) }
    private init(_ element: XMLElement?) { self.element = element }

    var exists: Bool { element != nil }
    /// Whether it is the whole response to a call that has succeeded.
    var isResponse: Bool { element?.name.hasSuffix("Response") == true && element?.first("Error") == nil }
    /// Whether it has more than any response has.
    var hasContent: Bool {
        element?.children.contains { !["requestId", "IsTruncated", "MaxItems"].contains($0.name) } == true
    }

    /// The element's own text.
    package var text: String { element?.text ?? "" }
    /// The text of a policy document, which IAM returns percent-encoded.
    package var document: String { AWSSession.decoded(text) ?? text }

    /// The text at a path of elements.
    package subscript(_ path: String...) -> String { at(path)?.text ?? "" }

    package func part(_ path: String...) -> Self { Self(at(path)) }

    package func list(_ path: String...) -> [Self] { at(path)?.children.map { Self($0) } ?? [] }

    /// The tags of a resource, in the spelling of EC2 or in that of the other services.
    package var tags: [String: String] {
        let pairs = list("tagSet").map { ($0["key"], $0["value"]) } + list("Tags").map { ($0["Key"], $0["Value"]) }
        return Dictionary(pairs) { first, _ in first }
    }

    private func at(_ path: [String]) -> XMLElement? {
        path.reduce(element) { element, name in element?.children.first { $0.name == name } }
    }
}
