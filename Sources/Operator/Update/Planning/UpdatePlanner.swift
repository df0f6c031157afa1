// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Convergence
import Core
import EtcdRecords
import StateStore

/// The phases in which an update is planned; none of them changes anything.
extension ClusterUpdate {
    /// What the store has of the cluster.
    private struct Stored {
        let board: StatusBoard
        let standing: GenerationHealth
        /// The operator's keyring as its file has it, and as the store's newest keys complete it.
        let ownKeyring, keyring: Keyring?
        let secrets: ClusterSecrets?
        /// The keys and secrets still to create.
        let missing: [String]
        let etcdRecords: [String: ClusterRecord]
    }

    /// What is about to be published, once it has passed its checks.
    private struct Checked {
        let versionChanges: [PlanEntry]
        let lock: AssetLock
        let acceptedDigests: [String]
        let warnings: [String]
        /// The store's specs; `nil` if the request brings its own.
        let specs: [String: StoredObject]?
    }

    /// Plans beside what the cloud has; `found` is `nil` if the request leaves the cloud alone.
    func plan(beside found: (any CloudSnapshot)?) async throws -> UpdatePlan {
        let stored = try await readStore()
        let inForce = await CurrentConfiguration(of: cluster.name, in: repository)
        var survey = ArchitectureSurvey(cluster: cluster, inForce: inForce, board: stored.board)
        if let found {
            survey.launched = found.inventory.machines
            survey.images = try await (cloud as? any ImageInspecting)?.imageArchitectures(of: cluster) ?? [:]
        }
        let aliases = try await LaunchAliases.of(stored.standing.generation, for: cluster, in: repository)
        let known = knowing(survey.surveyed.foundArchitectures, aliases)
        let checked = try await known.checkSources(beside: stored)
        let update = known.keeping(
            try await defaults(over: inForce, at: stored.standing),
            formerControlPlanes: try await FormerControlPlanes(of: cluster, in: store).groups(over: inForce)
        )
        let location = await found?.location()
        let addons = try await resolveAddons(over: stored.standing, account: location?.account, beside: found)
        return try await update.including(addons).plan(checked, over: inForce, beside: stored, found, at: location)
    }

    /// A revert brings back the defaults of its generation, but only `false` ends the encryption of Secrets.
    private func defaults(
        over inForce: CurrentConfiguration?,
        at standing: GenerationHealth
    ) async throws -> PublishedDefaults {
        let current = try await DefaultsReader(of: cluster, over: inForce).defaults(in: standing.generation)
        guard var past = request.past?.defaults else { return current }
        if current.encryptsSecrets == true { past.encryptsSecrets = true }
        return past
    }

    private func plan(
        _ checked: Checked,
        over inForce: CurrentConfiguration?,
        beside stored: Stored,
        _ found: (any CloudSnapshot)?,
        at location: CloudLocation?
    ) async throws -> UpdatePlan {
        let launched = found?.inventory.machines ?? []
        let declared =
            request.past?.declared ?? request.edit?.declared ?? request.held.applied(to: checked.specs ?? [:])
        var desired = try await desired(
            declared,
            checked.lock,
            stored.secrets,
            over: inForce,
            at: stored.standing,
            beside: stored.board
        )
        var changes = try await storeChanges(publishing: desired.objects, checked, beside: stored)

        var removal = try await checkedRemoval(of: launched, stored.board, stored.etcdRecords)
        removal.candidates += try await stranded(among: launched)
        if request.isUrgent { removal = MachineRemoval(spared: removal.endangered) }
        var addresses = cluster.recordedAddresses ?? [:]
        for machine in launched { addresses[machine.name] = machine.address }
        try cluster.refuseBalancerAddresses(of: addresses)
        let classWarnings = try await refuseSecondDefaultClass(
            over: stored.standing.generation,
            isRunning: !stored.board.reports.isEmpty
        )
        let rule = deletionGuard(
            for: removal,
            among: launched,
            hasTerminationHandler: inForce?.nodes.values.contains { $0.controlPlane?.terminationQueue != nil } == true
                && cluster.rules.noticeQueue(of: cluster.cluster) != nil
        )
        changes += try await rollbackChanges(publishing: desired.objects, checked, beside: stored)

        desired.cloud.launch = try await launch(of: desired.cloud.machines, after: changes, removal, checked, stored)
        // Any change of a group would also give it its new size.
        if removal.spared.isEmpty {
            changes += try await found?.plan(desired.cloud) ?? []
            changes += try await addressChanges(of: launched)
        }
        return UpdatePlan(
            changes: changes,
            acceptedDigests: checked.acceptedDigests,
            addonWarnings: try await addonWarnings(about: desired.objects, over: stored.standing) + classWarnings
                + checked.warnings,
            addons: addons,
            missing: stored.missing,
            lock: checked.lock,
            architectures: cluster.foundArchitectures,
            launchAliases: cluster.launchAliases,
            defaults: cluster.defaults,
            formerControlPlaneGroups: cluster.formerControlPlaneGroups,
            standing: stored.standing,
            board: stored.board,
            view: repository,
            desired: desired,
            removal: removal,
            deletionGuard: rule,
            deletionWarnings: try await rule.warnings(),
            found: found,
            location: location,
            scope: request.scope
        )
    }

