// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
package import ClusterAPI
import Convergence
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
    package private(set) var request: UpdateRequest
    let cloud: any Cloud
    let world: any World
    /// One time for everything that the update writes.
    let now: Date
    /// The add-ons of the next generation, once they have been read.
    private(set) var addons = ResolvedAddons() { didSet { request.cluster.addonNeeds = addons.needs } }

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
        let found: (any CloudSnapshot)? = request.leavesMachines ? nil : try await cloud.snapshot(of: cluster.name)
        try await repository.refuseOtherAccount(of: cluster.name) { await found?.location()?.account }
        let view = try await repository.pinned(cluster.name)
        var update = preferring(found?.inventory.machines ?? []).reading(view)
        let planned = try await update.plan(found)
        if let expected = request.expectedPlan { try planned.require(digest: expected) }
        return planned
    }

    /// Makes the changes of a plan, reports each one, and returns the number of the generation that has them.
    @discardableResult
    public func apply(_ plan: UpdatePlan, progress: @escaping @Sendable (String) -> Void) async throws -> Int {
        var update = preferring(plan.launched)
        update.addons = plan.addons
        return try await update.carryOut(plan, progress: progress)
    }

    private func preferring(_ launched: [CloudInventory.Machine]) -> ClusterUpdate {
        var update = self
        update.request.cluster = cluster.preferring(launched.map(\.name))
        return update
    }

    private func reading(_ view: ClusterRepository) -> ClusterUpdate {
        var update = self
        update.request.repository = view
        return update
    }

    private mutating func plan(_ found: (any CloudSnapshot)?) async throws -> UpdatePlan {
        let own = try await provisioner.keyring()
        // Before anything else pins the head, which would look like a rollback beside reports that are newer.
        let board = try await StatusBoard.read(of: cluster.name, in: store)
        let standing = try await repository.standing(of: cluster.name, beside: board)
        var secrets: ClusterSecrets? = if let own { try await provisioner.secrets(own) } else { nil }
        let missing = try await provisioner.missing(among: secrets)
        let keyring: Keyring? =
            if own != nil { try await repository.currentKeyring(of: cluster.name, isPreview: true) } else { nil }
        if let keyring { secrets?.keyring = keyring }
        let records = await etcdRecords()
        if let current = standing.generation {
            try await EtcdVersionCheck(cluster: cluster, store: store, records: records).run(against: current)
        }
        let versions = try await versionCheck.run()
        let lock = if let past = request.past { past.lock } else { try await assets.lock() }
        let doubts = try await DigestCheck(lock: lock, inventory: assets, commands: commands).run(for: request)
        let specs = try await validatedSpecs()
        let declared = request.past?.declared ?? request.edit?.declared ?? specs?.mapValues(\.bytes) ?? [:]
        let location = await found?.location()
        addons = try await resolveAddons(over: standing, account: location?.account)
        let desired = try await desired(declared, lock, secrets)
        var changes = missing.map { PlanEntry(.create, $0) } + versions
        if let change = try await generationChange(desired.objects, standing, keyring) { changes.append(change) }
        if changes.last?.kind == "generation", let zone = await abandonedZone(by: desired.objects) {
            changes.append(PlanEntry(.delete, "dns-records", zone.names.zone))
        }
        if let change = try await declarationChange(beside: changes) { changes.append(change) }
        changes += request.past?.losses ?? []
        changes += try await agentChanges(for: lock)
        let removal = try await checkedRemoval(of: found?.inventory.machines ?? [], board, records)
        try await refuseEncryptionBesideOlderMachines()
        if request.acceptsRollback {
            let older = try await repository.superseded(in: cluster.name).keys.sorted().map { Change("+", "\($0)") }
            if !older.isEmpty { changes.append(PlanEntry(.modify, "accepted older copies", changes: older)) }
        } else {
            try await ReplayCheck(commands, specs: request.edit?.replaced ?? specs, in: repository).run(
                publishing: desired.objects,
                over: standing
            )
        }
        // Launch templates name the generation, so they change with it.
        var launching = machines(lock, keyring)
        let publishes = changes.contains { $0.kind == "generation" }
        launching.generation = standing.place.number + (publishes ? 1 : 0)
        var wanted = desired.cloud
        wanted.launch = try await launching.launch(tokenKeys: tokenKeys(keyring), retiring: removal)
        wanted.tickets = TicketIssuer(renderer: launching, repository: repository, world: world).launch
        if publishes || !missing.isEmpty { wanted.launch?.unknown.insert(.userData) }
        if own?.isRecovering != false { wanted.launch?.unknown.formUnion([.userData, .keys]) }
        if !missing.isEmpty { wanted.launch?.unknown.insert(.tokenKeys) }
        changes += try await found?.plan(wanted) ?? []
        changes += try await addressChanges(of: found?.inventory.machines ?? [])
        return UpdatePlan(
            changes: changes,
            acceptedDigests: doubts,
            addonWarnings: try await addonWarnings(about: desired.objects, over: standing),
            addons: addons,
            missing: missing,
            lock: lock,
            standing: standing,
            board: board,
            view: repository,
            desired: (desired.objects, wanted),
            removal: removal,
            found: found,
            location: location,
            scope: request.scope
        )
    }

    private func carryOut(_ plan: UpdatePlan, progress: @escaping @Sendable (String) -> Void) async throws -> Int {
        try await drainDeparting(plan.removal, progress: progress)
        try await confirmStore()
        if let edit = request.edit {
            try await edit.changes.apply(in: plan.view.store)
            try await repository.noteDeletion(ofGroups: edit.deletedGroups.sorted(), of: cluster.name, by: world.author)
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
            plan.changes.contains { $0.kind == "dns-records" } ? await checked.abandonedZone(by: desired.objects) : nil
        let published = try await publish(desired.objects, over: plan.standing, keyring)
        if let published { progress("publish generation \(published)") }
        if let zone { progress(await zone.clear() ?? "delete dns-records/\(zone.names.zone)") }
        if request.acceptsRollback {
            let accepted = try await repository.superseded(in: cluster.name).values
            try await repository.remember(of: cluster.name) { $0.superseded.subtract(accepted) }
        }
        await ChangeMarker(store: store, layout: layout).touch()
        // If publishing fails, the specs must not change either.
        try await request.past?.declare(cluster.name, over: replaced, in: repository)
        for loss in request.past?.losses ?? [] { progress("delete \(loss.resource): it \(loss.notes.joined())") }
        let head = published ?? plan.standing.place.number
        if request.leavesMachines { return head }
        var cloud = desired.cloud
        var renderer = machines(plan.lock, keyring)
        renderer.generation = published ?? plan.standing.generation?.number
        renderer.keys = try await machineKeys(for: plan)
        cloud.machines = try renderer.all()
        cloud.launch = try await renderer.launch(tokenKeys: checked.tokenKeys(keyring), retiring: plan.removal)
        cloud.launch?.isRerun = published == nil
        cloud.tickets = TicketIssuer(renderer: renderer, repository: repository, world: world).launch
        try await applyCloud(cloud.withNodeup(of: plan.lock, in: store), plan, published, progress: progress)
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
    private var assets: AssetInventory { AssetInventory(cluster: cluster, world: world) }
    var provisioner: KeyProvisioner {
        KeyProvisioner(repository: repository, cluster: cluster, now: now)
    }

    /// The one copy of the store's specs that is checked and published; `nil` if the request brings its own.
    private func validatedSpecs() async throws -> [String: StoredObject]? {
        guard request.past == nil, request.edit == nil else { return nil }
        let specs = try await repository.authenticSpecs(cluster.name)
        let again = try await PastGeneration.resolved(specs.mapValues(\.bytes), cluster.name, store: store.url)
        guard again.cluster == cluster.cluster, again.groups == cluster.groups, again.bastions == cluster.bastions,
            again.sshCredential == cluster.sshCredential
        else {
            throw CommandFailure(
                "the specs of \(cluster.name) changed while they were being read",
                remedy: "review the changes with kopslite update cluster \(cluster.name)"
            )
        }
        try await repository.refuseLostGroup(besides: repository.groups(of: cluster.name), of: cluster.name)
        return specs
    }
}
