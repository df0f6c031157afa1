// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Convergence
import Machines
import StateStore

/// Plans the changes of an update, once its sources have passed their checks and all is known about its cluster.
struct ChangePlanner: UpdatePart {
    let context: UpdateContext
    let stored: StoredCluster
    let checked: CheckedSources
    /// What the cloud has; `nil` if the request leaves it alone.
    let found: (any CloudSnapshot)?

    private var launched: [CloudInventory.Machine] { found?.inventory.machines ?? [] }

    func plan(
        with addons: ResolvedAddons,
        at location: CloudLocation?,
        _ outdated: OutdatedAgents
    ) async throws -> UpdatePlan {
        let declared =
            request.past?.declared ?? request.edit?.declared ?? request.held.applied(to: checked.specs ?? [:])
        var desired = try await DesiredStateRenderer(
            context: context,
            lock: checked.lock,
            addons: addons,
            standing: stored.standing
        )
        .render(declared, stored.secrets, over: stored.inForce)
        let storePlanner = StorePlanner(context: context, stored: stored, checked: checked, objects: desired.objects)
        var changes = try await storePlanner.changes()

        let removalPlanner = RemovalPlanner(context: context, stored: stored, launched: launched)
        var removal = try await removalPlanner.plan()
        var addresses = cluster.recordedAddresses ?? [:]
        for machine in launched { addresses[machine.name] = machine.address }
        try cluster.refuseBalancerAddresses(of: addresses)
        let addonPlanner = AddonPlanner(context: context, stored: stored)
        let classWarnings = try await addonPlanner.refuseSecondDefaultClass(among: addons)
        changes += try await storePlanner.rollbackChanges()

        desired.cloud.launch = try await launch(of: desired.cloud.machines, after: changes, removal)
        // Any change of a group would also give it its new size.
        if removal.spared.isEmpty {
            changes += try await found?.plan(desired.cloud) ?? []
            changes += try await addressChanges(noting: &removal)
        }
        let site = try await SiteWarnings(context: context, inForce: stored.inForce)
            .all(about: desired.objects, after: stored.standing.generation, checked.lock, addons.published)
        let rule = removalPlanner.deletionGuard(for: removal)
        return UpdatePlan(
            changes: changes,
            acceptedDigests: checked.acceptedDigests,
            warnings: try await addonPlanner.warnings(about: addons, in: desired.objects) + classWarnings
                + checked.warnings + site,
            context: context,
            addons: addons,
            missing: stored.missing,
            lock: checked.lock,
            standing: stored.standing,
            board: stored.board,
            outdatedAgents: outdated,
            desired: desired,
            removal: removal,
            deletionGuard: rule,
            deletionWarnings: try await rule.warnings(),
            found: found,
            location: location
        )
    }

    /// How the cloud will launch machines once the store has some changes.
    private func launch(
        of listed: [DesiredMachine],
        after changes: [PlanEntry],
        _ removal: MachineRemoval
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

    /// The existing machines whose addresses the store lacks; the control plane records those that groups launch.
    private func addressChanges(noting removal: inout MachineRemoval) async throws -> [PlanEntry] {
        guard !cluster.launching.launchesSuccessors else { return [] }
        let addresses = MachineAddresses(store: store, layout: layout)
        let known = if let recorded = cluster.recordedAddresses { recorded } else { try await addresses.all() }
        let absent = cluster.absentTwins(beside: Set(launched.map(\.name)))
        if found != nil, !options.isUrgent, cluster.launching.providesMachines {
            let present = launched.map(\.name) + cluster.machines.flatMap(\.names)
            removal.departed = Set(known.keys).subtracting(present).sorted()
        }
        let gone = Set(absent).union(removal.departed)
        let added = launched.filter { known[$0.name] != $0.address && !$0.address.isEmpty }.map {
            Change("+", "\($0.name) \($0.address)")
        }
        let removed = known.filter { gone.contains($0.key) }.map { Change("-", "\($0.key) \($0.value)") }
        let changes = (added + removed).sorted { $0.description < $1.description }
        return changes.isEmpty ? [] : [PlanEntry(.modify, PlanEntry.addressesKind, changes: changes)]
    }
}
