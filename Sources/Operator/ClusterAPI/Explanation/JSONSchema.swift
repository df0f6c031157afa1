// SPDX-License-Identifier: Apache-2.0
package import Core

/// The JSON Schema of the documents in a file of specs, for editors.
///
/// It takes whatever the decoder takes, and so also the fields that a cloud refuses; it finds unknown fields and wrong types.
///
/// - Source: JSON Schema draft 7, which yaml-language-server reads.
package enum JSONSchema {
    package static var document: JSONValue {
        var definitions: [String: JSONValue] = ["document": anyObject]
        for object in SpecField.objects { define(object, in: &definitions) }
        // A document may also be empty, or a list of objects.
        return [
            "$schema": "http://json-schema.org/draft-07/schema#", "title": "The specs of kopslite",
            "if": ["type": "array"], "then": ["items": reference(to: "document")], "else": reference(to: "document"),
            "definitions": .object(definitions),
        ]
    }

    /// Cluster API's objects have kinds of the same names, and are translated without a table of fields.
    private static var anyObject: JSONValue {
        let kinds: [String] = SpecField.objects.map(\.name)
        let choices: [JSONValue] = kinds.map { kind -> JSONValue in
            ["if": having("kind", ["const": .string(kind)]), "then": reference(to: kind)]
        }
        let versions: JSONValue = ["enum": texts(APIObject.versions)]
        let known: JSONValue = ["enum": texts(kinds)]
        let own: JSONValue = [
            "required": texts(["apiVersion", "kind", "metadata", "spec"]),
            "properties": .object(["apiVersion": versions, "kind": known]), "allOf": .array(choices),
        ]
        let isOfClusterAPI = having("apiVersion", ["const": "cluster.k8s.io/v1alpha1"])
        return ["type": texts(["object", "null"]), "if": isOfClusterAPI, "else": own]
    }

    /// Adds the type of an object, and those of its fields.
    private static func define(_ parent: SpecField, in definitions: inout [String: JSONValue]) {
        let type = parent.shape.type
        guard !type.isEmpty, definitions[type] == nil else { return }
        var properties: [String: JSONValue] = [:]
        for field in parent.children {
            properties[field.name] = property(field)
            define(field, in: &definitions)
        }
        // The spellings of ``EarlierSpelling``.
        if type == Cluster.schema { properties["controlPlaneKubelet"] = properties["masterKubelet"] }
        if type == "kubelet" { properties["enforceNodeAllocatable"]?["type"] = texts(scalars + ["array", "null"]) }
        definitions[type] = JSONValue.object([
            "type": texts(["object", "null"]), "additionalProperties": .bool(false), "properties": .object(properties),
        ])
    }

    private static func property(_ field: SpecField) -> JSONValue {
        var property = shape(of: field.shape)
        property["description"] = JSONValue.string(text(of: field))
        guard let literal = field.description?.literal else { return property }
        if field.shape.kind == .bool {
            property["default"] = JSONValue.bool(literal == "true")
        } else if field.shape.kind == .int, let number = Int(literal) {
            property["default"] = JSONValue.int(number)
        } else {
            property["default"] = JSONValue.string(literal)
        }
        return property
    }

    private static func text(of field: SpecField) -> String {
        if let description = field.description {
            if description.standard == "required" { return "\(description.sentence) It is required." }
            if description.standard == "none" { return description.sentence }
            return "\(description.sentence) Default: \(description.literal ?? description.standard)."
        }
        if let reason = field.shape.harmlessReason { return "Has no effect, since \(reason)." }
        return "Is not supported, or has no effect; the command explain gives the reason."
    }

    /// Any scalar counts as a text.
    private static let scalars = ["string", "number", "boolean"]

    /// A null counts as a field that is not set.
    private static func shape(of field: Schema.Field) -> JSONValue {
        let scalar: JSONValue = ["type": texts(scalars)]
        let text: JSONValue = ["type": texts(scalars + ["null"])]
        switch field.kind {
        case .text, .textOrInt: return text
        case .int: return ["type": texts(["integer", "null"])]
        case .duration: return ["type": texts(["string", "null"])]
        case .quantity: return ["type": texts(["string", "number", "null"])]
        case .texts: return list(of: scalar)
        case .map: return map(of: text)
        case .lists: return map(of: list(of: scalar))
        case .any: return map(of: .bool(true))
        case .anys: return list(of: ["type": "object"])
        case .list: return list(of: reference(to: field.type))
        // Draft 7 ignores a description that stands beside a reference.
        case .object: return ["allOf": .array([reference(to: field.type)])]
        // Editors read YAML 1.2, in which these words are texts.
        case .bool:
            let words = "^([Yy]es|YES|[Nn]o|NO|[Oo]n|ON|[Oo]ff|OFF)$"
            return ["type": texts(["boolean", "string", "null"]), "pattern": .string(words)]
        }
    }

    private static func list(of element: JSONValue) -> JSONValue {
        ["type": texts(["array", "null"]), "items": element]
    }

    private static func map(of member: JSONValue) -> JSONValue {
        ["type": texts(["object", "null"]), "additionalProperties": member]
    }

    private static func having(_ name: String, _ value: JSONValue) -> JSONValue {
        ["required": texts([name]), "properties": .object([name: value])]
    }

    private static func reference(to type: String) -> JSONValue { ["$ref": .string("#/definitions/\(type)")] }
    private static func texts(_ words: [String]) -> JSONValue { .array(words.map { JSONValue.string($0) }) }
}
