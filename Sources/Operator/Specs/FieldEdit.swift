// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import ClusterState
import Core

/// Sets or removes one field of a spec, as kops' `--set` and `--unset` do.
///
/// The field's type in kops' API decides how the value is read: a list of texts gains the comma-separated values, and a
/// map gains `key=value`.
package struct FieldEdit: Sendable {
    private typealias Steps = ArraySlice<FieldPath.Step>

    private struct Shape {
        var kind: Schema.Kind
        var type = ""
    }

    /// The path as it was typed.
    private let typed: String
    /// The path in a file.
    private let path: [FieldPath.Step]
    /// `nil` removes the field.
    private let text: String?

    package var isRemoval: Bool { text == nil }

    /// Whether it gives a value to this field of `spec`.
    package func sets(_ field: String) -> Bool { !isRemoval && path == [.key("spec"), .key(field)] }

    /// Parses `PATH=VALUE`.
    package init(setting assignment: String) throws {
        guard let sign = assignment.firstIndex(of: "=") else {
            throw CommandFailure("\"\(assignment)\" has no value", remedy: "write PATH=VALUE, such as spec.maxSize=3")
        }
        try self.init(String(assignment[..<sign]), text: String(assignment[sign...].dropFirst()))
    }

    package init(unsetting path: String) throws { try self.init(path, text: nil) }

    private init(_ path: String, text: String?) throws {
        guard !path.contains("="), let parsed = FieldPath(path) else {
            throw CommandFailure("\"\(path)\" is not a path", remedy: "write one such as spec.subnets[0].zone")
        }
        let (steps, isOpposite) = InternalPaths.resolve(parsed.steps)
        if steps == parsed.steps { try InternalPaths.refuseUnknownField(in: steps) }
        typed = path
        self.path = steps
        self.text = (isOpposite ? text.flatMap(Bool.init(spelledInGo:)) : nil).map { "\(!$0)" } ?? text
    }

    /// An object after some edits, which the caller has to check.
    ///
    /// - Throws: ``CommandFailure`` for a path or value that does not fit; `SpecError` for the result.
    package static func apply(_ edits: [Self], to object: APIObject) throws -> APIObject {
        let type = if case .cluster = object { "cluster" } else { "instanceGroup" }
        for edit in edits { try edit.refuseRival(among: edits, in: object.document, ofType: type) }
        return try APIObject(
            tolerating: AddedFields.changing(object.document) { document in
                try edits.reduce(document) { try $1.apply(to: $0, ofType: type) }
            }
        )
    }

    /// Throws if the field's other path gives it another value; two values for a list or a map only add up.
    private func refuseRival(among edits: [Self], in document: JSONValue, ofType type: String) throws {
        for other in edits
        where other.path == path && !isRemoval && !other.isRemoval
            && FieldPath(other.typed)?.steps != FieldPath(typed)?.steps
        {
            let mine = try apply(to: document, ofType: type)
            let theirs = try other.apply(to: document, ofType: type)
            guard mine != theirs, try other.apply(to: mine, ofType: type) == theirs,
                try apply(to: theirs, ofType: type) == mine
            else { continue }
            throw CommandFailure(
                "\(typed) and \(other.typed) are one field, but get different values",
                remedy: "set only one of them"
            )
        }
    }

    private func apply(to document: JSONValue, ofType type: String) throws -> JSONValue {
        var document = document
        let steps = path[...]
        if steps.count > 1, steps.first == .key("spec") {
            let shape = Shape(kind: .object, type: type)
            document["spec"] = try changed(document["spec"], shape, along: steps.dropFirst(), at: SpecPath("spec"))
            return document
        }
        for name in ["annotations", "labels"] where steps.starts(with: [.key("metadata"), .key(name)]) {
            let old = document["metadata"]?[name]
            let new = try changed(old, Shape(kind: .map), along: steps.dropFirst(2), at: SpecPath("metadata", name))
            document["metadata"]?[name] = new
            return document
        }
        throw CommandFailure(
            "only fields below spec, metadata.annotations and metadata.labels can be changed",
            remedy: "write the whole path, such as spec.maxSize"
        )
    }

    private func changed(
        _ value: JSONValue?,
        _ shape: Shape,
        along steps: Steps,
        at place: SpecPath
    ) throws
        -> JSONValue?
    {
        guard let step = steps.first else { return try text.map { try parsed($0, shape, over: value, at: place) } }
        guard case .key(var name) = step else { return try changedList(value, shape, along: steps, at: place) }
        var rest = steps.dropFirst()
        // The keys of labels contain dots.
        while shape.kind == .map, case .key(let more)? = rest.first {
            name += ".\(more)"
            rest.removeFirst()
        }
        var members = value?.object ?? [:]
        members[name] = try changed(members[name], member(name, of: shape, at: place), along: rest, at: place.key(name))
        // An empty object may have a meaning, as in `kubenet: {}`.
        if members.isEmpty, value == nil || shape.kind == .map { return nil }
        return .object(members)
    }

    private func member(_ name: String, of shape: Shape, at place: SpecPath) throws -> Shape {
        switch shape.kind {
        case .map: return Shape(kind: .text)
        case .lists: return Shape(kind: .texts)
        case .any: return shape
        case .list, .texts, .anys: throw failure(place, "is a list", remedy: "add [0] or [*] to the path")
        case .object:
            let fields = Schema.kops.types[shape.type] ?? [:]
            if let field = fields[name] { return Shape(kind: field.kind, type: field.type) }
            throw CommandFailure(
                Schema.kops.unknown(name, in: shape.type, at: place.key(name)).description
            )
        default: throw failure(place, "has no fields", remedy: "end the path there")
        }
    }

    private func changedList(
        _ value: JSONValue?,
        _ shape: Shape,
        along steps: Steps,
        at place: SpecPath
    ) throws
        -> JSONValue?
    {
        let kinds: [Schema.Kind: Schema.Kind] = [.list: .object, .texts: .text, .anys: .any]
        guard let kind = kinds[shape.kind] else { throw failure(place, "is not a list", remedy: "remove the index") }
        var elements: [JSONValue?] = value?.array ?? []
        var chosen = Array(elements.indices)
        if case .index(let index)? = steps.first {
            if index == elements.count, text != nil { elements.append(nil) }
            chosen = elements.indices.contains(index) ? [index] : []
        }
        guard !chosen.isEmpty else {
            throw failure(place, "has \(Count.of(elements.count, "element"))", remedy: "the first is [0]")
        }
        let element = Shape(kind: kind, type: shape.type)
        for index in chosen {
            elements[index] = try changed(elements[index], element, along: steps.dropFirst(), at: place.index(index))
        }
        let left = elements.compactMap(\.self)
        return left.isEmpty ? nil : JSONValue.array(left)
    }

    /// Text that does not fit the field stays text, so that decoding the result reports it.
    private func parsed(_ text: String, _ shape: Shape, over old: JSONValue?, at place: SpecPath) throws -> JSONValue {
        switch shape.kind {
        case .text, .duration, .quantity: return .string(text)
        case .bool: return Bool(spelledInGo: text).map(JSONValue.bool) ?? .string(text)
        case .int, .textOrInt: return Int(text).map(JSONValue.int) ?? .string(text)
        case .texts:
            let elements = old?.array ?? []
            let more = text.split(separator: ",").map { JSONValue.string(String($0)) }
            return .array(elements + more.filter { !elements.contains($0) })
        case .map:
            guard let sign = text.firstIndex(of: "=") else {
                throw failure(place, "is a map", remedy: "write \(place).KEY=VALUE")
            }
            var members = old?.object ?? [:]
            let value = String(text[sign...].dropFirst())
            // This is kops' only map that also takes numbers.
            members[String(text[..<sign])] =
                (path.last == .key("configAdditions") ? Int(value) : nil).map(JSONValue.int) ?? .string(value)
            return .object(members)
        case .object, .list, .lists, .any, .anys:
            return (try? JSONValue(parsing: Array(text.utf8))) ?? Self.extending(old, shape, by: text) ?? .string(text)
        }
    }

    /// kops' short forms: nothing for an object, `NAME=VALUE` for a list of variables, and `KEY=VALUE` for any kind of map.
    private static func extending(_ old: JSONValue?, _ shape: Shape, by text: String) -> JSONValue? {
        if shape.kind == .object { return text.isEmpty ? old ?? [:] : .none }
        guard let (_, key, value) = text.wholeMatch(of: /([^={\[]+)=(.*)/)?.output else { return .none }
        var members = old?.object ?? [:]
        switch shape.kind {
        case .lists: members[String(key)] = .array(value.split(separator: ",").map { .string(String($0)) })
        case .any: members[String(key)] = Int(value).map(JSONValue.int) ?? .string(String(value))
        default:
            guard shape.kind == .anys || Schema.kops.types[shape.type]?["value"] != nil else { return .none }
            var variables = old?.array ?? []
            for assignment in text.split(separator: /,(?=\w+=)/) {
                let name = String(assignment.prefix { $0 != "=" })
                variables.removeAll { $0["name"]?.string == name }
                variables.append([
                    "name": .string(name), "value": .string(String(assignment.dropFirst(name.count + 1))),
                ])
            }
            return .array(variables)
        }
        return .object(members)
    }

    private func failure(_ place: SpecPath, _ message: String, remedy: String) -> CommandFailure {
        CommandFailure(SpecProblem(place, message, remedy: remedy).description)
    }
}
