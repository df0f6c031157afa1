// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
package import ClusterState
import Core
import KubeAPI
import Turns

/// Takes the control planes' turn for the deletion of one.
package enum DeletionTurn {
    /// As long as the longest turn of an agent.
    private static let timeout = Duration.seconds(600)
    /// How long the API may fail to answer.
    private static let patience = Duration.seconds(30)

    /// Waits while another machine has the turn.
    ///
    /// - Throws: ``CommandFailure`` if the cluster cannot spare the machine now, or the API does not say.
    package static func take(
        for machine: CloudInventory.Machine,
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ world: any World,
        note: (String) -> Void
    ) async throws {
        guard machine.role == .controlPlane, !machine.isStopped else { return }
        let elapsed = world.stopwatch()
        var answered = Duration.zero
        var said = ""
        while true {
            let reason: String
            let mayWait: Bool
            do {
                guard let obstacle = try await obstacle(to: machine, of: cluster, in: repository, world) else { return }
                answered = elapsed()
                (reason, mayWait) = ("\(obstacle)", obstacle.isBrief && answered < timeout)
            } catch let error where !(error is CancellationError) {
                let cause = CommandFailure.reason(of: error)
                reason = "the API does not say whether the other machines can spare it: \(cause)"
                mayWait = elapsed() - answered < patience
            }
            guard mayWait else {
                throw CommandFailure(
                    "machine \(machine.name) is not deleted, because \(reason)",
                    remedy: "wait until that is over, or add --cloudonly"
                )
            }
            if exchange(&said, with: reason) != reason { note("waiting: \(reason)") }
            try await world.clock.sleep(for: .seconds(2))
        }
    }

    private static func obstacle(
        to machine: CloudInventory.Machine,
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> Obstacle? {
        let api = try await world.kubeAPI(of: cluster, in: repository)
        // A worker's reboot takes no turn, and its drain needs the API.
        let nodes = cluster.maintenance?.reboots == nil ? [] : try await api.items(at: "/api/v1/nodes")
        if let other = nodes.first(where: { $0.objectName != machine.name && RebootCordon(of: $0) != nil }) {
            return .rebooting(other.objectName)
        }
        return try await OperatorTurn(of: cluster, through: api, world)?
            .take(for: .deletion, on: machine.name, at: machine.address)
    }
}
