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
    private var hasRun = SharedValue<Bool>()
    private let wasUndeclared = SharedValue<Bool>()
    private var isRetry = false

    var name: String { isRetry ? "api-server-early-again" : "api-server-early" }
    let activity = "starting the API server"
    let patience: Duration = .seconds(60)
    let cadence: Duration = .seconds(3600)
    let isEssential = false
    var lane: String? { EtcdClusterConfig.names[0] }

    init(nodeState: NodeState, pods: StaticPods) { (self.nodeState, self.pods) = (nodeState, pods) }

    /// The same before the next etcd's election, if this step has come too early: a new machine first imports the image.
    var again: Self {
        var step = self
        step.hasRun = SharedValue()
        step.isRetry = true
        return step
    }

    func converge(_ observer: any StepObserver) async throws {
        guard hasRun.value != true, !isRetry || wasUndeclared.value == true else { return }
        hasRun.value = true
        let state = try await pods.podState(of: NodePaths.apiServerManifest)
        wasUndeclared.value = state == .undeclared
        let clusters = try await nodeState.inputs().config.controlPlane?.etcdClusters ?? []
        guard clusters.allSatisfy({ $0.members.count == 1 }), state == .absent else { return }
        try await pods.start(NodePaths.apiServerManifest)
    }
}
