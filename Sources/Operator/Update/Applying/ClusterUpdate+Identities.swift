// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Convergence
import StateStore

/// The keys and addresses by which a cluster knows its machines.
extension ClusterUpdate {
    private var addresses: MachineAddresses { MachineAddresses(store: store, layout: layout) }

    /// Keys for the machines that a plan may launch.
    func machineKeys(for plan: UpdatePlan) async throws -> [String: MachineKey] {
        let names = Set(plan.changes.map(\.name))
        let machines = cluster.machines.filter { names.contains($0.name) }
        guard !machines.isEmpty else { return [:] }
        let issuer = try await MachineKeyIssuer(repository.secrets(of: cluster.name), now: now)
        return try Dictionary(uniqueKeysWithValues: machines.map { ($0.name, try issuer.key(of: $0)) })
    }

    /// The existing machines whose addresses the store lacks; the control plane records those that groups launch.
    func addressChanges(of launched: [CloudInventory.Machine]) async throws -> [PlanEntry] {
        guard !cluster.launcher.launchesSuccessors else { return [] }
        let known = if let recorded = cluster.recordedAddresses { recorded } else { try await addresses.all() }
        let absent = cluster.absentTwins(beside: Set(launched.map(\.name)))
        let added = launched.filter { known[$0.name] != $0.address && !$0.address.isEmpty }.map {
            Change("+", "\($0.name) \($0.address)")
        }
        let removed = known.filter { absent.contains($0.key) }.map { Change("-", "\($0.key) \($0.value)") }
        let changes = (added + removed).sorted { $0.description < $1.description }
        return changes.isEmpty ? [] : [PlanEntry(.modify, PlanEntry.addressesKind, changes: changes)]
    }

    /// Records the addresses that the cloud has given to machines, and forgets those of machines that are deleted.
    func recordAddresses(after plan: UpdatePlan) async throws {
        guard plan.changes.contains(where: { [LaunchedMachine.kind, PlanEntry.addressesKind].contains($0.kind) }) else {
            return
        }
        let launched = try await cloud.inventory(of: cluster.name).machines
        try await addresses.change { known in
            for machine in plan.removal.machines + cluster.absentTwins(beside: Set(launched.map(\.name))) {
                known[machine] = nil
            }
            let leaving = plan.removal.controlPlanes
            for machine in launched where !leaving.contains(machine.name) { known[machine.name] = machine.address }
        }
    }
}
