// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
package import ClusterAPI
public import ClusterState
import Convergence
import Core
import Foundation
import HTTP
import NodeBuilders
import StateStore
import Turns

/// Updates a cluster to match its specs: keys, a generation for its nodes, and machines.
///
/// Keys come first, since the generation contains their certificates, and machines last, since they read the
/// generation.
public struct ClusterUpdate: Sendable {
    package private(set) var request: UpdateRequest
    let cloud: any Cloud
    let world: any World
    /// One time for everything that the update writes.
    let now: Date
    /// The add-ons of the next generation, once they have been read.
    private(set) var addons = ResolvedAddons()
    /// Whether machines are told of a new generation at once.
    var ringsDoorbell = true

    /// Prepares an update without reading anything; throws if the cluster's cloud is not supported.
    public init(_ request: UpdateRequest, in world: any World) throws {
        self.request = request
        self.world = world
        cloud = try world.cloud(for: request)
        now = world.now
    }

    /// The changes, without making any; throws if the request expects another plan.
    public func plan() async throws -> UpdatePlan {
        // Before the cloud is called, since no credentials would help.
        try repository.requireStore(for: cluster.rules)
        try await refuseDuringTakeover()
        let found: (any CloudSnapshot)? = request.leavesMachines ? nil : try await cloud.snapshot(of: cluster.name)
        try await AccountPin(in: repository).refuseOtherAccount(of: cluster.name) { await found?.location()?.account }
        if let inventory = found?.inventory {
            for group in cluster.groups {
                try UnsupportedImage.refuse(group.spec.image ?? "", ofNew: group, in: cluster, beside: inventory)
            }
        }
        let view = try await repository.pinned(cluster.name)
        try await request.recovered?.require(in: view, of: cluster.name)
        let update = preferring(found?.inventory.machines ?? [])
        var planned = try await update.reading(view).plan(beside: found)
        if cluster.takeover != nil, update.cluster.takeover == nil { planned.changes.append(.endOfTakeover) }
        if let expected = request.expectedPlan { try planned.require(digest: expected) }
        return planned
    }

    /// Makes the changes of a plan, reports each one, and returns the number of the generation that has them.
    @discardableResult
    public func apply(_ plan: UpdatePlan, progress: @escaping @Sendable (String) -> Void) async throws -> Int {
        let generation = try await preferring(plan.launched).including(plan.addons).knowing(
            plan.architectures,
            plan.launchAliases
        )
        .keeping(plan.defaults, formerControlPlanes: plan.formerControlPlaneGroups)
        .carryOut(plan, progress: progress)
        if plan.changes.contains(.endOfTakeover) { try await repository.finishTakeover(of: cluster.name) }
        return generation
    }

    private func preferring(_ launched: [CloudInventory.Machine]) -> ClusterUpdate {
        var update = self
        update.request.cluster = cluster.preferring(launched.map(\.name))
        if endsTakeover(beside: launched) { update.request.cluster.takeover = nil }
        return update
    }

    private func reading(_ view: ClusterRepository) -> ClusterUpdate {
        var update = self
        update.request.repository = view
        return update
    }

    /// This update with some add-ons, whose needs then are the cluster's.
    func including(_ addons: ResolvedAddons) -> ClusterUpdate {
        var update = self
        update.addons = addons
        update.request.cluster.addonNeeds = addons.needs
        return update
    }

    /// This update with the architectures and the launch aliases of each instance group.
    func knowing(_ architectures: [String: [Architecture]], _ aliases: [String: [String: String]]) -> ClusterUpdate {
        var update = self
        update.request.cluster.launchAliases = aliases
        update.request.cluster.foundArchitectures = architectures
        return update
    }

    /// This update with what earlier generations have decided.
    func keeping(_ defaults: PublishedDefaults, formerControlPlanes groups: [String]) -> ClusterUpdate {
        var update = self
        update.request.cluster = cluster.keeping(defaults)
        update.request.cluster.formerControlPlaneGroups = groups
        return update
    }

