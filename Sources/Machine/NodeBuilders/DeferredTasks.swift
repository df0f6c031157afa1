// SPDX-License-Identifier: Apache-2.0
package import Convergence
package import NodeAPI
package import NodeTasks

/// What a new machine does only after its first pods have had the processors to themselves.
package enum DeferredTasks {
    /// About the time from the end of the other tasks until those pods run.
    package static func pause(for role: InstanceRole) -> Duration { .seconds(role == .node ? 3 : 6) }

    private static let packages = ["conntrack", "ebtables", "ethtool", "socat", UpdatesBuilder.package]
    private static let units =
        [
            DriftBuilder.service, DriftBuilder.timer, FollowBuilder.service, FollowBuilder.timer, NodeupService.monitor,
            NodeupService.repair, NodeupService.disks, DiskBuilder.sweep,
        ] + ServedLog.allCases.map(\.unit)

    /// None with kubeadm, which demands the programs.
    package static func of(_ config: NodeConfig) -> Set<TaskID> {
        guard config.bootstrapper != .kubeadm else { return [] }
        return Set(packages.map(TaskID.package) + units.map(TaskID.service))
    }

    /// The deferred packages that neither the operator nor another task asks for, without their dependencies.
    ///
    /// A first boot leaves them out, and they are installed once all of its tasks have converged.
    package static func lastPackages(among tasks: [any NodeTask], of config: NodeConfig) throws -> [PackageTask] {
        let deferred = of(config)
        let graph = try NodeTaskGraph(tasks)
        let ids = graph.ids
        let edges: [[Int]] = graph.dependencies
        var needed: Set<TaskID> = []
        for task in tasks { needed.formUnion(task.after) }
        for place in ids.indices where !deferred.contains(ids[place]) {
            needed.formUnion(edges[place].map { ids[$0] })
        }
        return tasks.compactMap { task -> PackageTask? in
            guard var install = task as? PackageTask, deferred.contains(install.id), !needed.contains(install.id),
                !config.hasTask(install.id), !config.hasPackage(install.name)
            else { return nil }
            install.after = []
            return install
        }
    }
}
