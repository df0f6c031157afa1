// SPDX-License-Identifier: Apache-2.0
import Core

extension JSONValue {
    /// A member of nested objects; `null` counts as absent.
    ///
    /// Setting a value creates the objects around it, and removing one removes those that become empty.
    subscript(nested path: [String]) -> JSONValue? {
        get {
            guard let name = path.first else { return self == .null ? .none : .some(self) }
            return self[name]?[nested: Array(path.dropFirst())]
        }
        set {
            guard let name = path.first else { return }
            guard path.count > 1 else {
                self[name] = newValue
                return
            }
            guard newValue != nil || self[nested: path] != nil else { return }
            var inner = self[nested: [name]] ?? [:]
            inner[nested: Array(path.dropFirst())] = newValue
            self[name] = inner == [:] ? .none : .some(inner)
        }
    }
}
