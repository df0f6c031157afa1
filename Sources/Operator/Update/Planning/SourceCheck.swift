// SPDX-License-Identifier: Apache-2.0
import Addons
import Assets
import CloudObjects
import ClusterAPI
import ClusterState
import Core
import Machines
import StateStore

/// What is about to be published, once it has passed its checks.
struct CheckedSources {
    let versionChanges: [PlanEntry]
    var lock: AssetLock
    /// Who has answered for the file repository; `nil` for the files of an earlier generation, which have passed before.
    let resolver: AssetResolver?
    var acceptedDigests: [String] = []
    var warnings: [String]
    /// The store's specs; `nil` if the request brings its own.
    let specs: [String: StoredObject]?
}

/// Checks the releases, the downloads and the specs of an update.
struct SourceCheck: UpdatePart {
    let context: UpdateContext

    /// Throws what a plan would throw about the releases of Kubernetes and etcd.
    func checkReleases() async throws {
        let current = try await repository.generations(of: cluster.name).current()
        let records = try await StoredCluster.etcdRecords(of: cluster, in: store)
        try await EtcdVersionCheck(cluster: cluster, store: store, records: records).run(against: current)
        _ = try await VersionCheck(cluster: cluster, repository: repository, world: world, commands: commands).run()
    }

    func run(beside stored: StoredCluster) async throws -> CheckedSources {
        var etcdWarnings: [String] = []
        if let current = stored.standing.generation {
            var check = EtcdVersionCheck(cluster: cluster, store: store, records: stored.etcdRecords)
            check.allowsDowngrade = options.allowsDowngrade
            etcdWarnings = try await check.run(against: current)
        }
        let versionChanges = try await VersionCheck(
            cluster: cluster,
            repository: repository,
            world: world,
            commands: commands,
            allowsDowngrade: options.allowsDowngrade
        ).run()
        let apiWarnings = versionChanges.isEmpty ? [] : try await checkMinorChange(over: stored.inForce)
        let assets = AssetInventory(cluster: cluster, world: world)
        let lock: AssetLock
        var resolver: AssetResolver?
        var warnings: [String] = []
        if let past = request.past {
            var current: AssetLock?
            if let generation = stored.standing.generation {
                current = try await unlessDamaged { try await PastGeneration(generation).lock }
            }
            lock = try past.lock.completed(from: current ?? past.lock, for: assets)
            if past.keepsAgents {
                warnings.append(
                    "the agents of generation \(past.number) are not known to be of \(FeatureLevel.predecessorRelease) or later, so the present ones stay"
                )
            }
        } else {
            // Whoever accepts new digests wants every site to be asked again.
            let signed: Generation? = options.acceptsNewDigests ? nil : stored.standing.generation
            let renewed = try await LockRenewal(of: assets).lock(after: signed)
            (lock, resolver) = (renewed.lock, renewed.resolver)
            // They quote the repository's URL.
            if !options.withholdsFreeText { warnings = renewed.warnings }
        }
        let specs = try await validatedSpecs()
        warnings += try await refuseUnfinishedChanges()
        return CheckedSources(
            versionChanges: versionChanges,
            lock: lock,
            resolver: resolver,
            warnings: warnings + apiWarnings + etcdWarnings,
            specs: specs
        )
    }

    /// Adds the archives of the images that are known by now, and checks all files.
    func admit(
        _ sources: CheckedSources,
        with addons: PublishedAddons,
        beside stored: StoredCluster
    ) async throws -> CheckedSources {
        var checked = sources
        if let resolver = sources.resolver {
            checked.lock = try await ImageInventory(of: cluster, with: addons).completing(sources.lock, from: resolver)
            var check = DigestCheck(
                lock: checked.lock,
                inventory: AssetInventory(cluster: cluster, world: world),
                commands: commands
            )
            if cluster.cluster.spec.assets?.bundleKeys.isEmpty == false {
                let earlier =
                    try await PublishedAddons.latest(of: cluster.name, at: stored.standing, in: repository)?.files ?? []
                check.addonFiles = addons.files.filter { !earlier.contains($0) }
            }
            checked.acceptedDigests = try await check.run(
                in: repository,
                accepting: options.acceptsNewDigests,
                expecting: options.expectedDigests
            )
        }
        let libraries = AgentLibraryCheck(cluster: cluster, cloud: options.leavesMachines ? nil : cloud, world: world)
        checked.warnings += try await libraries.run(on: checked.lock)
        return checked
    }

    /// Refuses settings that another minor release does not start with, and returns warnings about the APIs that it lacks.
    private func checkMinorChange(over inForce: CurrentConfiguration?) async throws -> [String] {
        guard let old = inForce.flatMap({ ClusterVersions($0) }) else { return [] }
        let check = FatalSettingCheck(cluster: cluster, old: old, retry: "run \(commands.retry)")
        if !options.allowsRemovedSettings { try check.refuseRemoved() }
        if !options.skipsSettingsCheck { try await check.refuseFinish(in: repository) }
        let minor = cluster.kubernetesVersion.minor
        // An urgent update must not wait for an API that is down.
        guard minor > old.served.minor, !options.isUrgent else { return [] }
        return await RemovedAPIUse(of: cluster, before: minor, in: repository, world).warnings
    }

    /// A recovery brings all objects itself, and a dump only reads.
    private func refuseUnfinishedChanges() async throws -> [String] {
        guard !request.isRecovery, !options.withholdsFreeText else { return [] }
        // They were read before this view was.
        if let read = request.edit?.replaced ?? request.past?.planned {
            let stored = try await repository.declared(cluster.name).mapValues(\.bytes)
            guard stored == read.mapValues(\.bytes) || stored == request.edit?.declared else { throw changedSpecs }
        }
        return try await PendingChange.refuse(
            of: cluster.name,
            in: repository,
            besides: request.edit?.changes.subject,
            isRevert: request.past != nil,
            isUrgent: options.isUrgent
        )
    }

    private var changedSpecs: CommandFailure {
        CommandFailure(
            "the specs of \(cluster.name) changed while they were being read",
            remedy: "review the changes with \(commands.preview)"
        )
    }

    /// The one copy of the store's specs that is checked and published; `nil` if the request brings its own.
    private func validatedSpecs() async throws -> [String: StoredObject]? {
        guard request.past == nil, request.edit == nil else { return nil }
        let specs = try await repository.authenticSpecs(cluster.name)
        let again = try await Rehearsal(beside: repository).resolved(request.held.applied(to: specs), of: cluster.name)
        guard again.cluster == cluster.cluster, again.groups == cluster.groups, again.bastions == cluster.bastions,
            again.sshCredential == cluster.sshCredential
        else { throw changedSpecs }
        try await LossCheck(in: repository).refuseLostGroup(
            besides: repository.groups(of: cluster.name),
            of: cluster.name
        )
        return specs
    }
}

extension PublishedAddons {
    /// The manifests and charts from which those of the catalogue are made.
    fileprivate var files: [AssetLock.Entry] {
        index.addons.values.flatMap { $0.files ?? [] }.sorted { $0.path < $1.path }
    }
}
