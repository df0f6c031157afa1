// SPDX-License-Identifier: Apache-2.0
import Core

/// The fields of kops' v1alpha2 API and their types, as kops 1.5 to 1.37 accept them.
///
/// The schema is independent of clouds: any valid document can be stored and shown, and ``ClusterCheck`` reports the
/// fields that are not supported.
///
/// - Source: kops `pkg/apis/kops/v1alpha2`; `addonOverrides`, `bootstrapper`, `mirrors`, `sealed`, `encrypted`,
///   `masqueradeAll`, `tasks`, `extraArgs` and `extraConfig` are among the additions of this project.
package struct Schema: Sendable {
    /// The type of a field; `list` and `object` refer to another type by name.
    package enum Kind: String {
        case bool, int, text, textOrInt, duration, quantity
        /// A list of texts, a map of texts, and a map of lists of texts.
        case texts, map, lists
        /// A map, and a list of maps, whose content Kubernetes defines.
        case any, anys
        case list, object
    }

    /// The fields by name, by type.
    package let types: [String: [String: Field]]

    /// Each type's rows in their order, with those of a component that are no field and so have the name `-`.
    let rows: [String: [(name: String, field: Field)]]

    /// The names of all fields of all types.
    let names: Set<String>

    package static let kops = Schema(parsing: [
        ClusterFields.rows, EtcdFields.rows, GroupFields.rows, RuntimeFields.rows, CloudFields.rows, AddonFields.rows,
        NetworkFields.rows, ComponentFields.rows, KubeletFields.rows, ProxyFields.rows, APIServerFields.rows,
        ControllerFields.rows,
    ])

    /// Parses tables in the notation of ``Field``; they are literals, so the first test finds a fault in one.
    init(parsing tables: [String]) {
        var types: [String: [String: Field]] = [:]
        var rows: [String: [(name: String, field: Field)]] = [:]
        var names: Set<String> = []
        var owners: [String] = []
        var standard: String?
        for line in tables.flatMap({ $0.parts(between: "\n") }) {
            guard let text = line.cut(at: "    ").tail else {
                let heading = line.cut(at: " = ")
                (owners, standard) = (heading.head.parts(between: " "), heading.tail)
                continue
            }
            do throws(Field.UnknownWord) {
                let row = try Field.parsed(text, standard: standard ?? "none")
                for owner in owners {
                    rows[owner, default: []].append(row)
                    guard row.name != "-" else { continue }
                    names.insert(row.name)
                    let earlier = types[owner, default: [:]].updateValue(row.field, forKey: row.name)
                    precondition(earlier == nil, "\(owner).\(row.name) has two rows")
                }
            } catch {
                preconditionFailure("\"\(error.word)\" is no word of the notation: \(line)")
            }
        }
        (self.types, self.rows, self.names) = (types, rows, names)
    }

    /// A value in whose maps a key that stands alone has an empty value, as kops reads it, and whose durations
    /// have hours for days, which neither Go nor the agents of 0.5.0 read.
    func fillingMaps(in value: JSONValue, as type: String) -> JSONValue {
        guard var members = value.object else { return value }
        for (name, member) in members {
            guard let field = types[type]?[name] else { continue }
            switch (field.kind, member) {
            case (.map, .object(let map)): members[name] = .object(map.mapValues { $0 == .null ? .string("") : $0 })
            case (.lists, .object(let map)): members[name] = .object(map.mapValues { $0 == .null ? .array([]) : $0 })
            case (.list, .array(let list)): members[name] = .array(list.map { fillingMaps(in: $0, as: field.type) })
            case (.duration, .string(let text)): members[name] = .string(GoText.withoutDays(text))
            case (.object, _): members[name] = fillingMaps(in: member, as: field.type)
            default: break
            }
        }
        return .object(members)
    }

    /// The deviations of a value from a type.
    func problems(of value: JSONValue, as type: String, at path: SpecPath) -> [SpecProblem] {
        guard let members = value.object else { return [SpecProblem(path, mustBe: "a map", found: value.shape)] }
        let fields = types[type] ?? [:]
        return members.sorted { $0.key < $1.key }.filter { $0.value != .null }.flatMap { name, member in
            let path = path.key(name)
            return fields[name].map { problems(of: member, in: $0, at: path) }
                ?? [unknown(name, in: type, at: path)]
        }
    }

    /// The problem of a field that a type lacks, but that one of its objects may have.
    package func unknown(_ name: String, in type: String, at path: SpecPath) -> SpecProblem {
        let fields = types[type] ?? [:]
        let parents = fields.filter { $0.value.kind == .object && types[$0.value.type]?[name] != nil }.keys
        guard parents.count == 1, let parent = parents.first, Spelling.nearest(to: name, in: Array(fields.keys)) == nil
        else {
            return SpecProblem.unknown(name, among: fields.keys.sorted(), at: path)
        }
        return SpecProblem.unknown(at: path, meaning: "\(parent).\(name)")
    }

    private func problems(of value: JSONValue, in field: Field, at path: SpecPath) -> [SpecProblem] {
        switch field.kind {
        case .object: problems(of: value, as: field.type, at: path)
        case .list: each(of: value, at: path) { problems(of: $0, as: field.type, at: $1) }
        case .texts: each(of: value, at: path, Self.textProblems)
        case .map: members(of: value, at: path, Self.textProblems)
        case .lists: members(of: value, at: path) { each(of: $0, at: $1, Self.textProblems) }
        case .any: members(of: value, at: path) { _, _ in [] }
        case .anys: each(of: value, at: path) { members(of: $0, at: $1) { _, _ in [] } }
        case .text, .textOrInt: Self.textProblems(value, path)
        case .bool: Self.refuse(value, unless: value.isBool, "true or false", path)
        case .int: Self.refuse(value, unless: value.isInt, "a whole number", path)
        case .duration: Self.refuse(value, unless: GoText.isDuration(value), "a duration such as 1m30s", path)
        case .quantity: Self.refuse(value, unless: GoText.isQuantity(value), "a quantity such as 100m or 512Mi", path)
        }
    }

    private func each(
        of value: JSONValue,
        at path: SpecPath,
        _ check: (JSONValue, SpecPath) -> [SpecProblem]
    ) -> [SpecProblem] {
        guard let elements = value.array else { return [SpecProblem(path, mustBe: "a list", found: value.shape)] }
        return elements.enumerated().flatMap { check($1, path.index($0)) }
    }

    private func members(
        of value: JSONValue,
        at path: SpecPath,
        _ check: (JSONValue, SpecPath) -> [SpecProblem]
    ) -> [SpecProblem] {
        guard let members = value.object else { return [SpecProblem(path, mustBe: "a map", found: value.shape)] }
        return members.sorted { $0.key < $1.key }.flatMap { check($1, path.key($0)) }
    }

    /// Accepts any scalar as text, like kops.
    private static func textProblems(_ value: JSONValue, _ path: SpecPath) -> [SpecProblem] {
        refuse(value, unless: value.scalarText != nil, "text", path)
    }

    private static func refuse(
        _ value: JSONValue,
        unless isRight: Bool,
        _ wanted: String,
        _ path: SpecPath
    ) -> [SpecProblem] {
        isRight ? [] : [SpecProblem(path, mustBe: wanted, found: value.shape)]
    }
}

extension JSONValue {
    fileprivate var isBool: Bool { if case .bool = self { true } else { false } }
    fileprivate var isInt: Bool { if case .int = self { true } else { false } }
}
