// SPDX-License-Identifier: Apache-2.0
public import Core
package import KubeAPI

/// A named set of Kubernetes objects that belong together, such as `kube-dns`.
public struct Addon: Sendable, Equatable {
    /// Unique among a cluster's add-ons.
    public var name: String
    /// Complete objects, each with `apiVersion`, `kind` and `metadata.name`.
    public var objects: [JSONValue]
    package var origin = Origin.custom
    /// What its channel asks to have pruned.
    package var pruneRules: [PruneRule] = []

    /// Who has declared an add-on.
    package enum Origin: String, Sendable, Codable, CaseIterable {
        case builtIn = "built-in"
        case catalogue
        /// `spec.addons`.
        case custom
        /// `protokube addons apply`.
        case channel

        /// What tells an add-on from those of other origins, in generations and in the inventory.
        package func key(of name: String) -> String { self == .builtIn ? name : "\(rawValue).\(name)" }

        /// The origin and the name in a key.
        package static func split(_ key: String) -> (origin: Self, name: String) {
            let origin = allCases.first { key.hasPrefix("\($0.rawValue).") }
            guard let origin else { return (.builtIn, key) }
            let name = key.dropFirst(origin.rawValue.count + 1)
            return (origin, String(origin == .channel ? name[..<(name.lastIndex(of: "@") ?? name.endIndex)] : name))
        }
    }

    /// Tells the add-ons of different channels apart, whose names may be the same.
    package var keySuffix = ""

    package var key: String { origin.key(of: name) + keySuffix }

    /// The add-on with a key, from its JSON in a generation.
    package init(key: String, json: [UInt8]) throws {
        let (origin, name) = Origin.split(key)
        self.init(
            name: name,
            objects: origin == .catalogue
                ? try SuccessionBridge.objects(in: json) : try JSONValue(parsing: json).array ?? []
        )
        self.origin = origin
    }

    package var references: [ObjectReference] { objects.compactMap { try? ObjectReference($0) } }

    /// The SHA-256 of its objects.
    package var digest: String { ((try? JSONValue.array(objects).encoded(pretty: false)) ?? []).sha256 }

    /// Makes an add-on from its parts.
    public init(name: String, objects: [JSONValue]) {
        self.name = name
        self.objects = objects
    }

    /// The objects in order of dependency: by kind, and within a kind as written.
    public var orderedObjects: [JSONValue] {
        objects.enumerated()
            .sorted { (KindOrder.rank(of: $0.element), $0.offset) < (KindOrder.rank(of: $1.element), $1.offset) }
            .map(\.element)
    }
}

/// Ranks kinds by their dependencies.
enum KindOrder {
    private static let groups: [[String]] = [
        ["Namespace"],
        ["CustomResourceDefinition"],
        ["PriorityClass", "StorageClass", "CSIDriver", "RuntimeClass", "ResourceQuota", "LimitRange"],
        ["ServiceAccount"],
        ["ClusterRole", "Role"],
        ["ClusterRoleBinding", "RoleBinding"],
        ["ConfigMap"],
        ["Secret"],
        ["PersistentVolume", "PersistentVolumeClaim"],
        ["Service"],
        ["NetworkPolicy", "PodDisruptionBudget", "PodSecurityPolicy"],
        ["DaemonSet", "Deployment", "StatefulSet", "ReplicaSet", "Pod", "Job", "CronJob"],
    ]
    private static let ranks = Dictionary(
        groups.enumerated().flatMap { index, kinds in kinds.map { ($0, index) } },
        uniquingKeysWith: { first, _ in first }
    )

    /// Unknown kinds come last: webhooks, aggregated APIs and custom resources need something that is already running.
    static func rank(of object: JSONValue) -> Int { rank(ofKind: object["kind"]?.string ?? "") }

    static func rank(ofKind kind: String) -> Int { ranks[kind] ?? groups.count }
}
