// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
package import ClusterState
import Core
import Etcd
import Foundation
import Keys
import Machines
import NodeBuilders
import StateStore
import Turns

/// Makes the changes of a plan, and reports each one.
///
/// Keys come first, since the generation contains their certificates, and machines last, since they read the
/// generation.
package struct UpdateApplier: UpdatePart {
    /// Whether machines are told of a new generation at once.
    var ringsDoorbell = true
    /// The plan's, but with the store as it is.
    let context: UpdateContext
    private let plan: UpdatePlan
    private let progress: @Sendable (String) -> Void

    package init(of plan: UpdatePlan, progress: @escaping @Sendable (String) -> Void) {
        var context = plan.context
        context.repository = plan.request.repository
        self.context = context
        self.plan = plan
        self.progress = progress
    }

    /// What an update has done.
    package struct Outcome: Sendable {
        /// The generation that has the changes.
        package let generation: Int
        /// Whether it was urgent, and has left the cloud to the job that holds the lease.
        package let hasOnlyPublished: Bool
    }

    /// What has been written to the store.
    private struct Publication {
        /// `nil` if no generation was needed.
        let number: Int?
        let cloud: DesiredCloud
        let keyring: Keyring
    }

    /// Holds the lease for the changes, and not for the drains before and between them.
    ///
    /// - Throws: ``ClusterLease/Overtaken`` if the plan is outdated; nothing has been written then.
    @discardableResult
    package func apply(under lease: ClusterLease) async throws -> Outcome {
        if !options.isUrgent { try await lease.requireUnchanged() }
        for line in try await plan.deletionGuard.require(progress: progress) { progress("warning: \(line)") }
        try await plan.removal.parking.backUp(cluster.name, beside: plan.board, in: store, world, progress: progress)
        try await plan.deletionGuard.drain(plan.drainedFirst, progress: progress)
        let changesCloud = !options.leavesMachines && plan.removal.spared.isEmpty
        let machines = Set(plan.board.reports.map(\.instance)).count
        var doorbell: DoorbellRing?
        func announce() async throws -> Publication {
            guard try await isAsPlanned() else { throw lease.overtaken }
            let written = try await publish(as: lease.id)
            // With Terraform, the cloud changes later.
            let isNews = written.number != nil && machines > 0 && options.cloudTarget == nil
            if ringsDoorbell, isNews { doorbell = DoorbellRing { try await kubeAPI() } }
            return written
        }
        var begun: (applier: CloudApplier, goal: DesiredCloud)?
        func change() async throws -> Publication {
            let written = try await announce()
            guard changesCloud else { return written }
            let applier = CloudApplier(context: context, plan: plan, published: written.number, progress: progress)
            begun = (applier, try await applier.establish(written.cloud, with: written.keyring))
            return written
        }
        let held = try await options.isUrgent ? lease.holdIfVacant(change) : lease.hold(change)
        let published = if let held { held.number } else { try await announce().number }
        let head = published ?? plan.standing.place.number
        if let begun { try await begun.applier.retire(leaving: begun.goal, under: lease) }
        // Only now, since the generation may need a new port or permission.
        await doorbell?.ring(Doorbell(generation: head, machines: machines))
        if plan.changes.contains(.endOfTakeover) { try await repository.finishTakeover(of: cluster.name) }
        return Outcome(generation: head, hasOnlyPublished: changesCloud && held == nil)
    }

    /// Plans and applies an update, anew whenever another job comes between; returns the generation that has it.
    @discardableResult
    package static func run(
        for cluster: String,
        in repository: ClusterRepository,
        _ world: any World,
        progress: @escaping @Sendable (String) -> Void,
        planning: () async throws -> UpdatePlan
    ) async throws -> Int {
        let lease = try ClusterLease(of: cluster, in: repository, world, note: progress)
        return try await lease.replanning {
            try await UpdateApplier(of: planning(), progress: progress).apply(under: lease).generation
        }
    }

    /// Edits and jobs of the previous release take no lease.
    private func isAsPlanned() async throws -> Bool {
        guard try await store.read(layout.head())?.version == plan.standing.place.version else { return false }
        return if request.isRecovery { true } else { try await plan.view.isCurrent() }
    }

    /// Writes all that goes into the store.
    private func publish(as holder: String?) async throws -> Publication {
        try await confirmStore()
        if let edit = request.edit {
            try await edit.changes.apply(in: plan.view.store, holdsLease: true)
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
        let keyring = try await checkedProvisioner.create()
        let desired = try await desired(with: keyring)
        try await uploadAgents()
        let replaced = try await unlessDamaged {
            try await plan.view.generations(of: cluster.name).head()?.head.generation
        }
        let generation = GenerationChange(context: plan.context, objects: desired.objects, standing: plan.standing)
        let zone =
            plan.changes.contains { $0.kind == PlanEntry.dnsRecordsKind } ? try await generation.abandonedZone() : nil
        var published: Int?
        if let past = request.past {
            try await past.declare(cluster.name, over: replaced, in: repository, finishedBy: commands.resume) {
                published = try await publish(generation, with: keyring, as: holder)
            }
        } else {
            published = try await publish(generation, with: keyring, as: holder)
        }
        if let published { progress("publish generation \(published)") }
        if published != nil { try await request.held.renewDrafts(in: store) }
        if let zone { progress(await zone.warningOfClearing() ?? "delete dns-records/\(zone.names.zone)") }
        if options.acceptsRollback {
            let accepted = try await repository.superseded(in: cluster.name).values
            try await repository.remember(of: cluster.name) { $0.superseded.subtract(accepted) }
        }
        let head = published ?? plan.standing.place.number
        await keepRecoveryCopy(of: head)
        await ChangeMarker(store: store, layout: layout).touch()
        for loss in request.past?.losses ?? [] { progress("delete \(loss.resource): it \(loss.notes.joined())") }
        return Publication(number: published, cloud: desired.cloud, keyring: keyring)
    }

    /// Does what is due even if the plan is empty.
    package func confirm() async throws {
        if request.past != nil {
            try await PendingChange.finish(PastGeneration.subject, of: cluster.name, in: repository)
        }
        try await confirmStore()
        await keepRecoveryCopy(of: plan.standing.place.number)
    }

    /// Probes the store if it has no marker, and accepts it as it is if the request says so.
    private func confirmStore() async throws {
        let marker = try await StoreMarker.ensure(in: store, now: now)
        try await repository.changeSightings(of: cluster.name) {
            if options.acceptsRollback { $0 = Sightings(accepted: Int(now.timeIntervalSince1970 * 1000)) }
            $0.markers[store.url] = marker.sha256
        }
    }

    /// Writes a generation's ``RecoveryCopy`` if it has none.
    private func keepRecoveryCopy(of head: Int) async {
        let warning = await RecoveryCopy(of: cluster.name, in: repository).renew(unlessOf: head, now: now)
        if let warning { progress("warning: \(warning)") }
    }

    private var checkedProvisioner: KeyProvisioner { KeyProvisioner(repository: plan.view, cluster: cluster, now: now) }

    /// What the plan desires, with the keys that have been created since.
    private func desired(with keyring: Keyring) async throws -> DesiredState {
        guard !plan.missing.isEmpty else { return plan.desired }
        // Somebody else may have been faster to fill the place of a missing key.
        if !options.acceptsRollback, let failure = try await ReplayCheck(commands, in: plan.view).superseded() {
            throw failure
        }
        let secrets = try await checkedProvisioner.secrets(keyring)
        let declared = plan.desired.objects.filter { $0.key.hasPrefix("spec/") }
        let inForce = try await CurrentConfiguration(of: cluster.name, in: plan.view)
        return try await DesiredStateRenderer(
            context: plan.context,
            lock: plan.lock,
            addons: plan.addons,
            standing: plan.standing
        )
        .render(declared, secrets, over: inForce)
    }

    private func uploadAgents() async throws {
        for entry in plan.lock.assets where plan.changes.contains(.upload(of: entry.name)) {
            try await StoredAgents(store: store, layout: layout).write(entry.installed(in: world), of: entry.asset)
            progress(PlanEntry.upload(of: entry.name).description)
        }
    }

    /// Publishes a generation if anything has changed, and returns its number.
    private func publish(_ generation: GenerationChange, with keyring: Keyring, as holder: String?) async throws -> Int?
    {
        guard try await generation.entry(with: keyring) != nil else { return nil }
        if let key = keyring.signing.first, keyring.signing.allSatisfy({ $0.trusted.isExpired(at: now) }) {
            throw GenerationError.keyExpired(cluster: cluster.name, key: key.id, notAfter: key.notAfter)
        }
        var writer = GenerationWriter(store: store, keyring: keyring, author: world.author)
        writer.lifetime = cluster.cluster.generationLifetime
        var message = try await generation.message(with: keyring)
        if options.isUrgent {
            writer.urgency = UrgentPublication.urgency(of: cluster)
            message += " (urgent)"
        }
        writer.supportedSince = try await AgentHistory.supportedSince(after: plan.standing, beside: plan.outdatedAgents)
        writer.sources = try await generation.sources()
        writer.sources?.lease = holder
        writer.skipsSettingsCheck = options.skipsSettingsCheck
        if options.skipsSettingsCheck { message += " (without the settings check)" }
        var place = plan.standing.place
        // The history starts again, instead of ending at a generation that is missing.
        if request.isRecovery { place.manifest = nil }
        let published = try await writer.publish(objects: generation.objects, over: place, message: message, now: now)
        try await repository.remember(published.manifest)
        return published.manifest.generation
    }
}
