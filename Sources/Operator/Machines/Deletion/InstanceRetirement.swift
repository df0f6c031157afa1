// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
package import ClusterState
import HTTP
import KubeAPI

/// What `delete instance` does around the drain of a machine that runs.
package struct InstanceRetirement {
    private let machine: CloudInventory.Machine
    private let cluster: ResolvedCluster
    private let repository: ClusterRepository
    private let world: any World

    /// `nil` if the machine is stopped.
    package init?(
        of machine: CloudInventory.Machine,
        in cluster: ResolvedCluster,
        _ repository: ClusterRepository,
        _ world: any World
    ) {
        guard !machine.isStopped else { return nil }
        (self.machine, self.cluster, self.repository, self.world) = (machine, cluster, repository, world)
    }

    /// Has a worker's group launch a successor, and waits for that; returns what has gone wrong.
    package func surge(within limit: Duration, progress: @escaping (String) -> Void) async throws -> String? {
        guard cluster.launching.launchesSuccessors, machine.role == .node, !machine.isDetached else { return nil }
        let cloud = try world.cloud(named: cluster.rules.name, for: repository)
        let drain = try await drain()
        let before = try await members(in: cloud)
        progress("detach \(machine.name), and wait for its successor")
        try await ClusterLease(of: cluster.name, in: repository, world, note: progress).hold {
            try await cluster.launcher.withdraw(.detach(machine.name), of: cluster.name, in: cloud)
        }
        let elapsed = world.stopwatch()
        var cause = ""
        while elapsed() < limit {
            for name in try await members(in: cloud).subtracting(before) {
                do {
                    if try await drain.node(name)?.isWorking == true { return nil }
                    cause = ""
                } catch let error where error is KubeError || error is FetchError {
                    cause = ": \(error)"
                }
            }
            try await world.clock.sleep(for: .seconds(5))
        }
        return "no successor of \(machine.name) has become ready within \(limit.components.seconds) s\(cause)"
    }

    /// Uncordons a drained control plane, whose API server may end with it, and whose successor takes over its Node.
    package func handOverNode(progress: (String) -> Void) async {
        guard machine.role == .controlPlane else { return }
        do { try await drain().uncordon(machine.name) } catch {
            progress(NodeDrain.stillCordoned(machine.name, after: error))
        }
    }

    private func drain() async throws -> NodeDrain {
        NodeDrain(api: try await world.kubeAPI(of: cluster, in: repository))
    }

    private func members(in cloud: any Cloud) async throws -> Set<String> {
        let machines = try await cloud.inventory(of: cluster.name).machines
        return Set(machines.filter { $0.instanceGroup == machine.instanceGroup }.map(\.name))
    }
}
