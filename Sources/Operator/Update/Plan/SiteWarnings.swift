// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Foundation
import StateStore

/// What a plan says of a cluster's images, authorities and hardening.
struct SiteWarnings: UpdatePart {
    let context: UpdateContext
    let inForce: CurrentConfiguration?

    private var assets: AssetSource? { cluster.cluster.spec.assets }

    /// Whether containerd stops at a registry's mirrors; a running cluster keeps what is published.
    var endsAtMirrors: Bool {
        if let stated = assets?.registryFallback { return !stated }
        let isNew = inForce == nil && cluster.takeover == nil && cluster.heritage == nil
        return isNew ? assets?.sealed == true : inForce?.nodes.values.contains { $0.endsAtMirrors == true } == true
    }

    /// The warnings about the objects of the next generation.
    func all(
        about objects: [String: [UInt8]],
        after current: Generation?,
        _ lock: AssetLock,
        _ addons: PublishedAddons
    ) async throws -> [String] {
        var lines = try TrustBundle(of: cluster).warnings(at: now)
        lines += try AssetInventory(cluster: cluster, world: world).unsignedImageWarnings(in: lock)
        let hasMirrors = cluster.groups.contains { cluster.containerd(for: $0)?.registryMirrors.isEmpty == false }
        if assets?.sealed == true, assets?.registryFallback == nil, hasMirrors, !endsAtMirrors {
            lines.append(
                "containerd asks a public registry whenever its mirrors fail; to end that, set spec.assets.registryFallback to false"
            )
        }
        let changed = objects.filter { current?.manifest.objects[$0.key] != $0.value.sha256 }
        if changed.keys.contains(where: { $0.hasPrefix("nodes/") }) {
            lines += Set(try cluster.groups.flatMap { try APIServerHardening(of: $0, in: cluster).warnings }).sorted()
        }
        guard !options.isUrgent, !options.withholdsFreeText, ImageInventory.isLimited(cluster),
            try changed.contains(where: mayNameNewImages)
        else { return lines }
        return try await lines
            + ImageInventory(of: cluster, with: addons).shortfalls(besides: lock, in: repository, world)
    }

    /// Registries are not asked about every other change.
    private func mayNameNewImages(_ name: String, _ bytes: [UInt8]) throws -> Bool {
        guard name.hasPrefix("nodes/") else { return name.hasPrefix("addons/") }
        let new = try JSONDecoder().decode(NodeConfig.self, from: Data(bytes))
        guard let old = inForce?.nodes[new.instanceGroup] else { return false }
        return old.images != new.images || old.tasks != new.tasks || old.containerd != new.containerd
            || old.assetsSealed != new.assetsSealed || old.assets.keys != new.assets.keys
    }
}
