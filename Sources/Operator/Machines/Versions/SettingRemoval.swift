// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// The commands that take a flag, a gate, an API or an admission plugin out of every place where a spec sets it.
struct SettingRemoval {
    /// What is left of a field; empty if nothing.
    private struct Edit {
        let path: [String]
        var rest: [String] = []
        /// Whether `set` adds to the field, so that it has to be removed first.
        var isList = false
    }

    let name: String
    /// What also has to leave a list, so that the commands for two settings do not undo each other.
    let others: [String]
    let component: Component
    let cluster: ResolvedCluster

    func commands(for group: InstanceGroup) -> [String] {
        let isOfControlPlane = component == .kubelet && group.spec.role.role == .controlPlane
        let sections = [component.section] + (isOfControlPlane ? ["masterKubelet"] : [])
        return commands(in: sections, of: cluster.cluster.document, object: "cluster \(cluster.name)")
            + commands(
                in: [component.section],
                of: group.document,
                object: "instancegroup \(group.metadata.name) --name \(cluster.name)"
            )
    }

    private func commands(in sections: [String], of document: JSONValue, object: String) -> [String] {
        sections.flatMap { edits(in: document["spec"]?[$0] ?? .null, at: ["spec", $0]) }.flatMap { edit in
            let path = edit.path.joined(separator: ".")
            let removal = edit.rest.isEmpty || edit.isList ? [["unset", object, Self.quoted(path)]] : []
            let rest =
                edit.rest.isEmpty ? [] : [["set", object, Self.quoted("\(path)=\(edit.rest.joined(separator: ","))")]]
            return (removal + rest).map { (["kopslite"] + $0).joined(separator: " ") }
        }
    }

    private func edits(in value: JSONValue, at path: [String]) -> [Edit] {
        if let members = value.object {
            return members.sorted { $0.key < $1.key }.flatMap { key, member in
                Self.name(in: key) == name ? [Edit(path: path + [key])] : edits(in: member, at: path + [key])
            }
        }
        let entries = (value.array ?? [value]).compactMap(\.string).flatMap { $0.split(separator: ",") }.map(
            String.init
        )
        guard entries.map(Self.name).contains(name) else { return [] }
        return [
            Edit(path: path, rest: entries.filter { !others.contains(Self.name(in: $0)) }, isList: value.array != nil)
        ]
    }

    private static func name(in entry: String) -> String {
        let key = entry.prefix { $0 != "=" }.drop { $0 == "-" || $0 == " " }
        return RemovedSettings.groupVersion(String(key)).replacing("_", with: "-")
    }

    private static func quoted(_ word: String) -> String {
        let isPlain = word.allSatisfy { $0.isLetter || $0.isNumber || "./,=_-".contains($0) }
        return isPlain ? word : "'\(word.replacing("'", with: "'\\''"))'"
    }
}
