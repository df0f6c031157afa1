// SPDX-License-Identifier: Apache-2.0
package import Clouds
import ClusterAPI
package import ClusterState
import Core
import KubeAPI
import Turns

/// Takes the control planes' turn for the deletion of one.
package enum DeletionTurn {
    /// As long as the longest turn of an agent.
    private static let timeout = Duration.seconds(600)

    /// Waits while another machine has the turn.
    ///
    /// - Throws: ``CommandFailure`` if the cluster cannot spare the machine now.
    package static func take(
        for machine: CloudInventory.Machine,
        of name: String,
        in repository: ClusterRepository,
        _ world: any World,
        note: (String) -> Void
    ) async throws {
        guard machine.role == .controlPlane, machine.state == "running",
            let cluster = try await ClusterResolver(in: repository).resolvedIfUsable(name)
        else { return }
        let elapsed = world.stopwatch()
        var said: Obstacle?
        while let obstacle = try await obstacle(to: machine, of: cluster, in: repository, world, note: note) {
            guard obstacle.isBrief, elapsed() < timeout else {
                throw CommandFailure(
                    "machine \(machine.name) is not deleted, because \(obstacle)",
                    remedy: "wait until that is over, or add --cloudonly"
                )
            }
            if obstacle != said { note("waiting: \(obstacle)") }
            said = obstacle
            try await world.clock.sleep(for: .seconds(2))
        }
    }

    /// Without the API, the members' reports alone decide, unless a reboot may be about to begin.
    private static func obstacle(
        to machine: CloudInventory.Machine,
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ world: any World,
        note: (String) -> Void
    ) async throws -> Obstacle? {
        do {
            let api = try await world.kubeAPI(of: cluster, in: repository)
            // A worker's reboot takes no turn, and its drain needs the API.
            let nodes = cluster.maintenance?.reboots == nil ? [] : try await api.get("/api/v1/nodes")["items"]?.array
            if let other = nodes?.first(where: { $0.objectName != machine.name && RebootCordon(of: $0) != nil }) {
                return .rebooting(other.objectName)
            }
            return try await OperatorTurn(of: cluster, through: api, in: repository, world)?
                .take(for: .deletion, on: machine.name, at: machine.address)
        } catch let error where !(error is CancellationError) {
            guard cluster.maintenance?.reboots == nil else {
                throw CommandFailure(
                    "the API does not say whether another machine reboots",
                    remedy: "try again, or add --cloudonly"
                )
            }
            let reason = CommandFailure.lines(of: error).joined(separator: "; ")
            if cluster.etcd.etcdMembers.count >= 3 { note("warning: \(machine.name) cannot take the turn: \(reason)") }
            return nil
        }
    }
}
