// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Foundation
import PKI
import Yams

/// A kubeconfig, in which only single fields are changed.
struct Kubeconfig {
    private var root: Node

    /// Parses a kubeconfig; an empty text is an empty one.
    ///
    /// - Throws: ``CommandFailure`` if the text is not a kubeconfig.
    init(text: String, file: String) throws {
        let nodes = try YamlDocument.nodes(in: text, file: file)
        guard nodes.count <= 1 else { throw Self.damaged(file) }
        root = nodes.first ?? Self.empty
        if root.tag == Tag(.null) { root = Self.empty }
        guard case .mapping(let mapping) = root else { throw Self.damaged(file) }
        for list in Section.allCases.map(\.list) {
            guard let node = mapping[list], node.tag != Tag(.null) else { continue }
            guard case .sequence = node else { throw Self.damaged(file) }
        }
    }

    private static var empty: Node { .mapping(Node.Mapping([], Tag(.map))) }

    private static func damaged(_ file: String) -> CommandFailure {
        CommandFailure("\(file) is not a kubeconfig", remedy: "move it away, or pass --kubeconfig FILE")
    }

    /// The three lists, by the key of an entry's fields.
    enum Section: String, CaseIterable {
        case cluster, context, user

        var list: String { rawValue + "s" }
    }

    func has(_ section: Section, _ name: String) -> Bool { entries(section).contains { Self.name(of: $0) == name } }

    /// The entry of `users` that a context has; `nil` if there is no such context, or it has none.
    func user(ofContext name: String) -> String? { body(.context, name)?["user"]?.scalar?.string }

    func server(of cluster: String) -> String? { body(.cluster, cluster)?["server"]?.scalar?.string }

    /// Whether an entry of `users` has credentials that are not known to be somebody's.
    func hasCredentials(_ entry: String, ofOtherThan username: String) -> Bool {
        guard let user = body(.user, entry), user.mapping?.isEmpty == false else { return false }
        if let arguments = user["exec"]?["args"]?.sequence {
            return !arguments.contains { $0.scalar?.string == "--username=\(username)" }
        }
        let pem = user["client-certificate-data"]?.scalar.flatMap { Data(base64Encoded: $0.string) } ?? Data()
        return (try? CertificateInspector.inspect(pem: String(decoding: pem, as: UTF8.self)))?.commonName != username
    }

    private func body(_ section: Section, _ name: String) -> Node? {
        entries(section).first { Self.name(of: $0) == name }?[section.rawValue]
    }

    /// Changes some fields of an entry, which is added if it is missing; a field without a value is removed.
    mutating func set(_ section: Section, _ name: String, _ fields: KeyValuePairs<String, String?>) {
        change(section, name) { body in
            for (key, value) in fields { body[key] = value.map(YamlText.scalar) }
        }
    }

    /// Has kubectl run a command for a user's credentials.
    mutating func set(_ plugin: AuthPlugin, of user: String) {
        func mapping(_ pairs: [(String, Node)]) -> Node { Node(pairs.map { (Node($0), $1) }) }
        let variables = plugin.variables.sorted { $0.key < $1.key }.map {
            mapping([("name", YamlText.scalar($0)), ("value", YamlText.scalar($1))])
        }
        let exec = [
            ("apiVersion", YamlText.scalar(AuthPlugin.apiVersion)), ("command", YamlText.scalar(plugin.command)),
            ("args", Node(plugin.arguments.map(YamlText.scalar))),
        ]
        change(.user, user) { $0["exec"] = mapping(exec + (variables.isEmpty ? [] : [("env", Node(variables))])) }
    }

    private mutating func change(_ section: Section, _ name: String, _ change: (inout Node.Mapping) -> Void) {
        if root["apiVersion"] == nil { root["apiVersion"] = Node("v1") }
        if root["kind"] == nil { root["kind"] = Node("Config") }
        var all = entries(section)
        if !has(section, name) { all.append(Node([(Node("name"), YamlText.scalar(name))])) }
        for index in all.indices where Self.name(of: all[index]) == name {
            var body = all[index][section.rawValue]?.mapping ?? Node.Mapping([], Tag(.map))
            change(&body)
            all[index][section.rawValue] = .mapping(body)
        }
        root[section.list] = Node(all, Tag(.seq), .block)
    }

    mutating func remove(_ section: Section, _ name: String) {
        root[section.list] = Node(entries(section).filter { Self.name(of: $0) != name }, Tag(.seq), .any)
    }

    /// Empty if there is none.
    var currentContext: String {
        get { root["current-context"].flatMap { $0.tag == Tag(.null) ? nil : $0.scalar?.string } ?? "" }
        set {
            root["current-context"] = newValue.isEmpty ? Node("", Tag(.str), .doubleQuoted) : YamlText.scalar(newValue)
        }
    }

    func text() throws -> String { try YamlText.text(of: root) }

    private func entries(_ section: Section) -> [Node] { root[section.list]?.sequence.map(Array.init) ?? [] }

    private static func name(of entry: Node) -> String? { entry["name"]?.scalar?.string }
}
