// SPDX-License-Identifier: Apache-2.0
import Addons
import CloudObjects
import ClusterAPI
package import Convergence
import Core

/// What differs between the objects of two generations.
package struct ObjectDifference {
    private struct Entry {
        let sign: String
        /// Such as `spec/cluster.json`.
        let name: String
        var fields: [FieldChange] = []
        /// The objects that an add-on gains or loses, and the pods that restart.
        var contents: [Change] = []
        /// Whether it is an add-on that may have any text of the operator's in it.
        var isPrivate = false
    }

    private let entries: [Entry]

    package init(from old: [String: [UInt8]], to new: [String: [UInt8]]) {
        let index = new[AddonIndex.objectName].flatMap { try? AddonIndex(json: $0) }
        let hasOverrides = index != nil || old[AddonIndex.objectName] != nil
        let secrets = ChartSecrets(
            in: [old, new].compactMap { try? JSONValue(parsing: $0["spec/cluster.json"] ?? []) }
        )
        entries = Set(old.keys).union(new.keys).sorted().compactMap { name -> Entry? in
            guard old[name] != new[name] else { return nil }
            var entry = Entry(sign: new[name] == nil ? "-" : old[name] == nil ? "+" : "~", name: name)
            var documents =
                entry.sign == "~" ? [old[name], new[name]].compactMap { try? JSONValue(parsing: $0 ?? []) } : []
            if let key = AddonIndex.key(of: name) {
                let isBuiltIn = Addon.Origin.split(key).origin == .builtIn
                let difference = AddonDifference(
                    from: old[name],
                    to: new[name],
                    isReleased: new[name] == nil && (index ?? AddonIndex()).kept.contains(key)
                )
                (entry.contents, entry.isPrivate) = (
                    isBuiltIn && entry.sign == "+" ? [] : difference.objects, hasOverrides || !isBuiltIn
                )
                entry.contents += difference.restarts
                if documents.count == 2 { documents = [difference.common.old, difference.common.new] }
            } else if name == AddonIndex.objectName {
                documents = documents.map(Self.withoutDigests)
            }
            guard documents.count == 2 else { return entry }
            if !name.hasPrefix("spec/") { documents = documents.map(Self.keyed) }
            entry.fields = FieldChange.between(documents[0], and: documents[1])
            if AddonIndex.key(of: name) != nil { entry.fields = entry.fields.map(secrets.hidden) }
            return entry
        }
    }

    private static func withoutDigests(_ index: JSONValue) -> JSONValue {
        .object(
            (index["addons"]?.object ?? [:]).mapValues {
                .object($0.object?.filter { $0.key != "inputs" && $0.key != "files" } ?? [:])
            }
        )
    }

    /// One change per object, with the fields that differ as its parts.
    ///
    /// With `withholding`, only values that a ``ValueAllowlist`` shows are in them.
    package func changes(withholding: Bool) -> [Change] {
        entries.map { entry -> Change in
            var allowlist = ValueAllowlist(of: entry.name)
            let fields = withholding ? (entry.isPrivate ? [] : entry.fields).map { allowlist.shown($0) } : entry.fields
            let contents: [Change] = withholding ? [] : entry.contents
            return Change(entry.sign, entry.name.onOneLine, parts: contents + fields.map(\.change))
        }
    }

    /// The changes as they are printed.
    package func lines(withholding: Bool = false) -> [String] { changes(withholding: withholding).flatMap(\.lines) }

    /// The change in a few words, such as `cluster: kubelet.maxPods; add group large`; `nil` if there is none.
    ///
    /// Machines read the message of a generation, so it has no values.
    package var summary: String? {
        var parts = entries.filter { $0.name.hasPrefix("spec/") }.map(Self.summary)
        if parts.isEmpty, !entries.isEmpty {
            let fields = entries.filter { $0.name.hasPrefix("nodes/") }.flatMap(\.fields)
            let topics = Set(fields.map { Self.topic(of: $0.path.names) })
            parts = ["update " + (topics.isEmpty ? "add-ons" : topics.sorted().joined(separator: ", "))]
        }
        return parts.isEmpty ? nil : Self.list(parts, separator: "; ").onOneLine
    }

    private static func summary(of entry: Entry) -> String {
        let parts = entry.name.dropLast(".json".count).split(separator: "/")
        let subject = parts.count < 3 ? "cluster" : (parts[1] == "instancegroups" ? "group " : "SSH key ") + parts[2]
        guard entry.sign == "~" else { return (entry.sign == "+" ? "add " : "delete ") + subject }
        let names = entry.fields.map { field in
            let keys = field.path.names.drop { $0 == "spec" }
            let isExtra = ["extraArgs", "extraConfig"].contains(keys.dropFirst().first)
            return keys.prefix(isExtra ? 3 : 2).joined(separator: ".")
        }
        return names.isEmpty ? "rewrite \(subject)" : "\(subject): \(list(Set(names).sorted(), separator: ", "))"
    }

    /// What a field of a `NodeConfig` is about, if it changes although no spec does.
    private static func topic(of names: [String]) -> String {
        let keys = [
            "certificateAuthorities", "signingPairs", "trustedPairs", "keysetRevisions", "kubeletSigner", "readerKeys",
            "endpointKeys",
        ]
        if ["assets", "arm64Assets", "nodeup"].contains(names.first) { return "assets" }
        return names.contains { keys.contains($0) || $0.hasPrefix("secret") || $0 == "backupRecipients" }
            ? "keys and secrets" : "machine settings"
    }

    private static func list(_ parts: [String], separator: String) -> String {
        let rest = parts.count > 3 ? ["\(parts.count - 3) more"] : []
        return (parts.prefix(3) + rest).joined(separator: separator)
    }

    /// The document with lists of files and of Kubernetes objects as maps, so that they are compared one by one.
    private static func keyed(_ value: JSONValue) -> JSONValue {
        if let members = value.object { return .object(members.mapValues(keyed)) }
        guard let elements = value.array, !elements.isEmpty, NamedParts(value) == nil else { return value }
        let keys = elements.compactMap { element -> String? in
            guard let kind = element["kind"]?.string else { return element["path"]?.string }
            return element["metadata"]?["name"]?.string.map { "\(kind)/\($0)" }
        }
        return Set(keys).count == elements.count
            ? .object(Dictionary(uniqueKeysWithValues: zip(keys, elements))) : value
    }
}

extension SpecPath {
    /// The keys on the path, without the positions in lists.
    var names: [String] {
        parts.compactMap { part in
            if case .key(let name) = part { name } else { nil }
        }
    }
}
