// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeBuilders

/// Hands kubelet the API server as soon as the main etcd has its volume, so that it starts during etcd's election.
///
/// That is only for a lone control plane: members of a larger cluster may wait for each other for longer than an API
/// server waits for them.
struct EarlyAPIServerStep: Step {
    let nodeState: NodeState
    let pods: StaticPods
    /// Only the first run counts, so that a pod that has been withdrawn stays so until all of etcd serves.
    private let hasRun = SharedValue<Bool>()

    let name = "api-server-early"
    let activity = "starting the API server"
    let patience: Duration = .seconds(60)
    let cadence: Duration = .seconds(3600)
    let isEssential = false
    var lane: String? { EtcdClusterConfig.names[0] }

    init(nodeState: NodeState, pods: StaticPods) { (self.nodeState, self.pods) = (nodeState, pods) }

    func converge(_ observer: any StepObserver) async throws {
        guard hasRun.value != true else { return }
        hasRun.value = true
        let clusters = try await nodeState.inputs().config.controlPlane?.etcdClusters ?? []
        guard clusters.allSatisfy({ $0.members.count == 1 }),
            try await pods.podState(of: NodePaths.apiServerManifest) == .absent
        else { return }
        try await pods.start(NodePaths.apiServerManifest)
    }
}
