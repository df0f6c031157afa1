// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import StateStore

/// The part of an update that changes the cloud.
extension ClusterUpdate {
    /// Whether the cloud says that a template manages the cluster's resources; `false` if it cannot be asked.
    package func isLeftToTemplate() async -> Bool {
        let found = try? await cloud.snapshot(of: cluster.name) as? any OwnedSnapshot
        return found?.ownership.target.map { $0 != CloudTarget.direct.name } ?? false
    }

    /// Applies the changes, where machines are deleted once their etcd members and their pods have left, and cleans up
    /// after them.
    func applyCloud(
        _ declared: DesiredCloud,
        from renderer: MachineRenderer,
        _ plan: UpdatePlan,
        _ published: Int?,
        progress: @escaping @Sendable (String) -> Void
    ) async throws {
        try await AccountPin(in: repository).noteAccount(of: cluster.name, at: plan.location)
        // Every update publishes before it creates, so whoever publishes the first generation has missed nothing.
        let cloud: any Cloud = self.cloud.trusting(published == 1 && plan.launched.isEmpty ? plan.found : nil)
        func apply(_ desired: DesiredCloud) async throws {
            try await cloud.apply(desired, approved: plan.changes) { change in
                progress(change.refusal.map { "warning: \($0)" } ?? change.description)
            }
            try await recordAddresses(after: plan)
        }
        let removal = plan.removal
        let launcher = cluster.launcher
        let due = request.defersWorkers ? plan.withoutResizing(declared) : declared
        let desired = try await launcher.equipping(due, for: plan.changes, in: cloud, from: renderer)
        let remains = MachineLeftovers(of: cluster, in: repository, world)
        if cluster.isParked, !removal.controlPlanes.isEmpty {
            // While an API server is left, since a successor cannot change the provider ID of its Node.
            let workers = removal.machines.filter { !removal.controlPlanes.contains($0) }
            for line in try await remains.remove(of: workers) { progress(line) }
        }
        var first = desired
        first.retained.formUnion(removal.retained)
        // An autoscaling group takes its machine with it, so there nothing changes before the members have left.
        if !launcher.launchesSuccessors || removal.departures.isEmpty || removal.retained.isEmpty {
            try await apply(first)
        }
        if !removal.departures.isEmpty, !removal.retained.isEmpty {
            try await MemberRemovalWait(
                clusterName: cluster.name,
                store: store,
                clock: clock,
                resume: commands.resume,
                progress: progress
            )
            .run(removal.departures)
        }
        let drained = drainedFirst(in: removal)
        try await plan.deletionGuard.drain(removal.drained.filter { !drained.contains($0) }, progress: progress)
        for machine in removal.retired {
            progress("delete machine \(machine)")
            try await launcher.withdraw(.retire(machine), of: cluster.name, in: cloud)
        }
        if !removal.retained.isEmpty { try await apply(desired) }
        let deleted = removal.machines.filter { !desired.retained.contains($0) }
        guard !deleted.isEmpty else { return }
        for machine in deleted {
            if let advice = launcher.advice(afterDeleting: machine, of: cluster.name, store: store.url) {
                progress(advice)
            }
        }
        if cluster.isParked {
            for machine in deleted { try await remains.forget(machine) }
        } else {
            for line in try await remains.remove(of: deleted, tries: 15) { progress(line) }
        }
    }

    /// Where API servers share no address, control planes are drained before the generation without their etcd members
    /// is published.
    ///
    /// Their kubelets know only their own API servers, which end with those members.
    func drainedFirst(in removal: MachineRemoval) -> [String] {
        guard cluster.facts.apiAddress == .perMachine, !removal.departures.isEmpty else { return [] }
        return removal.drained.filter(removal.controlPlanes.contains)
    }
}
