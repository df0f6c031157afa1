// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// An add-on that its own project maintains, as one of the files in `Entries` describes it.
struct CatalogueEntry: Sendable {
    let document: JSONValue

    var name: String { document["name"]?.string ?? "" }
    /// The field of the spec that switches it on, such as `networking.calico`.
    var field: String { document["field"]?.string ?? "" }
    var path: SpecPath { field.split(separator: ".").reduce(SpecPath("spec")) { $0.key(String($1)) } }
    var isPodNetwork: Bool { field.hasPrefix("networking.") }
    /// Whether a new cluster gets it unless its spec says otherwise.
    var isDefault: Bool { document["default"] == .bool(true) }
    /// The settings below its field, each with its default or null; those of a nested object have dots in their names.
    var defaults: [String: JSONValue] { document["settings"]?.object ?? [:] }
    /// The names of the ConfigMaps whose changes its pods follow without a restart.
    var reloads: [String] { document["reloads"]?.array?.compactMap(\.string) ?? [] }
    /// Whether a cluster has to pass through each of its minor releases.
    var needsConsecutiveMinors: Bool { document["consecutiveMinors"] == .bool(true) }
    var versions: [String] { releases.compactMap { $0["version"]?.string } }
    var releases: [JSONValue] { document["releases"]?.array ?? [] }

    func suits(cloud: String) -> Bool { document["clouds"]?.array?.contains(.string(cloud)) ?? true }

    /// Whether the machines do its work themselves.
    func isSuperseded(in spec: ClusterSpec) -> Bool { name == ClusterSpec.policyAddon && spec.suitsOwnEnforcer }

    /// Whether a spec switches it on or off; `nil` if it does neither.
    func isChosen(in spec: JSONValue, _ override: AddonOverride?) -> Bool? {
        if let enabled = override?.enabled { return enabled }
        guard let stated = spec.member(at: field) else { return nil }
        // Stating the field is enough where kops has no `enabled` below it.
        return stated["enabled"].map { $0 == .bool(true) } ?? (defaults["enabled"] == nil || isDefault)
    }

    /// What a spec states, with the defaults.
    ///
    /// Those of `kops` come first; one in a nested object holds only if the spec has that object.
    func settings(in spec: JSONValue, kops: JSONValue? = .none) -> JSONValue {
        var settings: JSONValue = [:]
        for (name, value) in defaults {
            let parts = name.split(separator: ".").map(String.init)
            let hasParent = parts.count == 1 || spec.member(at: "\(field).\(parts[0])") != .none
            let stated = spec.member(at: "\(field).\(name)") ?? (hasParent ? kops?[name] : .none)
            if parts.count > 1, settings[parts[0]]?.object == nil { settings[parts[0]] = [:] }
            if parts.count > 1 {
                settings[parts[0]]?[parts[1]] = stated ?? value
            } else {
                settings[name] = stated ?? value
            }
        }
        return settings
    }

    /// For each member of `notices`, whether one of its patterns matches a line `PATH=VALUE` of an override.
    func notices(in override: AddonOverride?) -> JSONValue {
        func lines(of value: JSONValue, at path: [String]) -> [String] {
            if let elements = value.array { return elements.flatMap { lines(of: $0, at: path) } }
            if let members = value.object, !members.isEmpty {
                return members.flatMap { lines(of: $1, at: path + [$0]) }
            }
            return ["\(path.joined(separator: "."))=\(value.scalarText ?? "")"]
        }
        let stated = override.map { lines(of: $0.document, at: []) } ?? []
        return .object(
            (document["notices"]?.object ?? [:]).mapValues { patterns in
                let expressions = (patterns.array ?? []).compactMap { try? Regex($0.string ?? "").ignoresCase() }
                return .bool(expressions.contains { expression in stated.contains { $0.contains(expression) } })
            }
        )
    }

    /// The settings that it does not take.
    func problems(of stated: JSONValue, below prefix: String = "", at path: SpecPath) -> [SpecProblem] {
        CloudSettings(stated.object ?? [:]).values.sorted { $0.key < $1.key }.flatMap { key, value -> [SpecProblem] in
            let setting = prefix + key
            if defaults.keys.contains(where: { $0.hasPrefix(setting + ".") }) {
                return problems(of: value, below: setting + ".", at: path.key(key))
            }
            guard defaults[setting] != nil else {
                let means = document["chart"] == .bool(true) ? "values or patches" : "patches"
                return [
                    SpecProblem.unsupported(
                        path.key(key),
                        "is not supported",
                        remedy: "remove it, and give the add-on \(name) \(means) in spec.addonOverrides"
                    )
                ]
            }
            let choices = document["choices"]?[setting]?.array?.compactMap(\.scalarText)
            return choices.map { SettingRule.oneOf($0).problems(of: value, at: path.key(key)) } ?? []
        }
    }

    /// The release with a version; `nil` if there is none.
    func release(_ version: String) -> JSONValue? {
        let wanted = Self.bare(version)
        if let found = releases.first(where: { Self.bare($0["version"]?.string ?? "") == wanted }) { return found }
        // Any other version becomes part of a URL, so it has to look like one.
        guard KubernetesVersion(reported: wanted) != nil, FlagRule.consists(wanted, of: ".-") else {
            return .none
        }
        return Interpolator(parameters: ["version": .string(wanted)]).filled(document["otherReleases"])
    }

    /// The refusals of its needs that a cloud cannot meet.
    func refusals(of needs: AddonNeeds, in cloud: any CloudRules) -> [SpecProblem] {
        guard cloud.has(.firewall), !cloud.has(.anyProtocol) else { return [] }
        let alternative = document["withoutProtocols"]
        return needs.ipProtocols.map { number in
            SpecProblem(
                alternative?["field"]?.string.map(path.key) ?? path,
                "\(cloud.title)'s firewalls drop \(number == 4 ? "IP-in-IP" : "IP protocol \(number)")",
                remedy: alternative?["remedy"]?.string
                    ?? "use a pod network with VXLAN instead of \(name), such as flannel"
            )
        }
    }

    /// Its releases, for a remedy.
    var offer: String {
        releases.filter { $0["former"] != true }.map {
            "\($0["version"]?.string ?? "") for Kubernetes \($0["kubernetes"]?.string ?? "")"
        }.joined(
            separator: ", "
        )
    }

    func files(of release: JSONValue) -> [AddonFile] {
        let source = (release["source"] ?? document["source"])?.string ?? ""
        let version = release["version"]?.string ?? ""
        let listed = release["files"] ?? document["files"]
        let digests =
            listed?.object ?? Dictionary(uniqueKeysWithValues: (listed?.array ?? []).map { ($0.string ?? "", .null) })
        return digests.sorted { $0.key < $1.key }.map { name, digest in
            let path = "addons/\(self.name)/\(version)/\(name.split(separator: "/").last ?? "")"
            return AddonFile(name: name, url: "\(source)/\(name)", path: path, sha256: digest.string)
        }
    }

    private static func bare(_ version: String) -> String { String(version.trimmingPrefix("v")) }
}

/// A manifest or a chart.
package struct AddonFile: Sendable, Equatable {
    /// Its path in its project.
    let name: String
    /// Where its project has it.
    package let url: String
    /// Its path in a file repository.
    package let path: String
    /// `nil` if it is locked at its first use.
    package var sha256: String?
}
