// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Etcd
import Machines
import StateStore

/// The part of an update that changes the cloud, once the generation is published.
struct CloudApplier: UpdatePart {
    let context: UpdateContext
    let plan: UpdatePlan
    /// The generation that this update has published; `nil` if none was needed.
    let published: Int?
    let progress: @Sendable (String) -> Void

    private var removal: MachineRemoval { plan.removal }
    private var remains: MachineLeftovers { MachineLeftovers(of: cluster, in: repository, world) }

    /// Makes all changes but the deletion of machines that have to be left first; the lease has to be held.
    ///
    /// - Returns: What the cloud is to have once those machines are gone.
    func establish(_ planned: DesiredCloud, with keyring: Keyring) async throws -> DesiredCloud {
        var renderer = machines(plan.lock, keyring)
        renderer.generation = published ?? plan.standing.generation?.number
        renderer.keys = try await machineKeys()
        let launch = LaunchContext(store: plan.view.store, retired: Set(removal.retired), isRerun: published == nil)
        var declared = planned
        declared.machines = try cluster.launcher.machines(cluster.machines, from: renderer)
        declared.launch = try await cluster.launcher.launch(of: declared.machines, from: renderer, in: launch)
        try await AccountPin(in: repository).noteAccount(of: cluster.name, at: plan.location)
        // Every update publishes before it creates, so whoever publishes the first generation has missed nothing.
        let cloud: any Cloud = self.cloud.trusting(published == 1 && plan.launched.isEmpty ? plan.found : nil)
        let due = options.defersWorkers ? plan.withoutResizing(declared) : declared
        let desired = try await cluster.launcher.equipping(due, for: plan.changes, in: cloud, from: renderer)
        if cluster.isParked, !removal.controlPlanes.isEmpty {
            // While an API server is left, since a successor cannot change the provider ID of its Node.
            let workers = removal.machines.filter { !removal.controlPlanes.contains($0) }
            for line in try await remains.remove(of: workers) { progress(line) }
        }
        try await saveAuditLogs(of: removal.controlPlanes.filter { !removal.retained.contains($0) })
        var first = desired
        first.retained.formUnion(removal.retained)
        // An autoscaling group takes its machine with it, so there nothing changes before the members have left.
        if !cluster.launching.launchesSuccessors || removal.departures.isEmpty || removal.retained.isEmpty {
            try await apply(first, in: cloud)
        }
        try await requireHead()
        return desired
    }

    /// Deletes machines once their etcd members and their pods have left, and cleans up after them.
    func retire(leaving desired: DesiredCloud, under lease: ClusterLease) async throws {
        if !removal.departures.isEmpty, !removal.retained.isEmpty {
            try await MemberRemovalWait(
                clusterName: cluster.name,
                store: store,
                clock: world.clock,
                resume: commands.resume,
                progress: progress
            )
            .run(removal.departures)
        }
        let drained = plan.drainedFirst
        try await plan.deletionGuard.drain(removal.drained.filter { !drained.contains($0) }, progress: progress)
        try await saveAuditLogs(of: removal.controlPlanes.filter(removal.retained.contains))
        let deleted = removal.machines.filter { !desired.retained.contains($0) } + removal.departed
        if !deleted.isEmpty || !removal.retired.isEmpty || !removal.retained.isEmpty {
            try await lease.hold {
                try await requireHead()
                for machine in removal.retired {
                    progress("delete machine \(machine)")
                    try await cluster.launcher.withdraw(.retire(machine), of: cluster.name, in: cloud)
                }
                if !removal.retained.isEmpty { try await apply(desired, in: cloud) }
                try await cleanUp(after: deleted)
                try await requireHead()
            }
        }
        if cluster.isParked, options.cloudTarget == nil { progress(cluster.parkingNote) }
    }

    private func saveAuditLogs(of machines: [String]) async throws {
        try await AuditHandover(of: cluster.name, in: repository, world).run(for: machines, progress: progress)
    }

    private func apply(_ desired: DesiredCloud, in cloud: any Cloud) async throws {
        try await cloud.apply(desired, approved: plan.changes) { change in
            progress(change.refusal.map { "warning: \($0)" } ?? change.description)
        }
        try await recordAddresses()
    }

    private func cleanUp(after deleted: [String]) async throws {
        for machine in deleted {
            if let advice = cluster.launcher.advice(afterDeleting: machine, of: cluster.name, store: store.url) {
                progress(advice)
            }
        }
        guard !deleted.isEmpty else { return }
        if cluster.isParked {
            for machine in deleted { try await remains.forget(machine) }
        } else {
            let left = try await remains.remove(of: deleted, tries: removal.machines.isEmpty ? 1 : 15)
            for line in left { progress("warning: \(line)") }
            // An API server that has just drained them is likely to answer the next update.
            if !left.isEmpty, !removal.drained.isEmpty, !options.isCloudOnly { return }
        }
        guard !cluster.launching.launchesSuccessors else { return }
        // Last, so that the next update finds the machine if this one is interrupted.
        try await MachineAddresses(store: store, layout: layout).change { for machine in deleted { $0[machine] = nil } }
    }

    /// An urgent update and a job of the previous release publish without the lease, and any job may during a drain.
    private func requireHead() async throws {
        let head = try await repository.generations(of: cluster.name).head()?.head.generation
        guard head != published ?? plan.standing.generation?.number else { return }
        throw CommandFailure(
            "another job has published for \(cluster.name) while this one changed the cloud, which may be behind",
            remedy: "run it again, or kopslite update cluster \(cluster.name) --yes"
        )
    }

    /// Keys for the machines that a plan may launch.
    private func machineKeys() async throws -> [String: MachineKey] {
        let names = Set(plan.changes.map(\.name))
        let machines = cluster.machines.filter { names.contains($0.name) }
        guard !machines.isEmpty else { return [:] }
        let issuer = try await MachineKeyIssuer(repository.secrets(of: cluster.name), now: now)
        return try Dictionary(uniqueKeysWithValues: machines.map { ($0.name, try issuer.key(of: $0)) })
    }

    /// Records the addresses that the cloud has given to machines, and forgets those of control planes that leave.
    private func recordAddresses() async throws {
        guard plan.changes.contains(where: { [LaunchedMachine.kind, PlanEntry.addressesKind].contains($0.kind) }) else {
            return
        }
        let launched = try await cloud.inventory(of: cluster.name).machines
        try await MachineAddresses(store: store, layout: layout).change { known in
            for machine in removal.controlPlanes.union(cluster.absentTwins(beside: Set(launched.map(\.name)))) {
                known[machine] = nil
            }
            let leaving = plan.removal.controlPlanes
            for machine in launched where !leaving.contains(machine.name) { known[machine.name] = machine.address }
        }
    }
}
