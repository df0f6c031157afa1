// SPDX-License-Identifier: Apache-2.0

package import Core

extension JSONValue {
    /// The document without the member or element at a path.
    package func removing(_ path: SpecPath) -> JSONValue {
        guard let first = path.parts.first else { return self }
        let rest = SpecPath(Array(path.parts.dropFirst()))
        switch (self, first) {
        case (.object(var members), .key(let name)):
            members[name] = rest.parts.isEmpty ? nil : members[name]?.removing(rest)
            return .object(members)
        case (.array(var elements), .index(let number)) where elements.indices.contains(number):
            elements.replaceSubrange(number...number, with: rest.parts.isEmpty ? [] : [elements[number].removing(rest)])
            return .array(elements)
        default: return self
        }
    }
}
