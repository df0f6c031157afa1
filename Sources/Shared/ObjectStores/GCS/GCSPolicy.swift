// SPDX-License-Identifier: Apache-2.0
import Core
package import StateStore

/// Store access as conditional bindings of Google Cloud IAM, one for each verb.
///
/// - Source: "Attribute reference for IAM Conditions". Conditions know no patterns, and may have 12 logic operators.
package struct GCSPolicy {
    private let access: StoreAccess
    private let location: BucketLocation

    package init(access: StoreAccess, location: BucketLocation) { (self.access, self.location) = (access, location) }

    /// A role, and the condition that narrows it.
    package struct Binding {
        /// Different for each binding of an access.
        package let name: String
        package let verb: StoreAccess.Verb
        package let expression: String

        /// Overwriting an object takes delete permission, so writing and removing need the same role.
        package var role: String {
            verb == .read || verb == .list ? "roles/storage.objectViewer" : "roles/storage.objectUser"
        }
    }

    /// One for each verb that is needed; a rule with exceptions has its own, which leaves room for their operators.
    package var bindings: [Binding] {
        StoreAccess.Verb.allCases.flatMap { verb -> [Binding] in
            let rules = access.rules.filter { $0.verbs.contains(verb) }
            guard !rules.isEmpty else { return [] }
            // Listing is a permission on the bucket, which no binding can narrow to a prefix.
            guard verb != .list else {
                return [Binding(name: verb.rawValue, verb: verb, expression: "resource.name == '\(bucket)'")]
            }
            let cluster = (location.prefix.isEmpty ? "" : "\(location.prefix)/") + rules[0].pattern[0]
            let within = "resource.name.startsWith(\(name("\(cluster)/")))"
            let names = rules.filter(\.exceptions.isEmpty).map(expression).joined(separator: " || ")
            let narrowed = rules.filter { !$0.exceptions.isEmpty }.map { rule in
                let all = [within, expression(rule)] + rule.exceptions.map { exclusion(of: $0, from: rule) }
                let title = "\(verb.rawValue)-\(rule.pattern[rule.pattern.count - 2])"
                return Binding(name: title, verb: verb, expression: all.joined(separator: " && "))
            }
            return [Binding(name: verb.rawValue, verb: verb, expression: "\(within) && (\(names))")] + narrowed
        }
    }

    /// The bindings without members, which are the machines' service accounts.
    var document: JSONValue {
        let all = bindings.map { binding -> JSONValue in
            [
                "role": .string(binding.role), "members": [],
                "condition": ["title": .string("kopslite-\(binding.name)"), "expression": .string(binding.expression)],
            ]
        }
        return ["bindings": .array(all)]
    }

    /// It has no logic operator.
    ///
    /// What is extracted is empty unless the name is there, and the generation's number otherwise.
    private func exclusion(of exception: String, from rule: StoreAccess.Rule) -> String {
        let pieces = location.path(rule).split(separator: "*")
        return "resource.name.extract(\(name("\(pieces[0]){part}\(pieces[1])\(exception.filter { $0 != "*" })"))) == ''"
    }

    private var bucket: String { "projects/_/buckets/\(location.bucket)" }

    /// What follows the first `*` has to be somewhere behind it.
    private func expression(_ rule: StoreAccess.Rule) -> String {
        let pieces = location.path(rule).split(separator: "*", omittingEmptySubsequences: false)
        if pieces.count == 1 { return "resource.name == \(name(pieces[0]))" }
        if pieces[1].allSatisfy({ $0 == "/" }) { return "resource.name.startsWith(\(name(pieces[0])))" }
        return "resource.name.extract(\(name("\(pieces[0]){part}\(pieces[1])"))) != ''"
    }

    private func name(_ path: some StringProtocol) -> String {
        "'\(bucket)/objects/\(String(path).replacing("\\", with: "\\\\").replacing("'", with: "\\'"))'"
    }
}
