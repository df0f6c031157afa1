// SPDX-License-Identifier: Apache-2.0
package import Clouds
import ClusterAPI
import ClusterState
import Core
import Keys
import Machines
import StateStore

/// What an update aims at.
package struct DesiredState {
    /// Those of the next generation.
    package let objects: [String: [UInt8]]
    package var cloud: DesiredCloud
}

struct DesiredStateRenderer: UpdatePart {
    let context: UpdateContext
    let lock: AssetLock
    let addons: ResolvedAddons
    let standing: GenerationHealth

    /// Without secrets, the state as far as it does not depend on keys.
    func render(
        _ declared: [String: [UInt8]],
        _ secrets: ClusterSecrets?,
        over inForce: CurrentConfiguration?
    ) async throws -> DesiredState {
        var keys = try await publishedKeys(secrets)
        if secrets != nil {
            try await DeletedSecret.refuseLoss(of: cluster.name, since: inForce, left: keys.secrets, in: store)
        }
        let usesGossip = try await GossipKey(cluster: cluster, repository: repository).isUsed()
        // The update creates that key if it is missing.
        for role in usesGossip ? InstanceRole.allCases : [] {
            keys.secrets[role] = Set(keys.secrets[role, default: []] + [NodeConfig.gossipSecret]).sorted()
        }
        var renderer = GenerationRenderer(
            cluster: cluster.keeping(apiAddress: inForce?.apiAddress(for: cluster)),
            declared: declared,
            keys: keys,
            lock: lock
        )
        let running = try await RunningAddons.latest(of: cluster.name, at: standing, in: repository)
        renderer.addons = try running.marking(addons.published)
        renderer.usesGossip = usesGossip
        renderer.held = request.held
        renderer.secondStores = cluster.secondStores(beside: store.url)
        renderer.hasNodeDefaults = inForce?.nodes.values.contains { $0.hasNodeDefaults == true } ?? true
        let isLikeKops = cluster.cluster.hasKopsConventions || cluster.takeover != nil || cluster.heritage != nil
        renderer.reservesMemory = inForce?.nodes.values.contains { $0.reservesMemory == true } ?? !isLikeKops
        renderer.endsAtMirrors = SiteWarnings(context: context, inForce: inForce).endsAtMirrors
        let zone = ClusterZone(of: cluster.name, by: inForce, in: repository, world)
        renderer.names = try await ClusterZone(declaredFor: cluster, after: zone, in: repository, world)?.names
        let listed = try cluster.launcher.machines(cluster.machines, from: machines(lock, secrets?.keyring))
        let cloud = try DesiredCloud(cluster, machines: listed, in: repository, world)
        return DesiredState(objects: try running.markingBuiltIn(among: renderer.objects()), cloud: cloud)
    }

    /// What the generation publishes about the keys; only the sealed objects until all keysets exist.
    private func publishedKeys(_ secrets: ClusterSecrets?) async throws -> PublishedKeys {
        guard let secrets else { return PublishedKeys() }
        do {
            return try await secrets.published()
        } catch let failure as Failure where failure.code == "keyset-missing" {
            return try await secrets.sealed()
        }
    }
}
