// SPDX-License-Identifier: Apache-2.0

/// A resource in a module of Terraform.
package struct TerraformResource {
    let type: String
    private(set) var name: String
    /// What the name was made from.
    let label: String
    /// `resource`, or `data` for what is only read.
    let mode: String
    private(set) var body: [String: HCL]
    private(set) var files: [String: [UInt8]] = [:]

    package init(_ type: String, _ name: String, _ body: [String: HCL], mode: String = "resource") {
        self.mode = mode
        self.type = type
        self.name = Self.identifier(name)
        label = name
        self.body = body
    }

    /// An attribute of another resource.
    package static func reference(_ type: String, _ name: String, _ attribute: String = "id") -> HCL {
        .expression("\(type).\(identifier(name)).\(attribute)")
    }

    /// One of its own attributes.
    package func reference(_ attribute: String) -> HCL { .expression("\(type).\(name).\(attribute)") }

    /// The resource under another name, and with its references changed likewise.
    func renamed(_ name: String, referring change: (HCL) -> HCL) -> Self {
        var resource = self
        resource.name = name
        resource.body = body.mapValues(change)
        return resource
    }

    /// The name that kops makes of a text, which tells slashes and colons from dots.
    package static func kopsIdentifier(_ text: String) -> String {
        let name = text.replacing("/", with: "--").replacing(":", with: "_")
        let plain = name.map { character -> Character in
            character.isLetter || character.isNumber || character == "_" ? character : "-"
        }
        return (name.first?.isNumber == true ? "prefix_" : "") + String(plain)
    }

    /// The resource with an argument that a function reads from a file beside the template.
    package func reading(_ argument: String, from bytes: [UInt8], with function: String = "file") -> Self {
        var resource = self
        resource.body[argument] = resource.file(argument, with: bytes, readBy: function)
        return resource
    }

    /// Puts bytes into a file beside the template, and returns the expression that reads them.
    mutating func file(_ part: String, with bytes: [UInt8], readBy function: String = "file") -> HCL {
        let path = "data/\(type)_\(name)_\(part)"
        files[path] = bytes
        return .expression("\(function)(\"${path.module}/\(path)\")")
    }

    mutating func add(_ arguments: [String: HCL]) { body.merge(arguments) { $1 } }

    /// The resource, created after another that none of its arguments refers to, if there is one.
    package func after(_ type: String, _ name: String?) -> Self {
        var resource = self
        resource.body["depends_on"] = name.map { .expression("[\(type).\(Self.identifier($0))]") }
        return resource
    }

    /// As in kops; a name cannot start with a digit.
    private static func identifier(_ name: String) -> String {
        (name.first?.isNumber == true ? "prefix_" : "") + String(name.map { $0.isLetter || $0.isNumber ? $0 : "-" })
    }
}
