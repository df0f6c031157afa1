// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import Core
import Foundation
package import Yams

/// One document in a file, with the line numbers of its values.
package struct YamlDocument {
    package let value: JSONValue
    private let node: Node

    /// The same with the values of a cluster's charts as helm reads them, for which `0400` and `n` are not text.
    package var valueWithHelmsTypes: JSONValue {
        get throws {
            do {
                return try NodeReading(
                    isManifest: false,
                    wayToValues: [["spec"], ["addons", "addonOverrides"], ["values"]]
                ).value(node)
            } catch let error as NodeReading.Refusal {
                throw CommandFailure("line \(error.line): \(error.reason)")
            }
        }
    }

    /// Parses all documents in a text, without empty ones.
    ///
    /// - Parameters:
    ///   - text: YAML 1.1, which includes JSON.
    ///   - file: The name of the text for messages.
    ///   - isManifest: Whether values are read as kubectl does, for which `0644`, `0.50` and `y` are not text.
    /// - Returns: The documents in their order.
    /// - Throws: ``CommandFailure`` with the file, the line and, for a duplicate key, its path.
    package static func all(in text: String, file: String, isManifest: Bool = false) throws -> [YamlDocument] {
        do {
            // `get -o json` prints several objects as a list.
            let objects = try nodes(in: text, file: file, isManifest: isManifest).flatMap { node in
                node.sequence.flatMap { $0.first?.mapping == nil ? nil : Array($0) } ?? [node]
            }
            let reader = NodeReading(isManifest: isManifest)
            return try objects.compactMap { node in
                let value = try reader.value(node)
                return value == .null ? nil : YamlDocument(value: value, node: node)
            }
        } catch let error as NodeReading.Refusal {
            throw CommandFailure("\(file):\(error.line): \(error.reason)")
        }
    }

    /// The Kubernetes objects in a text.
    package static func manifest(_ text: String, file: String) throws -> [JSONValue] {
        var text = text
        // helm takes the last of a repeated key, and nobody can correct a text that a chart has made.
        if text.contains("---\n# Source: ") {
            let documents = text.components(separatedBy: "\n---\n")
            text = documents.map { (try? RepeatedKey.keepingLast(in: $0, file: file, isManifest: true).text) ?? $0 }
                .joined(separator: "\n---\n")
        }
        // kubectl ends the last line too, which a block scalar keeps.
        return try all(in: text.utf8.last == 10 ? text : text + "\n", file: file, isManifest: true).map(\.value)
    }

    /// The documents as the parser has them, for a text that is to be changed and written again.
    package static func nodes(in text: String, file: String, isManifest: Bool = false) throws -> [Node] {
        let text = text.withoutByteOrderMark
        try YamlDiagnostic(file: file, text: text).refuseNonBreakingSpaces()
        try YamlOutline.check(text, file: file, isManifest: isManifest)
        do {
            let resolver = isManifest ? try Resolver.default.appending(.bool, "^[yYnN]$") : .default
            let parser = try Parser(yaml: text, resolver: resolver)
            var nodes: [Node] = []
            while let node = try parser.nextRoot() { nodes.append(node) }
            return nodes
        } catch let error as YamlError {
            throw YamlDiagnostic(file: file, text: text).failure(for: error)
        }
    }

    /// The line number of a path, or of its closest existing part; the first line is 1.
    package func line(of path: SpecPath) -> Int {
        var here = node
        var line = node.mark?.line ?? 1
        for part in path.parts {
            switch (part, here) {
            case (.key(let name), .mapping(let mapping)):
                guard let pair = mapping.first(where: { $0.key.scalar?.string == name }) else { return line }
                line = pair.key.mark?.line ?? line
                here = pair.value
            case (.index(let number), .sequence(let sequence)):
                guard sequence.indices.contains(number) else { return line }
                here = sequence[number]
                line = here.mark?.line ?? line
            default: return line
            }
        }
        return line
    }
}

/// Converts nodes to values; ``YamlOutline`` has limited their number and depth.
private struct NodeReading {
    struct Refusal: Error {
        let line: Int
        let reason: String
    }

    let isManifest: Bool
    /// The keys that lead to a chart's values, level by level and through lists; `nil` if none are below.
    var wayToValues: ArraySlice<[String]>?

    private var isInValues: Bool { wayToValues?.isEmpty == true }

    private func below(_ key: String) -> Self {
        guard let keys = wayToValues?.first else { return self }
        let rest = keys.contains(key) ? wayToValues?.dropFirst() : nil
        return Self(isManifest: rest?.isEmpty == true, wayToValues: rest)
    }

