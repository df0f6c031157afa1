// SPDX-License-Identifier: Apache-2.0
import Addons
import Catalogue
import ClusterAPI
import Core
package import StateStore

/// The objects of all add-ons that a cluster has been given, by which the next generation's pods get their ``ConfigurationMarks``.
package struct RunningAddons: Sendable {
    /// Their JSON, by their keys.
    private var manifests: [String: [UInt8]] = [:]

    /// Those of the newest generation that has them whole, since a mark that is lost restarts pods.
    package static func latest(
        of cluster: String,
        at standing: GenerationHealth,
        in repository: ClusterRepository
    ) async throws -> Self {
        guard standing.place.number > 0 || standing.place.version != nil else { return Self() }
        if let current = standing.generation, let found = try await unlessDamaged({ try await Self(of: current) }) {
            return found
        }
        for generation in try await unlessDamaged({ try await repository.generations(of: cluster).intactHistory() })
            ?? []
        {
            if let found = try await unlessDamaged({ try await Self(of: generation) }) { return found }
        }
        return Self()
    }

    /// The add-ons that come from files, with their marks; machines are told their digests, so this comes before the rendering.
    package func marking(_ addons: PublishedAddons) throws -> PublishedAddons {
        var result = addons
        for (key, json) in addons.manifests { result.manifests[key] = try marking(json, of: key, pretty: false) }
        return result
    }

    /// The objects of a generation, with the marks of its built-in add-ons.
    package func markingBuiltIn(among objects: [String: [UInt8]]) throws -> [String: [UInt8]] {
        var result = objects
        for (name, json) in objects {
            guard let key = AddonIndex.key(of: name), Addon.Origin.split(key).origin == .builtIn else { continue }
            result[name] = try marking(json, of: key, pretty: true)
        }
        return result
    }

    private func marking(_ json: [UInt8], of key: String, pretty: Bool) throws -> [UInt8] {
        guard let old = manifests[key], old != json else { return json }
        let addon = try Addon(key: key, json: json)
        let earlier = try Addon(key: key, json: old)
        let marked = try ConfigurationMarks(of: Catalogue.standard).applied(to: addon, after: earlier)
        if marked == addon { return json }
        return try JSONValue.array(marked.objects).encoded(pretty: pretty)
    }
}

extension RunningAddons {
    private init(of generation: Generation) async throws {
        for name in generation.manifest.objects.keys {
            if let key = AddonIndex.key(of: name) { manifests[key] = try await generation.object(named: name) }
        }
    }
}
