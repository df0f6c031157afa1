// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
package import ClusterAPI
import Core
import Foundation
import HTTP
import NodeBuilders
import StateStore

/// Updates a cluster to match its specs: keys, a generation for its nodes, and machines.
///
/// Keys come first, since the generation contains their certificates, and machines last, since they read the
/// generation.
public struct ClusterUpdate: Sendable {
    package let request: UpdateRequest
    let cloud: any Cloud
    let world: any World
    /// One time for everything that the update writes.
    let now: Date

    /// Prepares an update without reading anything; throws if the cluster's cloud is not supported.
    public init(_ request: UpdateRequest, in world: any World) throws {
        self.request = request
        self.world = world
        cloud = try world.cloud(named: request.cluster.cluster.spec.cloudProvider)
        now = world.now
    }

    /// The changes, without making any.
    public func plan() async throws -> UpdatePlan {
        let missing = try await provision.missing()
        let keyring = try await provision.keyring()
        let standing = try await repository.standing(of: cluster.name)
        if let current = standing.generation {
            try await EtcdVersionCheck(cluster: cluster, store: store).run(against: current)
        }
        let lock = if let past = request.past { past.lock } else { try await assets.lock() }
        if request.past == nil, !request.acceptsNewDigests {
            try await DigestCheck(lock: lock, commands: commands).run(in: repository)
        }
        let desired = try await desired(lock, keyring)
        var changes = missing.map { ResourceChange(.create, $0) }
        if let change = try await generationChange(desired.objects, standing, keyring) {
            changes.append(change)
        } else if try await changesDeclaration() {
            changes.append(ResourceChange(.modify, "declaration"))
        }
        changes += request.past?.losses ?? []
        let found: (any CloudSnapshot)? = request.leavesMachines ? nil : try await cloud.snapshot(of: cluster.name)
        let removal = try await checkedRemoval(of: found?.inventory.machines ?? [])
        changes += try await found?.plan(desired.cloud) ?? []
        return UpdatePlan(
            changes: changes,
            missing: missing,
            lock: lock,
            standing: standing,
            desired: desired,
            removal: removal
        )
    }

    /// Makes the changes of a plan, and reports each one.
    public func apply(_ plan: UpdatePlan, progress: @escaping @Sendable (String) -> Void) async throws {
        try await StoreMarker.ensure(in: store, now: now)
        try await request.edit?.changes.apply(in: store)
        for name in plan.missing { progress("create \(name)") }
        let keyring = try await provision.create()
        let desired = plan.missing.isEmpty ? plan.desired : try await desired(plan.lock, keyring)
        let published = try await publish(desired.objects, over: plan.standing, keyring)
        if let published { progress("publish generation \(published)") }
        // If publishing fails, the specs must not change either.
        try await request.past?.declare(cluster.name, in: repository)
        for loss in request.past?.losses ?? [] { progress("delete \(loss.resource): it \(loss.details.joined())") }
        if request.leavesMachines { return }
        var cloud = desired.cloud
        cloud.machines = try machines(plan.lock, keyring, generation: published ?? plan.standing.generation?.number)
        try await applyCloud(cloud, plan, progress: progress)
    }

    package var cluster: ResolvedCluster { request.cluster }
    package var repository: ClusterRepository { request.repository }
    var store: any StateStore { repository.store }
    var clock: any Clock<Duration> { world.clock }
    var kubeAPI: @Sendable () async throws -> any KubeReading {
        { try await world.kubeAPI(of: cluster, in: repository) }
    }
    private var layout: ClusterLayout { ClusterLayout(clusterName: cluster.name) }
    private var assets: AssetInventory { AssetInventory(cluster: cluster, http: world.http) }
    private var provision: Provision {
        Provision(repository: repository, layout: layout, now: now)
    }

