// SPDX-License-Identifier: Apache-2.0
import Core

/// A field of an API object, at one of the places that its type has in the ``Schema``.
package struct SpecField: Sendable {
    /// The kind of the object, such as `Cluster`.
    package let object: String
    /// The way from the top of the object; `[]` stands for an element of a list.
    package let steps: [String]
    /// The type that has the field.
    let owner: String
    let shape: Schema.Field

    /// The whole objects, a cluster first.
    package static let objects: [SpecField] = [Cluster.kind, InstanceGroup.kind, SSHCredential.kind].map { kind in
        SpecField(object: kind, steps: [], owner: "", shape: Schema.Field(kind: .object, type: kind))
    }

    /// The schema's types, with those that surround a spec.
    static let types = Schema.kops.types.merging(Schema(parsing: [ObjectFields.rows]).types) { own, _ in own }

    private static let typeNames: [Schema.Kind: String] = [
        .int: "number", .textOrInt: "number or percentage", .texts: "list of texts", .lists: "map of lists",
        .any: "object", .anys: "list of objects", .list: "list of objects",
    ]

    package var name: String { steps.last ?? object }
    /// Such as `spec.subnets[].zone`.
    package var path: String { steps.joined(separator: ".").replacing(".[]", with: "[]") }
    package var isListOfObjects: Bool { shape.kind == .list }
    package var typeName: String { Self.typeNames[shape.kind] ?? shape.kind.rawValue }
    /// `nil` for a whole object, and for a field that is supported nowhere.
    package var description: FieldDescription? { shape.description }

    var key: String { "\(owner).\(name)" }

    /// The fields of an object, or of a list's elements, sorted by name.
    package var children: [SpecField] {
        let below: [String] = shape.kind == .list ? steps + ["[]"] : steps
        let fields: [String: Schema.Field] = Self.types[shape.type] ?? [:]
        return fields.sorted { $0.key < $1.key }.map {
            SpecField(object: object, steps: below + [$0.key], owner: shape.type, shape: $0.value)
        }
    }

    /// Its row, if it is the field of a component.
    package var setting: ComponentSetting? {
        guard steps.count > 2, steps[0] == "spec" else { return nil }
        let section = steps[1] == "masterKubelet" ? "kubelet" : steps[1]
        let table = Component.allCases.map { FlagTable.of($0) }.first { $0.section == section }
        return table?.setting(ofField: steps.dropFirst(2).joined(separator: "."))
    }
}

extension SpecField {
    /// A path that leads to no field.
    package struct Unknown: Error, Equatable {
        package let message: String
        package let remedy: String
    }

    /// The field at a path such as `spec.kubelet.maxPods` or `ig.spec.volumes[0].size`.
    ///
    /// Without a kind, it is a cluster's unless only another object has it; `spec` may be left out. A key of a map stands
    /// for the map.
    ///
    /// - Throws: ``Unknown`` with the nearest name.
    package static func named(_ text: String) throws(Unknown) -> SpecField {
        var words: [String] = text.replacing(#/\[[^\]]*\]/#, with: "").split(separator: ".").map { String($0) }
        words.removeAll { Int($0) != nil || $0 == "*" }
        var candidates = objects
        let first = words.first?.lowercased() ?? ""
        let kind = first == "ig" ? InstanceGroup.kind.lowercased() : first
        if let object = objects.first(where: { kind == $0.name.lowercased() || kind == $0.name.lowercased() + "s" }) {
            candidates = [object]
            words.removeFirst()
        }
        let top: [String] = objects[0].children.map(\.name)
        if let word = words.first, Spelling.nearest(to: word, in: top) == nil { words.insert("spec", at: 0) }
        let walks = candidates.map { $0.following(words[...]) }
        if let found = walks.first(where: { $0.rest.isEmpty }) { return found.field }
        let depth: Int = walks.map { $0.rest.count }.min() ?? 0
        let ends: [SpecField] = walks.filter { $0.rest.count == depth }.map { $0.field }
        throw unknown(words[words.count - depth], below: ends)
    }

    /// The last field on a path that exists, and the names after it.
    private func following(_ words: ArraySlice<String>) -> (field: SpecField, rest: ArraySlice<String>) {
        if [Schema.Kind.map, .lists, .any, .anys].contains(shape.kind) { return (self, []) }
        guard let child = children.first(where: { $0.name == words.first }) else { return (self, words) }
        return child.following(words.dropFirst())
    }

    private static func unknown(_ word: String, below ends: [SpecField]) -> Unknown {
        let known: [SpecField] = ends.flatMap { $0.children }
        let near = Spelling.nearest(to: word, in: known.map(\.name))
        var below = known
        while !below.isEmpty, !below.contains(where: { $0.name == word }) { below = below.flatMap { $0.children } }
        let meant = known.first { $0.name == near } ?? below.first { $0.name == word }
        let parent = ends.first { $0.object == meant?.object } ?? ends[0]
        let remedy: String
        if let meant {
            remedy = "did you mean \(meant.qualifiedPath)?"
        } else {
            remedy = "see kopslite explain \(parent.qualifiedPath.replacing("[]", with: ""))"
        }
        return Unknown(message: "\(parent.qualifiedPath) has no field \"\(word)\"", remedy: remedy)
    }

    /// The path with the kind before it, such as `instancegroup.spec.role`.
    package var qualifiedPath: String { steps.isEmpty ? object.lowercased() : "\(object.lowercased()).\(path)" }
}
