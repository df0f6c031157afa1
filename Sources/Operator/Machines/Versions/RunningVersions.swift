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
    /// What could not be seen.
    private(set) var warnings: [String] = []

    /// Reads the reports, the generations that they name and, for `withNodes`, the Nodes unless the API server is down.
    ///
    /// Roles come from the specs, since a report may claim any.
    package init(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        world: any World,
        withNodes: Bool = false
    ) async throws {
        let board = try await StatusBoard.read(of: cluster.name, in: repository.store)
        let history =
            try await unlessDamaged { try await repository.generations(of: cluster.name).intactHistory() } ?? []
        // A machine names a generation from the start of a run, which may fail before kubelet is replaced.
        let nodes = withNodes ? try await world.itemsUnlessDown(at: "/api/v1/nodes", of: cluster, in: repository) : []
        if nodes == nil { warnings = ["the API server does not answer, so only the reports tell which kubelets run"] }
        for machine in cluster.machines {
            let name = machine.name
            let taken = try await Self.release(of: machine, board.report(of: "nodeup", on: name), in: history)
            let node = nodes?.first { $0["metadata"]?["name"]?.string == name }
            kubelets[name] = [taken, node.flatMap { KubernetesVersion(ofKubelet: $0) }].compactMap(\.self).min()
            guard machine.role == .controlPlane else { continue }
            let restarted = try await Self.release(of: machine, board.report(of: "protokube", on: name), in: history)
            apiServers[name] = [taken, restarted].compactMap(\.self)
            guard taken == nil else { continue }
            isControlPlaneKnown = false
            let isDamaged = board.damaged.contains { $0.hasSuffix("/\(name)/nodeup.json") }
            if isDamaged || board.report(of: "nodeup", on: name)?.generation != nil {
                warnings.append("the release of \(name) was not checked, since its report or its generation is damaged")
            }
        }
        if apiServers.isEmpty { isControlPlaneKnown = false }
    }

    private static func release(
        of machine: ResolvedMachine,
        _ report: AgentStatus?,
        in history: [Generation]
    ) async throws -> KubernetesVersion? {
        guard let generation = history.first(where: { $0.number == report?.generation }),
            let config = try await unlessDamaged({ try await NodeConfig("nodes/\(machine.group).json", in: generation) }
            )
        else { return nil }
        return KubernetesVersion(config.kubernetesVersion)
    }
}