    func value(_ node: Node) throws -> JSONValue {
        let line = node.mark?.line ?? 1
        switch node {
        case .scalar(let scalar):
            if isInValues, let value = Self.helmValue(scalar, tag: node.tag) { return value }
            if isManifest, let value = try Self.manifestValue(scalar, tag: node.tag) { return value }
            return Self.value(scalar, tag: node.tag)
        case .sequence(let sequence): return .array(try sequence.map { try value($0) })
        case .mapping(let mapping):
            var members: [String: JSONValue] = [:]
            for (key, member) in mapping where key.tag.kind == .merge {
                members.merge(try merged(member, line: line)) { first, _ in first }
            }
            var own: Set<String> = []
            for (key, member) in mapping where key.tag.kind != .merge {
                guard let name = try name(key) else {
                    throw Refusal(line: key.mark?.line ?? line, reason: "a key must be text, not a list or a map")
                }
                // For helm, the keys `on` and `y` are the same, and the last one counts.
                guard own.insert(name).inserted || isInValues else {
                    throw Refusal(line: key.mark?.line ?? line, reason: "\"\(name)\" is given twice; keep one")
                }
                members[name] = try below(name).value(member)
            }
            return .object(members)
        case .alias: throw Refusal(line: line, reason: "an alias has no anchor")
        }
    }

    /// The members that `<<` merges: those of one map, or of several, where the first takes precedence (YAML 1.1, merge
    /// keys).
    private func merged(_ node: Node, line: Int) throws -> [String: JSONValue] {
        switch try value(node) {
        case .object(let members): return members
        case .array(let maps):
            return try maps.reduce(into: [:]) { members, map in
                guard let more = map.object else { throw Self.noMap(line) }
                members.merge(more) { first, _ in first }
            }
        default: throw Self.noMap(line)
        }
    }

    private static func noMap(_ line: Int) -> Refusal {
        Refusal(line: line, reason: "<< requires a map or a list of maps")
    }

    /// For kubectl, the key `on` is `true`.
    private func name(_ key: Node) throws -> String? {
        guard isManifest, key.scalar != nil, case .bool(let flag) = try value(key) else { return key.scalar?.string }
        return "\(flag)"
    }

    /// A spec is not parsed as a manifest is, and the store keeps a whole number without its fraction.
    private static func helmValue(_ scalar: Node.Scalar, tag: Tag) -> JSONValue? {
        guard scalar.style == .plain else { return .none }
        if ["y", "Y", "n", "N"].contains(scalar.string) { return .bool(scalar.string.lowercased() == "y") }
        guard case .double(let number)? = number(scalar, tag: tag) else { return .none }
        return Int(exactly: number).map(JSONValue.int)
    }

    /// What kubectl reads in another way than kops.
    private static func manifestValue(_ scalar: Node.Scalar, tag: Tag) throws -> JSONValue? {
        if tag.kind == .bool, ["y", "Y", "n", "N"].contains(scalar.string) {
            return .bool(scalar.string.lowercased() == "y")
        }
        guard tag.kind == .binary else { return number(scalar, tag: tag) }
        guard let bytes = Data(base64Encoded: scalar.string.filter { !$0.isWhitespace }) else {
            throw Refusal(line: scalar.mark?.line ?? 1, reason: "the value of !!binary is not base64")
        }
        return .string(String(decoding: bytes, as: UTF8.self))
    }

    /// A number of YAML 1.1 in any notation but base 60, which Kubernetes takes for text.
    private static func number(_ scalar: Node.Scalar, tag: Tag) -> JSONValue? {
        if scalar.string.contains(":") { return .none }
        if tag.kind == .int, let number = Int.construct(from: scalar) { return .int(number) }
        if tag.kind == .float, let number = Double(scalar.string.replacing("_", with: "")), number.isFinite {
            return .double(number)
        }
        return .none
    }

    /// Only numbers written as in JSON count as such; `1.20`, `010` and `20:00` are meant as text.
    private static func value(_ scalar: Node.Scalar, tag: Tag) -> JSONValue {
        let text = scalar.string
        switch tag.kind {
        case .null: return .null
        case .bool: return Bool.construct(from: scalar).map(JSONValue.bool) ?? .string(text)
        case .int: return Int(text).flatMap { "\($0)" == text ? .int($0) : nil } ?? .string(text)
        case .float: return Double(text).flatMap { "\($0)" == text ? .double($0) : nil } ?? .string(text)
        default: return .string(text)
        }
    }
}

extension Tag {
    /// Comparing tags themselves would build Yams' tables of constructors for each one.
    fileprivate var kind: Name { Name(rawValue: rawValue) }
}
