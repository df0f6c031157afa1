// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeAPI

@testable import Catalogue

extension CatalogueEntry {
    /// The members that are taken as they are, and those that are filled in.
    private static let fixedMembers: Set<String> = [
        "choices", "clouds", "consecutiveMinors", "default", "field", "files", "name", "notices", "releases", "reloads",
        "settings", "source", "unpublished", "withoutProtocols",
    ]
    private static let filledMembers: Set<String> = [
        "chart", "fixed", "kopsSettings", "namespace", "needs", "objects", "patches", "provides", "refusals", "replace",
        "use",
        "values",
        "warnings",
    ]

    /// Its mistakes, given the parameters that all entries share.
    func faults(with shared: JSONValue) -> [String] {
        var check = NotationCheck(parameters: shared)
        check.parameters["settings"] = settings(in: [:])
        check.parameters["notices"] = notices(in: nil)
        let releases = (document["releases"]?.array ?? []) + [document["otherReleases"] ?? [:]]
        check.parameters["release"] = .object(releases.reduce(into: [:]) { $0.merge($1.object ?? [:]) { $1 } })
        // One member of `let` cannot use another.
        var found = check.faults(in: document["let"] ?? [:])
        check.parameters["let"] = document["let"]
        found += NotationCheck(parameters: ["version": ""]).faults(in: document["otherReleases"] ?? [:])
        for (member, value) in (document.object ?? [:]).sorted(by: { $0.key < $1.key }) {
            if Self.filledMembers.contains(member) {
                found += check.faults(in: value)
            } else if !Self.fixedMembers.contains(member), member != "let", member != "otherReleases" {
                found.append("an entry has no member \(member)")
            }
        }
        let strange = (document["kopsSettings"]?.object ?? [:]).keys.filter { defaults[$0] == nil }
        found += strange.sorted().map { "there is no setting \($0)" }
        let needs = document["needs"]?.object?.keys.filter { !AddonNeeds.members.contains($0) } ?? []
        found += needs.sorted().map { "there is no need \($0)" }
        found += Self.texts(in: document["needs"]?["ports"]).filter { !AddonNeeds.isPort($0) }.map {
            "no firewall could admit \($0)"
        }
        found += Self.texts(in: document["provides"]).filter { Capability(rawValue: $0) == nil }.map {
            "there is no capability \($0)"
        }
        for chain in document["needs"]?["chains"]?.array ?? [] where AddonChain(document: chain) == nil {
            found.append("a chain needs a name, a table, a hook, a namespace and a container")
        }
        let patterns = (document["notices"]?.object ?? [:]).values.flatMap { Self.texts(in: $0) }
        found += patterns.filter { (try? Regex($0)) == nil }.map { "\($0) is no regular expression" }
        if name.isEmpty || field.isEmpty { found.append("an entry needs a name and a field") }
        return found.map { "\(name): \($0)" }
    }

    /// The texts in all branches.
    private static func texts(in value: JSONValue?) -> [String] {
        if let members = value?.object { return texts(in: members["$then"]) + texts(in: members["$else"]) }
        return value?.array?.flatMap(texts) ?? value?.scalarText.map { [$0] } ?? []
    }
}

extension AddonNeeds {
    /// The names that an entry may have below `needs`.
    fileprivate static let members: Set<String> = [
        "chains", "controlPlaneLabels", "everyNode", "files", "kubelet", "machineNetwork", "mounts", "permissions",
        "ports", "privateDirectories", "serviceAccount", "sysctls", "tokenWebhook", "tolerations", "workload",
    ]

    /// Whether a text can be one of the ``ports``.
    ///
    /// Every firewall admits all of TCP and UDP between machines, except for etcd's ports, which no add-on may have.
    fileprivate static func isPort(_ text: String) -> Bool {
        let parts = text.split(separator: "/")
        guard parts.count == 2, let number = Int(parts[1]) else { return false }
        switch parts[0] {
        case "ip": return (1...255).contains(number)
        case "udp": return (1...65535).contains(number)
        case "tcp": return (1...65535).contains(number) && !EtcdClusterConfig.portRange.contains(number)
        default: return false
        }
    }
}
