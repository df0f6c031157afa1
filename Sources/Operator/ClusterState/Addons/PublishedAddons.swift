// SPDX-License-Identifier: Apache-2.0
package import Addons
package import Catalogue
package import ClusterAPI
import Core
package import StateStore

extension Catalogue {
    package static let standard = Catalogue(parse: YamlDocument.manifest)
}

/// The add-ons of a generation that come from files, and so cannot be made again from its specs alone.
package struct PublishedAddons: Sendable, Equatable {
    package var index = AddonIndex()
    /// The JSON of the catalogue's add-ons and of the operator's own, by their keys.
    var manifests: [String: [UInt8]] = [:]
    /// Whether the store has lost them.
    var isLost = false

    package init() {}

    /// As objects of a generation, by name.
    package func objects() throws -> [String: [UInt8]] {
        var objects = Dictionary(uniqueKeysWithValues: manifests.map { (AddonIndex.objectName(of: $0), $1) })
        if index != AddonIndex() { objects[AddonIndex.objectName] = try ClusterSecrets.encoded(index) }
        return objects
    }

    package func addons() throws -> [Addon] {
        try manifests.sorted { $0.key < $1.key }.map { try Addon(key: $0.key, json: $0.value) }
    }

    /// Keeps an earlier add-on as it was, for protokube to remove once its successor works.
    package mutating func keepSuperseded(_ key: String, of earlier: Self) {
        guard let manifest = earlier.manifests[key] else { return }
        (manifests[key], index.addons[key]) = (manifest, earlier.index.addons[key])
        index.addons[key]?.supersede()
    }

    package mutating func remove(_ key: String) { (manifests[key], index.addons[key]) = (nil, nil) }

    /// The digests of the add-ons for whose changes the nodes of a role have to be drained, by name.
    package func digests(rolling role: InstanceRole) -> [String: String] {
        index.addons.filter { $0.value.rolls?.contains(role) == true }.reduce(into: [:]) { digests, addon in
            digests[Addon.Origin.split(addon.key).name] = manifests[addon.key]?.sha256
        }
    }
}

extension PublishedAddons {
    /// Reads and verifies those of a generation.
    package init(of generation: Generation) async throws {
        func key(of name: String) -> String? {
            AddonIndex.key(of: name).flatMap { Addon.Origin.split($0).origin == .builtIn ? nil : $0 }
        }
        for (name, bytes) in try await generation.objects(where: { $0 == AddonIndex.objectName || key(of: $0) != nil })
        {
            if name == AddonIndex.objectName { index = try AddonIndex(json: bytes) }
            if let key = key(of: name) { manifests[key] = bytes }
        }
    }

    /// Those of the newest generation that has them whole; `nil` if the cluster has never been published.
    package static func latest(
        of cluster: String,
        at standing: GenerationHealth,
        in repository: ClusterRepository
    ) async throws -> Self? {
        guard standing.place.number > 0 || standing.place.version != nil else { return nil }
        if let current = standing.generation, let found = try await unlessDamaged({ try await Self(of: current) }) {
            return found
        }
        for generation in try await unlessDamaged({ try await repository.generations(of: cluster).intactHistory() })
            ?? []
        {
            if let found = try await unlessDamaged({ try await Self(of: generation) }) { return found }
        }
        // Nobody knows which add-ons the cluster has got by default, so none of them may be pruned.
        var unknown = Self()
        unknown.isLost = true
        return unknown
    }
}