    private func readStore() async throws -> Stored {
        let own = try await provisioner.keyring()
        // Before anything else pins the head, which would look like a rollback beside reports that are newer.
        let board = try await StatusBoard.read(of: cluster.name, in: store)
        let standing = try await repository.standing(of: cluster.name, beside: board)
        var secrets: ClusterSecrets? = if let own { try await provisioner.secrets(own) } else { nil }
        let missing = try await provisioner.missing(among: secrets)
        let keyring: Keyring? =
            if own != nil { try await repository.currentKeyring(of: cluster.name, isPreview: true) } else { nil }
        if let keyring { secrets?.keyring = keyring }
        return Stored(
            board: board,
            standing: standing,
            ownKeyring: own,
            keyring: keyring,
            secrets: secrets,
            missing: missing,
            etcdRecords: await etcdRecords()
        )
    }

    /// Throws what a plan would throw about the releases of Kubernetes and etcd.
    func checkReleases() async throws {
        let current = try await repository.generations(of: cluster.name).current()
        try await EtcdVersionCheck(cluster: cluster, store: store, records: await etcdRecords()).run(against: current)
        _ = try await VersionCheck(cluster: cluster, repository: repository, world: world, commands: commands).run()
    }

    /// Checks the releases, the downloads and the specs.
    private func checkSources(beside stored: Stored) async throws -> Checked {
        var etcdWarnings: [String] = []
        if let current = stored.standing.generation {
            let check = EtcdVersionCheck(cluster: cluster, store: store, records: stored.etcdRecords)
            etcdWarnings = try await check.run(against: current)
        }
        let versionChanges = try await VersionCheck(
            cluster: cluster,
            repository: repository,
            world: world,
            commands: commands,
            allowsDowngrade: request.allowsDowngrade
        ).run()
        let apiWarnings = versionChanges.isEmpty ? [] : try await checkMinorChange()
        let assets = AssetInventory(cluster: cluster, world: world)
        let lock: AssetLock
        var accepted: [String] = []
        var warnings: [String] = []
        // The files of an earlier generation have passed before.
        if let past = request.past {
            var current: AssetLock?
            if let generation = stored.standing.generation { current = try? await PastGeneration(generation).lock }
            lock = try past.lock.completed(from: current ?? past.lock, for: assets)
        } else {
            // Whoever accepts new digests wants every site to be asked again.
            let signed: Generation? = request.acceptsNewDigests ? nil : stored.standing.generation
            let renewed = try await LockRenewal(of: assets).lock(after: signed)
            lock = renewed.lock
            // They quote the repository's URL.
            if !request.withholdsFreeText { warnings = renewed.warnings }
            accepted = try await DigestCheck(lock: lock, inventory: assets, commands: commands)
                .run(in: repository, accepting: request.acceptsNewDigests, expecting: request.expectedDigests)
        }
        let libraries = AgentLibraryCheck(cluster: cluster, cloud: request.leavesMachines ? nil : cloud, world: world)
        warnings += try await libraries.run(on: lock)
        let specs = try await validatedSpecs()
        return Checked(
            versionChanges: versionChanges,
            lock: lock,
            acceptedDigests: accepted,
            warnings: warnings + apiWarnings + etcdWarnings,
            specs: specs
        )
    }

