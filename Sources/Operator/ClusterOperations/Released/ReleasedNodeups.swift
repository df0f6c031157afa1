// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import FoundationEssentials
import NodeBuilders
import Turns

/// The machines whose nodeup does not upgrade itself yet, and gets its successor as a task.
struct ReleasedNodeups {
    let cluster: ResolvedCluster
    let board: StatusBoard
    let inForce: CurrentConfiguration?

    private var reports: [AgentStatus] {
        board.reports.filter { $0.agent == "nodeup" && $0.understands(.tasks) && !$0.understands(.turns) }
    }

    /// The instance groups whose configurations get that task.
    func groups(gettingAgentsOf lock: AssetLock, at now: Date) -> Set<String> {
        let configs = inForce?.nodes.values.map(\.self) ?? []
        let digests = Set(lock.assets.map(\.sha256))
        // It stays until the agents change again, so that the next update has nothing to do.
        var groups = Set(
            configs.filter { $0.hasSuccessor && $0.nodeup?.values.allSatisfy { digests.contains($0.sha256) } == true }
                .map(\.instanceGroup)
        )
        let protokubes = configs.compactMap { $0.ofNewMachines.assets["protokube"]?.sha256 }
        let hasNewAgents =
            !digests.isSuperset(of: protokubes) || configs.contains(where: \.hasSuccessor)
            || board.reports.contains { $0.understands(.turns) }
        // A released nodeup takes no new task while the API is down, and this update may be the remedy for that.
        let hasAPI = board.reports.contains {
            $0.agent == "protokube" && $0.phase == .converged && !$0.isStale(at: now)
        }
        if hasNewAgents, hasAPI { groups.formUnion(reports.map(\.instanceGroup)) }
        // By this task, each control plane knows that another may have released agents.
        let planes = cluster.groups.filter { $0.spec.role.role == .controlPlane }.map(\.metadata.name)
        return groups.isDisjoint(with: planes) ? groups : groups.union(planes)
    }

    /// Holds the workers among them until protokube gives them their places in the waves of the next generation.
    func hold(
        for objects: [String: [UInt8]],
        of generation: Int,
        through kubeAPI: () async throws -> any KubernetesAPI,
        at now: Date
    ) async throws {
        let workers = reports.filter { $0.role == .node }
        guard !workers.isEmpty else { return }
        let configs = try RolloutTarget.configs(of: cluster, in: objects)
        var holds: [String: [String: JSONValue]] = [:]
        for report in workers {
            guard let new = configs[report.instanceGroup]?.narrowed(to: report.architecture), new.hasSuccessor,
                let old = inForce?.nodes[report.instanceGroup]?.narrowed(to: report.architecture),
                old.kubeletSettings != new.kubeletSettings, DisruptiveChange(from: old, to: new) == nil
            else { continue }
            holds[report.instance] = try ReleasedHold.annotations(
                holding: new.kubeletSettings,
                of: generation,
                maxUnavailable: new.maxUnavailable,
                at: now
            )
        }
        guard !holds.isEmpty else { return }
        let api = OperatorAPI(api: try await kubeAPI())
        for node in try await api.nodes(at: "/api/v1/nodes").map(TrialNode.init) {
            if let annotations = holds[node.name] { try await api.annotate(node.name, with: annotations) }
        }
    }
}
