// SPDX-License-Identifier: Apache-2.0
package import Core
import FoundationEssentials
import KubeAPI
package import NodeAPI

/// The change that gives a registered node the labels and taints of its instance group.
///
/// Labels and taints that others have set stay. An annotation on the node records which ones belong to the group and
/// from which generation, so that a machine that follows an older generation can leave the node alone.
package struct NodeMarking {
    /// What the annotation records.
    struct Record: Codable, Equatable {
        var generation: Int
        var labels: [String]
        /// Each in the form `key:Effect`.
        var taints: [String]
    }

    package static let annotation = "kopslite.io/group-marks"
    /// The role labels and taints of all releases, which belong to the group when there is no annotation yet.
    private static let roles = ["control-plane", "master", "node"].map { "node-role.kubernetes.io/\($0)" }

    let marks: NodeAttributes
    let generation: Int

    package init(marks: NodeAttributes, generation: Int) {
        self.marks = marks
        self.generation = generation
    }

    /// Those of a group's taints that a node lacks, and that would evict its pods whatever their budgets.
    package static func evictingTaints(among declared: [String], missingOn node: JSONValue) -> [String] {
        let present = Set(taints(of: node).map(text))
        return declared.compactMap(taint).filter { $0["effect"] == "NoExecute" }.map(text).filter {
            !present.contains($0)
        }
    }

    /// The marking for a node that has not been drained, which lacks the taints that would evict its pods.
    ///
    /// The group's former taints with the same keys stay, so that the node is not open to every pod meanwhile.
    package func sparingPods(on node: JSONValue) -> NodeMarking {
        let waiting = Self.evictingTaints(among: marks.taints, missingOn: node)
        let keys = Set(waiting.compactMap(Self.taint).map { $0["key"]?.string })
        let harmless = marks.taints.compactMap(Self.taint).filter { !waiting.contains(Self.text($0)) }
        let replaceable = Set(Self.record(of: node)?.taints ?? []).subtracting(harmless.map(Self.name))
        let former = Self.taints(of: node).filter {
            keys.contains($0["key"]?.string) && replaceable.contains(Self.name($0))
        }
        let spared = NodeAttributes(labels: marks.labels, taints: (harmless + former).map(Self.text))
        return NodeMarking(marks: spared, generation: generation)
    }

    /// Whether the node has the marks of a newer generation.
    package func isSuperseded(on node: JSONValue) -> Bool { Self.record(of: node)?.generation ?? 0 > generation }

    /// What the patch does, in lines such as `+ label team=blue`.
    package func changes(to node: JSONValue) throws -> [String] {
        func lines(_ labels: [String: JSONValue], _ taints: [JSONValue]) -> Set<String> {
            let pairs = labels.compactMapValues(\.string).map { "label \($0.key)=\($0.value)" }
            return Set(pairs + taints.map { "taint \(Self.text($0))" })
        }
        guard let patch = try patch(of: node) else { return [] }
        let labels = node["metadata"]?["labels"]?.object ?? [:]
        let old = lines(labels, Self.taints(of: node))
        let new = lines(
            labels.merging(patch["metadata"]?["labels"]?.object ?? [:]) { $1 },
            patch["spec"]?["taints"]?.array ?? Self.taints(of: node)
        )
        return old.subtracting(new).sorted().map { "- \($0)" } + new.subtracting(old).sorted().map { "+ \($0)" }
    }

    /// The merge patch; `nil` if the node is up to date.
    package func patch(of node: JSONValue) throws -> JSONValue? {
        let metadata = node["metadata"]
        let found = metadata?["labels"]?.object ?? [:]
        let taints = Self.taints(of: node)
        let noted = Self.record(of: node)
        let before =
            noted ?? Record(generation: 0, labels: Self.roles, taints: Self.roles.map { "\($0):NoSchedule" })

        var labels = marks.labels.filter { found[$0.key]?.string != $0.value }.mapValues(JSONValue.string)
        // The drain puts the group's value back when it ends.
        if Drain.hasExcluded(node) { labels[Drain.exclusionLabel] = nil }
        for name in before.labels where marks.labels[name] == nil && found[name] != nil { labels[name] = .null }

        let wanted = marks.taints.compactMap(Self.taint)
        let names = Set(wanted.map(Self.name))
        let others = taints.filter { !names.contains(Self.name($0)) && !before.taints.contains(Self.name($0)) }
        // An existing taint keeps the time at which it was added.
        let kept = wanted.map { taint in
            taints.first { Self.name($0) == Self.name(taint) && $0["value"]?.string == taint["value"]?.string } ?? taint
        }
        let changesTaints = Set((others + kept).map(Self.text)) != Set(taints.map(Self.text))

        let after = Record(generation: generation, labels: marks.labels.keys.sorted(), taints: names.sorted())
        guard !labels.isEmpty || changesTaints || noted?.labels != after.labels || noted?.taints != after.taints else {
            return nil
        }
        let text = String(decoding: try JSONEncoder.sorted().encode(after), as: UTF8.self)
        var patch: JSONValue = [
            "metadata": ["annotations": [Self.annotation: .string(text)], "labels": .object(labels)]
        ]
        // The patch replaces the whole list, so the resource version guards against losing a concurrent change.
        if let version = metadata?["resourceVersion"] { patch["metadata"]?["resourceVersion"] = version }
        if changesTaints { patch["spec"] = ["taints": .array(others + kept)] }
        return patch
    }

    private static func record(of node: JSONValue) -> Record? {
        node.annotation(annotation).flatMap { try? JSONDecoder().decode(Record.self, from: Data($0.utf8)) }
    }

    private static func taints(of node: JSONValue) -> [JSONValue] { node["spec"]?["taints"]?.array ?? [] }

    /// Converts `key=value:Effect` to a v1 Taint; invalid ones were refused when they were declared.
    private static func taint(_ text: String) -> JSONValue? {
        guard let colon = text.lastIndex(of: ":") else { return nil }
        let parts = text[..<colon].split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        var taint: JSONValue = [
            "key": .string(String(parts[0])), "effect": .string(String(text[text.index(after: colon)...])),
        ]
        if parts.count == 2, !parts[1].isEmpty { taint["value"] = .string(String(parts[1])) }
        return taint
    }

    /// Key and effect, which identify a taint on a node.
    private static func name(_ taint: JSONValue) -> String {
        "\(taint["key"]?.string ?? ""):\(taint["effect"]?.string ?? "")"
    }

    /// A taint as `key=value:Effect`, or as `key:Effect` if it has no value.
    private static func text(_ taint: JSONValue) -> String {
        guard let value = taint["value"]?.string, !value.isEmpty else { return name(taint) }
        return "\(taint["key"]?.string ?? "")=\(value):\(taint["effect"]?.string ?? "")"
    }
}
