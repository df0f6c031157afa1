// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Foundation
import StateStore

/// What an update aims at.
extension ClusterUpdate {
    /// The objects for nodes and the resources in the cloud; without a keyring, as far as they do not depend on keys.
    func desired(
        _ declared: [String: [UInt8]],
        _ lock: AssetLock,
        _ secrets: ClusterSecrets?,
        over inForce: CurrentConfiguration?,
        at standing: GenerationHealth,
        beside board: StatusBoard
    ) async throws -> (objects: [String: [UInt8]], cloud: DesiredCloud) {
        var keys = try await publishedKeys(secrets)
        if secrets != nil {
            try await DeletedSecret.refuseLoss(of: cluster.name, since: inForce, left: keys.secrets, in: store)
        }
        let usesGossip = await GossipKey(cluster: cluster, repository: repository).isUsed()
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
        let zone = ClusterZone(of: cluster.name, by: inForce, in: repository, world)
        renderer.names = try await ClusterZone(declaredFor: cluster, after: zone, in: repository, world)?.names
        let listed = try cluster.launcher.machines(cluster.machines, from: machines(lock, secrets?.keyring))
        let cloud = try DesiredCloud(cluster, machines: listed, in: repository, world)
        return (try running.markingBuiltIn(among: renderer.objects()), cloud)
    }

    /// What a plan desires, with the keys that have been created since.
    func completed(
        _ plan: UpdatePlan,
        _ keyring: Keyring
    ) async throws -> (objects: [String: [UInt8]], cloud: DesiredCloud) {
        guard !plan.missing.isEmpty else { return plan.desired }
        // Somebody else may have been faster to fill the place of a missing key.
        if !request.acceptsRollback, let failure = try await ReplayCheck(commands, in: repository).superseded() {
            throw failure
        }
        let secrets = try await provisioner.secrets(keyring)
        let declared = plan.desired.objects.filter { $0.key.hasPrefix("spec/") }
        let inForce = await CurrentConfiguration(of: cluster.name, in: repository)
        return try await desired(declared, plan.lock, secrets, over: inForce, at: plan.standing, beside: plan.board)
    }

    func machines(_ lock: AssetLock, _ keyring: Keyring?) -> MachineRenderer {
        MachineRenderer(cluster, lock, keyring, in: repository, world)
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

    /// The zone whose records have to be deleted, because the next generation no longer uses it.
    func abandonedZone(by objects: [String: [UInt8]]) async -> ClusterZone? {
        func names(_ bytes: [UInt8]?) -> PublishedNames? {
            bytes.flatMap { try? JSONDecoder().decode(NodeConfig.self, from: Data($0)) }?.controlPlane?.names
        }
        guard let old = await ClusterZone(of: cluster.name, in: repository, world) else { return nil }
        let group = cluster.groups.first { $0.spec.role.role == .controlPlane }?.metadata.name ?? ""
        let new = names(objects["nodes/\(group).json"])
        return (new?.zone, new?.zoneID) == (old.names.zone, old.names.zoneID) ? nil : old
    }
}