    /// Refuses settings that another minor release does not start with, and returns warnings about the APIs that it lacks.
    private func checkMinorChange() async throws -> [String] {
        guard let old = await CurrentConfiguration(of: cluster.name, in: repository).flatMap({ ClusterVersions($0) })
        else {
            return []
        }
        let check = FatalSettingCheck(cluster: cluster, old: old, retry: "run \(commands.retry)")
        if !request.allowsRemovedSettings { try check.refuseRemoved() }
        if !request.skipsPreflight { try await check.refuseFinish(in: repository) }
        let minor = cluster.kubernetesVersion.minor
        // An urgent update must not wait for an API that is down.
        guard minor > old.served.minor, !request.isUrgent else { return [] }
        return await RemovedAPIUse(of: cluster, before: minor, in: repository, world).warnings
    }

    /// The keys, the generation, the specs and the agents that are written to the store.
    private func storeChanges(
        publishing objects: [String: [UInt8]],
        _ checked: Checked,
        beside stored: Stored
    ) async throws -> [PlanEntry] {
        var changes = stored.missing.map { PlanEntry(.create, $0) } + checked.versionChanges
        if let change = try await generationChange(objects, stored.standing, stored.keyring) { changes.append(change) }
        if changes.publishes, let zone = await abandonedZone(by: objects) {
            changes.append(PlanEntry(.delete, PlanEntry.dnsRecordsKind, zone.names.zone))
        }
        if let change = try await declarationChange(beside: changes) { changes.append(change) }
        if request.isUrgent { changes.append(UrgentPublication(cluster: cluster).entry) }
        changes += request.past?.losses ?? []
        return changes + (try await agentChanges(for: checked.lock))
    }

    /// Refuses older copies of the store's objects, or lists them if the request accepts them.
    private func rollbackChanges(
        publishing objects: [String: [UInt8]],
        _ checked: Checked,
        beside stored: Stored
    ) async throws -> [PlanEntry] {
        guard request.acceptsRollback else {
            let check = ReplayCheck(commands, specs: request.edit?.replaced ?? checked.specs, in: repository)
            try await check.run(publishing: objects, over: stored.standing)
            return []
        }
        var older = try await repository.superseded(in: cluster.name).keys.sorted().map { Change("+", "\($0)") }
        // The other changes are those to the store's generation, which may be an old copy too.
        if !request.isRecovery, let seen = try await repository.newestKnown(of: cluster.name),
            seen.generation > stored.standing.generation?.number ?? 0
        {
            let names = Set(seen.objects.keys).union(objects.keys).filter { seen.objects[$0] != objects[$0]?.sha256 }
            older += names.sorted().map { name in
                let sign = objects[name] == nil ? "-" : seen.objects[name] == nil ? "+" : "~"
                return Change(sign, "\(name), compared with generation \(seen.generation)")
            }
        }
        return older.isEmpty ? [] : [PlanEntry(.modify, "accepted older copies", changes: older)]
    }

    /// How the cloud will launch machines once the store has some changes.
    private func launch(
        of listed: [DesiredMachine],
        after changes: [PlanEntry],
        _ removal: MachineRemoval,
        _ checked: Checked,
        _ stored: Stored
    ) async throws -> MachineLaunch {
        // User-data names the generation, so it changes with it.
        var renderer = machines(checked.lock, stored.keyring)
        renderer.generation = stored.standing.place.number + (changes.publishes ? 1 : 0)
        var context = LaunchContext(store: store, retired: Set(removal.retired))
        if changes.publishes { context.unknown.insert(.userData) }
        if !stored.missing.isEmpty { context.unknown.formUnion([.userData, .tokenKeys]) }
        if stored.ownKeyring?.isRecovering != false { context.unknown.formUnion([.userData, .keys]) }
        return try await cluster.launcher.launch(of: listed, from: renderer, in: context)
    }

    /// The one copy of the store's specs that is checked and published; `nil` if the request brings its own.
    private func validatedSpecs() async throws -> [String: StoredObject]? {
        guard request.past == nil, request.edit == nil else { return nil }
        let specs = try await repository.authenticSpecs(cluster.name)
        let again = try await PastGeneration.resolved(request.held.applied(to: specs), cluster.name, beside: repository)
        guard again.cluster == cluster.cluster, again.groups == cluster.groups, again.bastions == cluster.bastions,
            again.sshCredential == cluster.sshCredential
        else {
            throw CommandFailure(
                "the specs of \(cluster.name) changed while they were being read",
                remedy: "review the changes with kopslite update cluster \(cluster.name)"
            )
        }
        try await LossCheck(in: repository).refuseLostGroup(
            besides: repository.groups(of: cluster.name),
            of: cluster.name
        )
        return specs
    }
}
