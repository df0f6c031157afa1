// SPDX-License-Identifier: Apache-2.0
package import Convergence
package import NodeAPI

/// What a new machine does only after its first pods have had the processors to themselves.
package enum DeferredTasks {
    /// About the time from the end of the other tasks until those pods run.
    package static func pause(for role: InstanceRole) -> Duration { .seconds(role == .node ? 3 : 6) }

    private static let packages = ["conntrack", "ebtables", "ethtool", "socat", UpdatesBuilder.package]
    private static let units =
        [
            DriftBuilder.service, DriftBuilder.timer, FollowBuilder.service, FollowBuilder.timer, NodeupService.monitor,
            NodeupService.repair,
        ] + ServedLog.allCases.map(\.unit)

    /// None with kubeadm, which demands the programs.
    package static func of(_ config: NodeConfig) -> Set<TaskID> {
        guard config.bootstrapper != .kubeadm else { return [] }
        return Set(packages.map(TaskID.package) + units.map(TaskID.service))
    }
}
