// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
package import NodeAPI
package import NodeTasks

/// Keeps a new worker from running pods before it has the images of kube-proxy's pod.
///
/// That pod tolerates a Node that is not ready, so it arrives at once. Without its images, kubelet would try a registry,
/// and after a failure wait for at least 10 s. A control plane imports them while its API server starts.
package enum FirstImages {
    /// The tasks, where kubelet comes after the imports; `baked` has the digests of the image's files, by name.
    ///
    /// What only later pods need comes after them too.
    package static func ordering(
        _ tasks: [any NodeTask],
        of config: NodeConfig,
        baked: [String: String]
    ) -> [any NodeTask] {
        // No pod of a sealed cluster should send containerd to a registry for an image that is on its way.
        let all = config.assetsSealed ? tasks.compactMap { ($0 as? ImageTask)?.id } : []
        let tasks = delaying(tasks, [.service(KubeletBuilder.service)], until: all)
        guard config.role == .node, config.assets["kube-proxy"] != nil else { return tasks }
        let missing = ["pause", "kube-proxy"].filter { name in
            config.assets[name].map { $0.sha256 != baked[name] } ?? false
        }
        let imports = missing.map(TaskID.image)
        var later = Set(config.assets.keys.map(TaskID.image)).subtracting([.image("pause"), .image("kube-proxy")])
        later.insert(.service(KubeletBuilder.service))
        // With another pod network kubelet waits for the plugins, and a task before the runtime may put a file among them.
        if config.network.hasExternalCNI != true, config.tasks(.beforeRuntime).isEmpty {
            later.insert(.archive(NodePaths.cniBinaries))
        }
        return delaying(tasks, later, until: imports)
    }

    private static func delaying(
        _ tasks: [any NodeTask],
        _ later: Set<TaskID>,
        until imports: [TaskID]
    ) -> [any NodeTask] {
        tasks.map { task -> any NodeTask in
            guard later.contains(task.id), var waiting = task as? any DeclaredTask else { return task }
            waiting.after += imports
            return waiting
        }
    }

    /// The ordered tasks of a first boot, with a ``KubeletHeadStart`` if kubelet waits for an import.
    package static func addingHeadStart(
        to tasks: [any NodeTask],
        of config: NodeConfig,
        clock: any Clock<Duration>
    ) throws -> [any NodeTask] {
        guard config.role == .node, config.containerRuntime == .containerd, config.bootstrapper != .kubeadm,
            try KubernetesRelease(config.kubernetesVersion).idlesBeforePods
        else { return tasks }
        let kubelet = TaskID.service(KubeletBuilder.service)
        let needs = try NodeTaskGraph(tasks).dependencies(of: kubelet)
        let first: [TaskID] = [.image("pause"), .image("kube-proxy")]
        let images = tasks.compactMap { $0 as? ImageTask }.filter { first.contains($0.id) && needs.contains($0.id) }
        guard !images.isEmpty else { return tasks }
        let start = KubeletHeadStart(beside: images, after: needs.filter { !first.contains($0) }, clock: clock)
        return [start]
            + tasks.map { task -> any NodeTask in
                guard task.id == kubelet, var service = task as? ServiceTask else { return task }
                service.after.append(start.id)
                return service
            }
    }
}
