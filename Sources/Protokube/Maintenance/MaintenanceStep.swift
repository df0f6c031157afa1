// SPDX-License-Identifier: Apache-2.0
import Core
import KnownPlatforms
import KubeAPI
import NodeAPI
import NodeBuilders
import Platform
import StateStore

/// Reboots and repairs machines, as far as the spec asks for that.
struct MaintenanceStep: Step {
    let site: LiveMaintenanceSite
    let decides: @Sendable () -> Bool
    let elapsed: @Sendable () -> Duration
    let memory = SharedValue<Maintenance>()

    let name = "maintenance"
    let activity = "rebooting and repairing machines"
    let patience: Duration = .seconds(900)
    var cadence: Duration { .seconds(memory.value?.isBusy == true ? 3 : 15) }
    let isEssential = false

    func poll(after failure: Failure) -> Duration? { .seconds(15) }

    func converge(_ observer: any StepObserver) async throws {
        if decides() { try await site.clearAbandonedDrains() }
        let config = try await site.nodeState.inputs().config.controlPlane?.maintenance
        if config == nil {
            memory.value = nil
            // The fields may have been removed during a turn. Whoever decides watches the Nodes anyway.
            guard decides(), try await site.nodes().contains(where: { RebootCordon(of: $0) != nil }) else { return }
        }
        var maintenance = memory.value ?? Maintenance()
        defer { memory.value = maintenance }
        do {
            if let notice = try await maintenance.pass(config ?? MaintenanceConfig(), at: site, elapsed: elapsed()) {
                throw notice
            }
        } catch let error as KubeError where error.code == 409 {
            // Another control plane has taken this step.
        }
    }
}

extension Run {
    func maintenanceStep(
        _ members: [String: EtcdMemberRunner],
        _ witness: StoreWitness,
        _ watches: ClusterWatches,
        _ decides: @escaping @Sendable () -> Bool
    ) -> any Step {
        let nodeState = NodeState(node: node)
        let site = LiveMaintenanceSite(
            nodeState: nodeState,
            // Not the idle store, which repeats its answers.
            clusterState: ClusterState(boot: boot, witness: witness, open: { try open(boot.store) }),
            api: LocalAPIServer(nodeState: nodeState, http: http, nodes: watches.nodes),
            members: members,
            turn: controlPlaneTurn(),
            cloud: boot.services.repair,
            runner: runner,
            log: log
        )
        return MaintenanceStep(site: site, decides: decides, elapsed: clock.stopwatch())
    }
}
