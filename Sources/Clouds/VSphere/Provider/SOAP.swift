// SPDX-License-Identifier: Apache-2.0
import Core
import ObjectStores

/// An element of a request, whose children have to be in the order of vSphere's schema.
struct Element: Sendable {
    let xml: String

    init(_ name: String, _ text: String, type: String? = nil) {
        xml = "<\(name)\(Self.attribute(type))>\(Self.escaped(text))</\(name)>"
    }

    init(_ name: String, type: String? = nil, _ children: [Element?]) {
        xml = "<\(name)\(Self.attribute(type))>\(children.compactMap { $0?.xml }.joined())</\(name)>"
    }

    init(_ name: String, _ object: ManagedObject) {
        xml = "<\(name) type=\"\(object.type)\">\(Self.escaped(object.id))</\(name)>"
    }

    /// An entry of a machine's `extraConfig`.
    static func option(_ key: String, _ value: String) -> Self {
        Self("extraConfig", [Self("key", key), Self("value", value, type: "xsd:string")])
    }

    private static func attribute(_ type: String?) -> String { type.map { " xsi:type=\"\($0)\"" } ?? "" }

    private static func escaped(_ text: String) -> String {
        text.replacing("&", with: "&amp;").replacing("<", with: "&lt;").replacing(">", with: "&gt;")
    }
}

/// A reference to something in the inventory, or to a service.
struct ManagedObject: Sendable {
    let type, id: String

    init(_ type: String, _ id: String) { (self.type, self.id) = (type, id) }

    init?(_ element: XMLElement?) {
        guard let element, let type = element.attributes.firstMatch(of: /\stype="(\w+)"/)?.1 else { return nil }
        self.init(String(type), element.text)
    }
}

extension XMLElement {
    /// Its `xsi:type`, under whatever prefix.
    var schemaType: String? { attributes.firstMatch(of: /:type="(\w+)"/).map { String($0.1) } }

    /// The members of this device that say which one it is.
    func members(_ names: String...) -> [Element?] { names.map { name in self[name].map { Element(name, $0) } } }
}
