// SPDX-License-Identifier: Apache-2.0
package import Convergence
package import NodeAPI

/// What a new worker does only after its first pods have had the processors to themselves.
package enum DeferredTasks {
    /// About the time that kubelet takes to register its node and to start a pod.
    package static let pause = Duration.seconds(3)

    private static let packages = ["conntrack", "ebtables", "ethtool", "socat", UpdatesBuilder.package]
    private static let units =
        [
            DriftBuilder.service, DriftBuilder.timer, FollowBuilder.service, FollowBuilder.timer, NodeupService.monitor,
            NodeupService.repair,
        ] + ServedLog.allCases.map(\.unit)

    /// None on a control plane, which nobody uses before all is done, nor with kubeadm, which demands the programs.
    package static func of(_ config: NodeConfig) -> Set<TaskID> {
        guard config.role == .node, config.bootstrapper != .kubeadm else { return [] }
        return Set(packages.map(TaskID.package) + units.map(TaskID.service))
    }
}
