// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import Core

/// Finds the declared settings with which the components of a release exit.
///
/// A field is refused by its component's table. These rows have gaps, so their silence proves nothing.
package enum RemovedSettings {
    /// The commands that remove each setting, by what is wrong with it.
    typealias Findings = [String: [String]]

    private struct Row {
        let minor: Int
        let kind: String
        let names: Set<String>
    }

    private static let rows: [Row] = table.split(separator: "\n").map { line in
        let words = line.split(separator: " ").map(String.init)
        return Row(minor: Int(words[0]) ?? .max, kind: words[1], names: Set(words.dropFirst(2)))
    }

    /// For a release that emulates `served`, and for the end of that.
    package static func warnings(
        for cluster: ResolvedCluster,
        in release: KubernetesVersion,
        serving served: KubernetesVersion? = nil
    ) -> [String] {
        let present = findings(for: cluster, in: release, serving: served ?? release)
        return findings(for: cluster, in: release, serving: release).map { fault, commands in
            line(
                present[fault] == nil ? "\(fault) once the upgrade is finished, and --finish is refused" : fault,
                commands
            )
        }.sorted()
    }

    static func line(_ fault: String, _ commands: [String]) -> String {
        "\(fault); remove it from the spec" + (commands.isEmpty ? "" : ": " + commands.joined(separator: " && "))
    }

    /// Emulation brings back no flag or gate that the program lacks, but it unlocks gates and keeps the nodes behind.
    static func findings(
        for cluster: ResolvedCluster,
        in release: KubernetesVersion,
        serving served: KubernetesVersion
    ) -> Findings {
        var found: Findings = [:]
        for group in cluster.groups {
            for (component, options) in cluster.components(of: group) {
                let program = [.kubelet, .proxy].contains(component) ? served : release
                let hits = rows.filter { $0.minor <= ($0.kind.hasPrefix("locked") ? served : program).minor }.flatMap {
                    row in
                    faults(by: row, in: options, of: component).map {
                        (name: $0.key, fault: "Kubernetes 1.\(row.minor) \($0.value)")
                    }
                }
                for hit in hits {
                    let fault = "\(hit.fault), so \(component.rawValue) will not start"
                    let removal = SettingRemoval(
                        name: hit.name,
                        others: hits.map(\.name),
                        component: component,
                        cluster: cluster
                    )
                    let known = found[fault] ?? []
                    found[fault] = known + removal.commands(for: group).filter { !known.contains($0) }
                }
            }
        }
        return found
    }

    /// By the name of the setting.
    private static func faults(by row: Row, in options: ComponentOptions, of component: Component) -> [String: String] {
        let flags = options.flags
        func each(_ names: some Sequence<String>, _ fault: (String) -> String) -> [String: String] {
            row.names.intersection(names).reduce(into: [:]) { $0[$1] = fault($1) }
        }
        let configured = (options.configuration["featureGates"]?.object ?? [:]).compactMapValues(\.scalarText)
        let gates = configured.merging(entries(in: flags["feature-gates"])) { $1 }
        switch row.kind {
        case "gate": return each(gates.keys) { "has removed the feature gate \($0)" }
        case "locked-on", "locked-off":
            let value = row.kind == "locked-on"
            let opposed = gates.filter { Bool(spelledInGo: $1) == !value }
            return each(opposed.keys) { "has locked the feature gate \($0) to \(value)" }
        case "api":
            return each(entries(in: flags["runtime-config"]).keys.map(groupVersion)) { "has removed the API \($0)" }
        case "plugin":
            let lists = ["enable-admission-plugins", "disable-admission-plugins", "admission-control"]
            return each(lists.flatMap { entries(in: flags[$0]).keys }) { "has removed the admission plugin \($0)" }
        case "all", component.rawValue: return each(flags.keys) { "has removed the flag --\($0)" }
        default: return [:]
        }
    }

    /// A key of `runtimeConfig` may go on with a resource.
    static func groupVersion(_ key: String) -> String { key.split(separator: "/").prefix(2).joined(separator: "/") }

    /// The values in a list such as `a=true,b`, by name.
    private static func entries(in list: String?) -> [String: String] {
        (list ?? "").filter { $0 != " " }.split { $0 == "," || $0 == "\n" }.reduce(into: [:]) { entries, entry in
            let name = entry.prefix { $0 != "=" }
            entries[String(name)] = String(entry.dropFirst(name.count + 1))
        }
    }
}
