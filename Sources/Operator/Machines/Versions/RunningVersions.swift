// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
package import Core
import StateStore

/// The Kubernetes releases that machines say they run, whatever has been published since.
package struct RunningVersions {
    /// The releases that each control-plane machine may serve: two while its API server has yet to restart.
    package private(set) var apiServers: [String: [KubernetesVersion]] = [:]
    /// The oldest release that each machine's kubelet may have.
    private(set) var kubelets: [String: KubernetesVersion] = [:]
    /// Whether every control-plane machine has told what it runs.
    private(set) var isControlPlaneKnown = true

    /// Reads the reports, the generations that they name and, if the API server answers, the Nodes.
    ///
    /// Roles come from the specs, since a report may claim any.
    package init(of cluster: ResolvedCluster, in repository: ClusterRepository, world: any World) async throws {
        let board = try await StatusBoard.read(of: cluster.name, in: repository.store)
        let history = (try? await repository.generations(of: cluster.name).history()) ?? []
        // A machine names a generation from the start of a run, which may fail before kubelet is replaced.
        let list = try? await world.kubeAPI(of: cluster, in: repository).get("/api/v1/nodes")
        let nodes = list?["items"]?.array ?? []
        for machine in cluster.machines {
            let name = machine.name
            let taken = await Self.release(of: machine, board.report(of: "nodeup", on: name), in: history)
            let node = nodes.first { $0["metadata"]?["name"]?.string == name }
            kubelets[name] = [taken, node.flatMap { KubernetesVersion(ofKubelet: $0) }].compactMap(\.self).min()
            guard machine.role == .controlPlane else { continue }
            let restarted = await Self.release(of: machine, board.report(of: "protokube", on: name), in: history)
            apiServers[name] = [taken, restarted].compactMap(\.self)
            if taken == nil { isControlPlaneKnown = false }
        }
        if apiServers.isEmpty { isControlPlaneKnown = false }
    }

    private static func release(
        of machine: ResolvedMachine,
        _ report: AgentStatus?,
        in history: [Generation]
    ) async -> KubernetesVersion? {
        guard let generation = history.first(where: { $0.number == report?.generation }),
            let config = try? await NodeConfig("nodes/\(machine.group).json", in: generation)
        else { return nil }
        return KubernetesVersion(config.kubernetesVersion)
    }
}
