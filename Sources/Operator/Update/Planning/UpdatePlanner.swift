// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
package import ClusterState
import Core
import Machines
import StateStore

/// Plans the update of a cluster to its specs, and changes nothing; ``UpdateApplier`` carries the plan out.
package struct UpdatePlanner: UpdatePart {
    let context: UpdateContext

    /// Reads nothing; throws if the cluster's cloud is not supported.
    package init(_ request: UpdateRequest, in world: any World) throws {
        context = try UpdateContext(request, in: world)
    }

    /// Throws if the request expects another plan.
    package func plan() async throws -> UpdatePlan {
        // Before the cloud is called, since no credentials would help.
        try repository.requireStore(for: cluster.rules)
        let takeover = TakeoverGuard(context: context)
        try await takeover.refuseUpdate()
        let found: (any CloudSnapshot)? = options.leavesMachines ? nil : try await cloud.snapshot(of: cluster.name)
        if let found {
            try await AccountPin(in: repository).refuseOtherAccount(of: cluster.name) {
                try await found.location()?.account
            }
        }
        if let inventory = found?.inventory {
            for group in cluster.groups {
                try UnsupportedImage.refuse(group.spec.image ?? "", ofNew: group, in: cluster, beside: inventory)
            }
        }
        let launched = found?.inventory.machines ?? []
        var seen = context
        seen.repository = try await repository.pinned(cluster.name)
        if case .recovery(let objects?) = request.source {
            try await objects.require(in: seen.repository, of: cluster.name)
        }
        seen.cluster = cluster.preferring(launched.map(\.name))
        let endsTakeover = takeover.ends(beside: launched)
        if endsTakeover { seen.cluster.takeover = nil }
        var plan = try await plan(in: seen, beside: found)
        if endsTakeover { plan.changes.append(.endOfTakeover) }
        if let expected = options.expectedPlan { try plan.require(digest: expected) }
        return plan
    }

    /// Throws what the plan would throw about old agents, for a command that writes before it plans.
    package func refuseOutdatedAgents() async throws {
        _ = try await outdatedAgents(on: StatusBoard.read(of: cluster.name, in: store), among: nil)
    }

    /// Whether the cloud says that a template manages the cluster's resources.
    package func isLeftToTemplate() async throws -> Bool {
        let found = try await cloud.snapshot(of: cluster.name) as? any OwnedSnapshot
        return found?.ownership.target.map { $0 != CloudTarget.direct.name } ?? false
    }

    /// Finds out, step by step, what the specs leave open about the cluster.
    private func plan(in pinned: UpdateContext, beside found: (any CloudSnapshot)?) async throws -> UpdatePlan {
        var seen = pinned
        let stored = try await StoredCluster(seen.cluster, in: seen.repository, now: now)
        let outdated = try await outdatedAgents(on: stored.board, among: found?.inventory.machines)
        var survey = ArchitectureSurvey(cluster: seen.cluster, inForce: stored.inForce, board: stored.board)
        if let found {
            survey.launched = found.inventory.machines
            survey.images = try await (cloud as? any ImageInspecting)?.imageArchitectures(of: seen.cluster) ?? [:]
        }
        let aliases = try await LaunchAliases.of(stored.standing.generation, for: seen.cluster, in: seen.repository)
        let former = FormerControlPlanes(of: seen.cluster, in: seen.repository.store)
        seen.cluster.launchAliases = aliases
        let surveyed = survey.surveyed
        (seen.cluster.foundArchitectures, seen.cluster.hasUnsignedImages) = (
            surveyed.foundArchitectures, surveyed.hasUnsignedImages
        )
        let sources = try await SourceCheck(context: seen).run(beside: stored)
        let policies = PolicyPlanner(context: seen, stored: stored)
        let current = try await DefaultsReader(of: pinned.cluster, over: stored.inForce).defaults(
            in: stored.standing.generation
        )
        let enforcement = try await policies.decide(had: current.enforcesPolicies)
        var defaults = defaults(after: current)
        defaults.enforcesPolicies = enforcement.byDefault
        defaults.eventsPort = current.eventsPort
        seen.cluster = seen.cluster.keeping(defaults)
        try seen.cluster.refuseMetricsOnEventsPort()
        seen.cluster.formerControlPlaneGroups = try await former.groups(over: stored.inForce)
        let location = try await found?.location()
        var addons = try await AddonPlanner(context: seen, stored: stored).resolve(in: location?.account, beside: found)
        seen.cluster.addonNeeds = addons.needs
        seen.cluster.podLimits = try await podLimits(of: seen.cluster, over: stored.inForce, asksCloud: found != nil)
        addons.warnings += enforcement.warnings
        let checked = try await SourceCheck(context: seen).admit(sources, with: addons.published, beside: stored)
        let planner = ChangePlanner(context: seen, stored: stored, checked: checked, found: found)
        let plan = try await planner.plan(with: addons, at: location, outdated)
        // Forgetting an add-on that has gone is no reason for a generation of its own.
        guard plan.changes.publishes, let rest = try await policies.withoutRemovedEnforcer(addons) else { return plan }
        return try await planner.plan(with: rest, at: location, outdated)
    }

    /// As under kops, kubelet takes no more pods than its machine has addresses for.
    ///
    /// A group about which the cloud says nothing keeps what is published.
    private func podLimits(
        of cluster: ResolvedCluster,
        over inForce: CurrentConfiguration?,
        asksCloud: Bool
    ) async throws -> [String: Int] {
        guard cluster.cluster.hasKopsDefaults, cluster.addonNeeds.contains(where: \.sharesMachineNetwork) else {
            return [:]
        }
        let published = (inForce?.nodes ?? [:]).compactMapValues {
            $0.flags["kubelet"]?["max-pods"].flatMap { Int($0) }
        }
        guard asksCloud, let cloud = cloud as? any PodLimiting else { return published }
        return published.merging(try await cloud.podLimits(of: cluster)) { _, seen in seen }
    }

    /// A revert brings back the defaults of its generation, but only `false` ends the encryption of Secrets.
    private func defaults(after current: PublishedDefaults) -> PublishedDefaults {
        guard var past = request.past?.defaults else { return current }
        if current.encryptsSecrets == true { past.encryptsSecrets = true }
        return past
    }

    /// Refuses machines with old agents, unless the update is urgent, since one worker can report a false release.
    private func outdatedAgents(
        on board: StatusBoard,
        among launched: [CloudInventory.Machine]?
    ) async throws -> OutdatedAgents {
        let isAlive = board.reports.contains { $0.runsAlways && !$0.isStale(at: now) }
        // The machines of a lost cluster must not keep it from being recovered, and a dump only reads.
        let isExempt = request.isRecovery && !isAlive || options.withholdsFreeText
        var existing: [String] = []
        if !isExempt, board.reports.contains(where: { !$0.isSupported }) {
            existing = await remainingMachines(among: launched, isAlive: isAlive)
        }
        let outdated = OutdatedAgents(among: existing, of: cluster.name, on: board)
        if !options.isUrgent { try outdated.refuse() }
        return outdated
    }

    /// The machines that exist, and whose groups stay; `launched` is `nil` if the cloud has not been asked.
    private func remainingMachines(among launched: [CloudInventory.Machine]?, isAlive: Bool) async -> [String] {
        let groups = Set(cluster.groups.map(\.metadata.name))
        if let launched { return launched.filter { groups.contains($0.instanceGroup) }.map(\.name) }
        // The declared ones count if the cloud cannot be asked, and if they run although it does not know them.
        guard
            case .success(let found) = await Result(awaiting: {
                try await cluster.launcher.launched(of: cluster.name, in: cloud)
            }), !found.isEmpty || !isAlive
        else { return cluster.machines.map(\.name) }
        return await remainingMachines(among: found, isAlive: isAlive)
    }
}