    private func carryOut(_ plan: UpdatePlan, progress: @escaping @Sendable (String) -> Void) async throws -> Int {
        for line in try await plan.deletionGuard.require(progress: progress) { progress("warning: \(line)") }
        try await plan.removal.parking.backUp(cluster.name, beside: plan.board, in: store, world, progress: progress)
        try await plan.deletionGuard.drain(drainedFirst(in: plan.removal), progress: progress)
        try await confirmStore()
        if let edit = request.edit {
            try await edit.changes.apply(in: plan.view.store)
            try await AppliedRecords(in: repository).noteDeletion(
                ofGroups: edit.deletedGroups.sorted(),
                of: cluster.name,
                by: world.author
            )
        }
        for line in plan.acceptedDigests { progress("accept: \(line)") }
        for name in plan.missing { progress("create \(name)") }
        if try await provisioner.keyring()?.isRecovering == true {
            try await repository.currentKeyring(of: cluster.name)
        }
        let checked = reading(plan.view)
        let keyring = try await checked.provisioner.create()
        let desired = try await checked.completed(plan, keyring)
        try await uploadAgents(of: plan, progress: progress)
        let replaced = try? await plan.view.generations(of: cluster.name).head()?.head.generation
        let zone =
            plan.changes.contains { $0.kind == PlanEntry.dnsRecordsKind }
            ? await checked.abandonedZone(by: desired.objects) : nil
        let published = try await publish(desired.objects, over: plan.standing, keyring)
        if let published { progress("publish generation \(published)") }
        let machineCount = Set(plan.board.reports.map(\.instance)).count
        // With Terraform, the cloud changes later.
        let isNews = published != nil && machineCount > 0 && request.cloudTarget == nil
        let doorbell = ringsDoorbell && isNews ? DoorbellRing(through: kubeAPI) : nil
        if published != nil { try await request.held.renewDrafts(in: store) }
        if let zone { progress(await zone.clear() ?? "delete dns-records/\(zone.names.zone)") }
        if request.acceptsRollback {
            let accepted = try await repository.superseded(in: cluster.name).values
            try await repository.remember(of: cluster.name) { $0.superseded.subtract(accepted) }
        }
        if let warning = await keepRecoveryCopy(after: plan, published: published) { progress("warning: \(warning)") }
        await ChangeMarker(store: store, layout: layout).touch()
        // If publishing fails, the specs must not change either.
        try await request.past?.declare(cluster.name, over: replaced, in: repository)
        for loss in request.past?.losses ?? [] { progress("delete \(loss.resource): it \(loss.notes.joined())") }
        let head = published ?? plan.standing.place.number
        let bell = Doorbell(generation: head, machines: machineCount)
        if request.leavesMachines || !plan.removal.spared.isEmpty {
            await doorbell?.ring(bell)
            return head
        }
        var cloud = desired.cloud
        var renderer = machines(plan.lock, keyring)
        renderer.generation = published ?? plan.standing.generation?.number
        renderer.keys = try await machineKeys(for: plan)
        let context = LaunchContext(store: checked.store, retired: Set(plan.removal.retired), isRerun: published == nil)
        cloud.machines = try cluster.launcher.machines(cluster.machines, from: renderer)
        cloud.launch = try await cluster.launcher.launch(of: cloud.machines, from: renderer, in: context)
        try await applyCloud(cloud, from: renderer, plan, published, progress: progress)
        // Only now, since the generation may need a new port or permission.
        await doorbell?.ring(bell)
        if cluster.isParked, request.cloudTarget == nil { progress(cluster.parkingNote) }
        return head
    }

    package var cluster: ResolvedCluster { request.cluster }
    package var repository: ClusterRepository { request.repository }
    var store: any StateStore { repository.store }
    var clock: any Clock<Duration> { world.clock }
    var kubeAPI: @Sendable () async throws -> any KubernetesAPI {
        { try await world.kubeAPI(of: cluster, in: repository) }
    }
    var layout: ClusterLayout { ClusterLayout(clusterName: cluster.name) }
    var provisioner: KeyProvisioner {
        KeyProvisioner(repository: repository, cluster: cluster, now: now)
    }
}
