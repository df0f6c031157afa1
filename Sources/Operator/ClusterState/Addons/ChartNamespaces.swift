// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import KubeAPI

/// Adds the namespace of each release to its objects; like every namespace, it is never pruned.
enum ChartNamespaces {
    private static let standard = ["default", "kube-node-lease", "kube-public", "kube-system"]

    /// Some objects with a namespace, unless every cluster has that or it is among them.
    static func adding(_ name: String, to objects: [JSONValue]) -> [JSONValue] {
        standard.contains(name) || objects.contains { declares($0, name) } ? objects : [plain(name)] + objects
    }

    /// Leaves a namespace to an add-on that says more about it than its name, since two must not differ about an object.
    static func declare(of charts: [ChartRelease], in published: inout PublishedAddons) throws {
        guard !charts.isEmpty else { return }
        let all = try published.addons().flatMap(\.objects)
        for chart in charts where !standard.contains(chart.namespace) {
            let key = Addon.Origin.custom.key(of: chart.name)
            guard let manifest = published.manifests[key] else { continue }
            let namespace = plain(chart.namespace)
            let own = try Addon(key: key, json: manifest).objects
            let isDeclared = all.contains { declares($0, chart.namespace) && $0 != namespace }
            let objects = isDeclared ? own.filter { $0 != namespace } : adding(chart.namespace, to: own)
            if objects != own { published.manifests[key] = try JSONValue.array(objects).encoded(pretty: false) }
        }
    }

    private static func plain(_ name: String) -> JSONValue {
        ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": .string(name)]]
    }

    private static func declares(_ object: JSONValue, _ name: String) -> Bool {
        object["kind"] == "Namespace" && object["apiVersion"] == "v1" && object.objectName == name
    }
}
