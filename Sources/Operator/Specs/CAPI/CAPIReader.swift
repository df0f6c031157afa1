// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// Reads fields of a document, and refuses all that nobody has asked for.
struct CAPIReader {
    private let document: JSONValue
    private let root: SpecPath
    private var known: Set<[String]> = []
    private var refused: [SpecProblem] = []

    init(_ document: JSONValue, at root: SpecPath = SpecPath()) {
        self.document = document
        self.root = root
    }

    var problems: [SpecProblem] { refused + unread(at: []) }

    mutating func value(_ path: [String]) -> JSONValue? {
        known.insert(path)
        return document[nested: path]
    }

    mutating func text(_ path: [String]) -> String? { value(path, "text", \.string) }
    mutating func map(_ path: [String]) -> [String: JSONValue]? { value(path, "a map", \.object) }
    mutating func list(_ path: [String]) -> [JSONValue]? { value(path, "a list", \.array) }

    /// A field without an equivalent, which may only have the value that asks for nothing.
    mutating func allow(_ path: [String], only neutral: JSONValue) {
        guard value(path) ?? neutral != neutral else { return }
        let text = String(decoding: (try? neutral.encoded(pretty: false)) ?? [], as: UTF8.self)
        refuse(path, "can only be \(text)", remedy: "remove it")
    }

    /// Reads each element of a list with a reader of its own.
    mutating func elements(_ path: [String], _ read: (inout CAPIReader) -> JSONValue) -> [JSONValue]? {
        guard let elements = list(path) else { return nil }
        return elements.enumerated().map { number, element in
            var reader = CAPIReader(element, at: location(of: path).index(number))
            let value = read(&reader)
            refused += reader.problems
            return value
        }
    }

    mutating func refuse(_ path: [String], _ message: String, remedy: String? = nil) {
        refused.append(SpecProblem(location(of: path), message, remedy: remedy))
    }

    private mutating func value<Value>(_ path: [String], _ shape: String, _ cast: (JSONValue) -> Value?) -> Value? {
        guard let found = value(path) else { return nil }
        if cast(found) == nil { refuse(path, "must be \(shape)") }
        return cast(found)
    }

    private func unread(at path: [String]) -> [SpecProblem] {
        guard !known.contains(path), let value = document[nested: path] else { return [] }
        guard known.contains(where: { $0.starts(with: path) }) else {
            return [SpecProblem(location(of: path), "has no equivalent in kops' objects", remedy: "remove it")]
        }
        guard let members = value.object else { return [SpecProblem(location(of: path), "must be a map")] }
        return members.keys.sorted().flatMap { unread(at: path + [$0]) }
    }

    private func location(of path: [String]) -> SpecPath { path.reduce(root) { $0.key($1) } }
}