    /// The objects for nodes and the resources in the cloud; without a keyring, as far as they do not depend on keys.
    private func desired(
        _ lock: AssetLock,
        _ keyring: Keyring?
    ) async throws -> (objects: [String: [UInt8]], cloud: DesiredCloud) {
        let inForce = await CurrentConfiguration(of: cluster.name, in: repository)
        let keys = try await publishedKeys(keyring)
        if keyring != nil {
            try await DeletedSecret.refuseLoss(of: cluster.name, since: inForce, left: keys.secrets, in: store)
        }
        let renderer = GenerationRenderer(
            cluster: cluster.keeping(apiAddress: inForce?.apiAddress(for: cluster)),
            declared: try await declared(),
            keys: keys,
            lock: lock
        )
        let cloud = DesiredCloud(
            clusterName: cluster.name,
            networkCIDR: cluster.networkCIDR.description,
            store: store.url,
            fileRepository: try assets.repository().base,
            machines: try machines(lock, keyring, generation: nil),
            volumes: DesiredVolumes(cluster: cluster).all
        )
        return (try renderer.objects(), cloud)
    }

    /// The machines; new ones follow nothing older than `generation`, which is known only after publishing.
    private func machines(_ lock: AssetLock, _ keyring: Keyring?, generation: Int?) throws -> [DesiredMachine] {
        try MachineRenderer(
            cluster: cluster,
            store: store.url,
            keyring: keyring,
            credentials: MachineCredentials(environment: world.environment),
            nodeup: lock.assets.first { $0.name == AssetInventory.agent },
            generation: generation
        ).all()
    }

    /// What the generation publishes about the keys; empty until all of them exist.
    private func publishedKeys(_ keyring: Keyring?) async throws -> PublishedKeys {
        guard let keyring else { return PublishedKeys() }
        do {
            return try await ClusterSecrets(store: store, layout: layout, keyring: keyring).published()
        } catch let failure as Failure where failure.code == "keyset-missing" {
            return PublishedKeys()
        }
    }

    private func declared() async throws -> [String: [UInt8]] {
        if let past = request.past { return past.declared }
        if let edit = request.edit { return edit.declared }
        return try await repository.authenticSpecs(cluster.name).mapValues(\.bytes)
    }

    /// Whether the specs in the store will change.
    private func changesDeclaration() async throws -> Bool {
        if let past = request.past { return try await !past.isDeclared(cluster.name, in: repository) }
        return request.edit.map { !$0.changes.changes.isEmpty } ?? false
    }

    /// The changes to the current generation; `nil` if there are none.
    private func generationChange(
        _ objects: [String: [UInt8]],
        _ standing: GenerationHealth,
        _ keyring: Keyring?
    ) async throws -> ResourceChange? {
        // Before the first generation, nothing can be lost.
        let isFirst = standing.place.number == 0 && standing.place.version == nil
        var details = standing.fault.flatMap { isFirst ? nil : ["! \($0)"] } ?? []
        guard let current = standing.generation else {
            details += objects.keys.sorted().map { "+ \($0)" }
            return ResourceChange(.create, "generation", details: details)
        }
        details += try await UpdatePlan.difference(from: current.objects(), to: objects)
        if let keyring { details += Self.trustLines(from: current.manifest.trust, to: keyring.trust) }
        return details.isEmpty ? nil : ResourceChange(.modify, "generation", details: details)
    }

    /// Nodes also need to learn of changed signing keys.
    private static func trustLines(from old: [TrustedKey], to new: [TrustedKey]) -> [String] {
        old.filter { !new.contains($0) }.map { "- signing key \($0.id)" }
            + new.filter { !old.contains($0) }.map { "+ signing key \($0.id)" }
    }

    /// Publishes a generation if anything has changed, and returns its number.
    private func publish(
        _ objects: [String: [UInt8]],
        over standing: GenerationHealth,
        _ keyring: Keyring
    ) async throws -> Int? {
        guard try await generationChange(objects, standing, keyring) != nil else { return nil }
        if let key = keyring.trust.first, keyring.trust.allSatisfy({ $0.isExpired(at: now) }) {
            throw GenerationError.keyExpired(cluster: cluster.name, key: key.id, notAfter: key.notAfter)
        }
        let writer = GenerationWriter(store: store, layout: layout, signers: keyring.signing, author: world.author)
        let message = request.past?.message ?? "update cluster"
        return try await writer.publish(objects: objects, over: standing.place, message: message, now: now).head
            .generation
    }
}
